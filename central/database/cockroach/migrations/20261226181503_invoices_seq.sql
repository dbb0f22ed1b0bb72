CREATE UNIQUE INDEX IF NOT EXISTS invoices_seq ON invoices (entity, series, seq) WHERE seq <> 0
