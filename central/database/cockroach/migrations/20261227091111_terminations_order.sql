CREATE INDEX IF NOT EXISTS terminations_order ON terminations (sales_order)
