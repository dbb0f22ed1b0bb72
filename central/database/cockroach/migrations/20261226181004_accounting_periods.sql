-- Closed months (YYYY-MM). Closing a month locks it and all before it. frozen is what reports need of that time: the
-- legal entity of each region, and the basis of the partners' shares.
CREATE TABLE IF NOT EXISTS accounting_periods (
	month TEXT NOT NULL PRIMARY KEY,
	closed_at TIMESTAMPTZ NOT NULL,
	closed_by TEXT NOT NULL,
	frozen JSONB NOT NULL DEFAULT '{}'
)
