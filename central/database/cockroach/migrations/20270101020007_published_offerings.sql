-- It leaves out the hash.
CREATE OR REPLACE VIEW published.offerings AS
SELECT id, version, valid_from, body, names, published_at
FROM offerings
