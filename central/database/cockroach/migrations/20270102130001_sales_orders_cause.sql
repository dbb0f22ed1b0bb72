-- move has the terms of a plan change that the provider has decided, as JSON. problem says why it was dropped.
ALTER TABLE sales_orders ADD COLUMN IF NOT EXISTS cause TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS move TEXT, ADD COLUMN IF NOT EXISTS problem TEXT NOT NULL DEFAULT ''
