CREATE OR REPLACE VIEW analytics.lost_time AS
SELECT d.outage, (to_timestamp(d.began::FLOAT8) AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE AS day,
	d.region, coalesce(b.branch, '(none)') AS branch, a.customer, d.account, d.subscription, nullif(d.nas, '') AS nas,
	d.planned, to_timestamp(d.began::FLOAT8) AS started_at, d.ended - d.began AS seconds
FROM published.downtime AS d JOIN published.accounts AS a ON a.id = d.account
	LEFT JOIN published.branch_accounts AS b ON b.account = d.account
WHERE d.ended > d.began
