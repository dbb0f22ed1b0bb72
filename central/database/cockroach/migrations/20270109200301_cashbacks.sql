-- The share of each payment that an account gets as a bonus, as a tariff.Percent.
CREATE TABLE IF NOT EXISTS cashbacks (
	account TEXT NOT NULL PRIMARY KEY,
	share INT8 NOT NULL CHECK (share > 0)
)
