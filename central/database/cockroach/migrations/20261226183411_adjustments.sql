-- Manual charges, credits and write-offs. amount is in micro-units with tax, and is positive if the customer
-- pays it. Billing sets invoice on charges and credits. The money is the centre movement with the key adjustment/<id>.
CREATE TABLE IF NOT EXISTS adjustments (
	account TEXT NOT NULL,
	id TEXT NOT NULL,
	kind TEXT NOT NULL CHECK (kind IN ('manual_charge', 'manual_credit', 'write_off')),
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	description TEXT NOT NULL,
	reason TEXT NOT NULL,
	tax_code TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	created_by TEXT NOT NULL,
	invoice TEXT NOT NULL DEFAULT '',
	PRIMARY KEY (account, id)
)
