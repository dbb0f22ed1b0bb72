-- A service's rows of rollup_differences are complete until its region's watermark reaches this one, in Unix seconds.
CREATE TABLE IF NOT EXISTS rollup_reviews (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	region TEXT NOT NULL,
	watermark INT8 NOT NULL,
	PRIMARY KEY (account, subscription)
)
