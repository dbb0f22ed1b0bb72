-- When the newest usage record was written of each component that a subscription counts by
-- period: where a region's next epoch goes on.
CREATE TABLE IF NOT EXISTS usage_counted (
	subscription TEXT NOT NULL,
	offering TEXT NOT NULL,
	component TEXT NOT NULL,
	account TEXT NOT NULL,
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	at_us INT8 NOT NULL,
	PRIMARY KEY (subscription, offering, component)
)
