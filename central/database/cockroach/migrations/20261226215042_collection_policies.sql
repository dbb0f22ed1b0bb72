-- The collection policy of a credit class. body is a collections.CollectionPolicy as JSON.
CREATE TABLE IF NOT EXISTS collection_policies (
	class TEXT NOT NULL PRIMARY KEY,
	body TEXT NOT NULL
)
