-- The watermark: usage from before this instant (Unix seconds) is in the ledger.
ALTER TABLE epochs ADD COLUMN IF NOT EXISTS closed_until INT8 NOT NULL DEFAULT 0
