-- A release is a negative row.
CREATE OR REPLACE VIEW published.allocations AS
SELECT invoice, source, amount, at
FROM invoice_allocations
