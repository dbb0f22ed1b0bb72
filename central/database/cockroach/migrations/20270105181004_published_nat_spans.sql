CREATE OR REPLACE VIEW published.nat_spans AS
SELECT region, nas, epoch, seq, from_at, to_at, unbroken
FROM nat_spans
