CREATE INDEX IF NOT EXISTS branch_records_digits ON branch_records (digits) WHERE side = 'invoice'
