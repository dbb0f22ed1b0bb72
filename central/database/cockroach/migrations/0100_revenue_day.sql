-- Reports of a span read its days alone.
CREATE INDEX IF NOT EXISTS revenue_day ON revenue (day)
