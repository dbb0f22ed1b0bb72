-- The terms of a voucher batch whose codes are logins. Hours, gigabytes and Mbit/s are in millionths, and 0 is no limit.
-- issued is in Unix microseconds. due_at is when the unused cards expire, and then when the region may forget the batch.
CREATE TABLE IF NOT EXISTS hotspot_batches (
	batch INT8 NOT NULL PRIMARY KEY,
	hours INT8 NOT NULL,
	gigabytes INT8 NOT NULL,
	devices INT8 NOT NULL,
	down_mbps INT8 NOT NULL,
	up_mbps INT8 NOT NULL,
	tax_code TEXT NOT NULL,
	issued INT8 NOT NULL,
	due_at TIMESTAMPTZ
)
