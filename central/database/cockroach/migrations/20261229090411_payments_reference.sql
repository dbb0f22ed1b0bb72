CREATE INDEX IF NOT EXISTS payments_reference ON payments (reference) WHERE reference <> ''
