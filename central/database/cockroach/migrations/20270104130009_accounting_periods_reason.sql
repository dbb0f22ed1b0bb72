-- Why the month was closed although a check needed attention.
ALTER TABLE accounting_periods ADD COLUMN IF NOT EXISTS reason TEXT NOT NULL DEFAULT ''
