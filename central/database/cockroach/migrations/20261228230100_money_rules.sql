-- One row after an upgrade. Refunds, notes and payouts up to since_us were made under the rules of an earlier
-- release. Where they gave back too much, a person decides.
CREATE TABLE IF NOT EXISTS money_rules (
	id INT4 NOT NULL PRIMARY KEY,
	since_us INT8 NOT NULL
)
