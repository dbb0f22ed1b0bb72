-- expires is the last day on which a voucher can be redeemed. issued_at is NULL until the codes are generated.
CREATE TABLE IF NOT EXISTS voucher_batches (
	number INT8 NOT NULL PRIMARY KEY,
	name TEXT NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	size INT8 NOT NULL,
	expires TEXT NOT NULL,
	created_by TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	issued_by TEXT NOT NULL,
	issued_at TIMESTAMPTZ,
	block_reason TEXT NOT NULL
)
