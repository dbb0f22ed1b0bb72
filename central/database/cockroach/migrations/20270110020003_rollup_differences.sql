-- How much less a service's fees have earned in a month than the list price, in micro-units without tax. A row whose since
-- is an earlier month has the rounding that belongs to the periods with both months.
CREATE TABLE IF NOT EXISTS rollup_differences (
	account TEXT NOT NULL,
	month DATE NOT NULL,
	since DATE NOT NULL,
	subscription TEXT NOT NULL,
	region TEXT NOT NULL,
	currency TEXT NOT NULL,
	customer TEXT NOT NULL,
	branch TEXT NOT NULL,
	old_versions INT8 NOT NULL,
	promotions INT8 NOT NULL,
	own_prices INT8 NOT NULL,
	personal_discounts INT8 NOT NULL,
	PRIMARY KEY (account, month, since, subscription, region, currency)
)
