CREATE INDEX IF NOT EXISTS invoices_corrects ON invoices (corrects) WHERE corrects <> ''
