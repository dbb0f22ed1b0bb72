-- code is a keyed hash. payment is empty until the voucher is redeemed, and block_reason unless it is blocked.
CREATE TABLE IF NOT EXISTS vouchers (
	code BYTEA NOT NULL PRIMARY KEY,
	batch INT8 NOT NULL,
	seq INT8 NOT NULL,
	payment TEXT NOT NULL,
	block_reason TEXT NOT NULL,
	UNIQUE (batch, seq)
)
