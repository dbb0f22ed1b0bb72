-- weight is how many customers have these sums of rollup_months. customer is empty, unless they have several such rows.
CREATE TABLE IF NOT EXISTS rollup_month_totals (
	month DATE NOT NULL,
	region TEXT NOT NULL,
	branch TEXT NOT NULL,
	currency TEXT NOT NULL,
	customer TEXT NOT NULL,
	opening INT8 NOT NULL,
	closing INT8 NOT NULL,
	served INT8 NOT NULL,
	former INT8 NOT NULL,
	came_back INT8 NOT NULL,
	from_file INT8 NOT NULL,
	opening_price INT8 NOT NULL,
	closing_price INT8 NOT NULL,
	opening_off INT8 NOT NULL,
	closing_off INT8 NOT NULL,
	unpaid INT8 NOT NULL,
	weight INT8 NOT NULL,
	PRIMARY KEY (month, region, branch, currency, customer, opening, closing, served, former, came_back, from_file,
		opening_price, closing_price, opening_off, closing_off, unpaid)
)
