-- The two groups of a campaign that has a control group. gone is NULL until the effect is measured.
CREATE TABLE IF NOT EXISTS campaign_members (
	campaign TEXT NOT NULL,
	customer TEXT NOT NULL,
	control BOOL NOT NULL,
	gone BOOL,
	PRIMARY KEY (campaign, customer)
)
