CREATE UNIQUE INDEX IF NOT EXISTS invoices_number ON invoices (number, entity) WHERE number <> ''
