CREATE INDEX IF NOT EXISTS customers_segment ON customers (segment, id) WHERE segment <> ''
