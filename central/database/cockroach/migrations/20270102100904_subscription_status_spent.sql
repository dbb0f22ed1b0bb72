-- Of a prepaid service, in Unix microseconds of region time: its last usage that may have taken the rest of the money,
-- and when the region last confirmed that.
ALTER TABLE subscription_status ADD COLUMN IF NOT EXISTS spent_us INT8 NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS used_up_us INT8 NOT NULL DEFAULT 0
