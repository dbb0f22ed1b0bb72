-- The regions of the user who created a customer, if that user is limited to regions.
CREATE TABLE IF NOT EXISTS customer_regions (
	customer TEXT NOT NULL,
	region TEXT NOT NULL,
	PRIMARY KEY (customer, region)
)
