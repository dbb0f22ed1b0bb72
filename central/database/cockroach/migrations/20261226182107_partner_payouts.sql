-- The payout of a partner's monthly statement, in micro-units.
CREATE TABLE IF NOT EXISTS partner_payouts (
	partner TEXT NOT NULL,
	currency TEXT NOT NULL,
	month TEXT NOT NULL,
	amount INT8 NOT NULL,
	reference TEXT NOT NULL,
	paid_at TIMESTAMPTZ NOT NULL,
	paid_by TEXT NOT NULL,
	PRIMARY KEY (partner, currency, month)
)
