CREATE INDEX IF NOT EXISTS unpaid_reviews_due ON unpaid_reviews (due_at)
