-- What the centre's servers ask regions at this moment, and what these answer. A row lives
-- as long as somebody waits for it, some seconds.
CREATE TABLE IF NOT EXISTS region_queries (
	region TEXT NOT NULL,
	id TEXT NOT NULL,
	kind TEXT NOT NULL,
	subject TEXT NOT NULL,
	at_us INT8 NOT NULL,
	answer BYTEA,
	PRIMARY KEY (region, id)
)
