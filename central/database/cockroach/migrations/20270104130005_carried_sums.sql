-- Each account's sums up to the end of a closed month. Only the edition that carried_month names is complete.
-- kind is debt or tax, with an amount in micro-units, or fee, with the day of a fee that covers later days.
CREATE TABLE IF NOT EXISTS carried_sums (
	edition INT8 NOT NULL,
	kind TEXT NOT NULL,
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	currency TEXT NOT NULL,
	day DATE NOT NULL,
	amount INT8 NOT NULL,
	PRIMARY KEY (edition, kind, account, subscription, currency, day)
)
