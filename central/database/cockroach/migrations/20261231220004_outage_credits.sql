-- What a service is credited for an outage. See losttime.Credit.
CREATE TABLE IF NOT EXISTS outage_credits (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	outage TEXT NOT NULL,
	currency TEXT NOT NULL,
	lost JSONB NOT NULL,
	fixed INT8 NOT NULL,
	set_off INT8 NOT NULL,
	given INT8 NOT NULL,
	pending INT8 NOT NULL,
	counted INT8 NOT NULL,
	invoices TEXT[] NOT NULL,
	PRIMARY KEY (account, subscription, outage)
)
