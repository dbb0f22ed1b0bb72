-- The customers whom the file of a campaign names.
CREATE TABLE IF NOT EXISTS campaign_files (
	campaign TEXT NOT NULL,
	customer TEXT NOT NULL,
	PRIMARY KEY (campaign, customer)
)
