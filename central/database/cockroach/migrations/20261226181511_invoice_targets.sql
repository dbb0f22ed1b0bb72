-- The invoice that a payment or a write-off names. key is the payment's or the adjustment's.
CREATE TABLE IF NOT EXISTS invoice_targets (
	key TEXT NOT NULL PRIMARY KEY,
	invoice TEXT NOT NULL
)
