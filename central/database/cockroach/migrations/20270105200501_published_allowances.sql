CREATE OR REPLACE VIEW published.allowances AS
SELECT b.id AS bucket, b.account, b.unit,
	(b.credited - b.debited + coalesce((SELECT sum(l.taken - l.spent) FROM leases AS l WHERE l.bucket = b.id), 0))::INT8 AS unspent
FROM buckets AS b
WHERE b.given
