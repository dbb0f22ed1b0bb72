CREATE INDEX IF NOT EXISTS rollup_reviews_due ON rollup_reviews (region, watermark)
