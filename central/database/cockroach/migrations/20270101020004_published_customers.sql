-- It leaves out the state of the search index.
CREATE OR REPLACE VIEW published.customers AS
SELECT id, kind, name, segment, created_at
FROM customers
