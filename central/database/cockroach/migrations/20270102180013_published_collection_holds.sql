-- The holds that nobody has released. One with a last_day ends by itself.
CREATE OR REPLACE VIEW published.collection_holds AS
SELECT account, last_day
FROM collection_holds WHERE released_at IS NULL
