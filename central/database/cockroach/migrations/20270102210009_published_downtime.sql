-- impact.Downtime for all time, in Unix seconds. A row that another outage covers may end before it begins.
CREATE OR REPLACE VIEW published.downtime AS
SELECT outage, subscription, account, region, nas, planned, ended, greatest(began, max(ended) OVER (
	PARTITION BY subscription ORDER BY began, outage ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)) AS began
FROM (SELECT l.outage, l.subscription, l.account, l.region, l.nas, o.planned_until IS NOT NULL AS planned,
		(t.span ->> 'from')::INT8 AS began, (t.span ->> 'to')::INT8 AS ended
	FROM outages AS o JOIN outage_lines AS l ON l.outage = o.id, jsonb_array_elements(l.lost) AS t (span)
	WHERE o.resolved_at IS NOT NULL) AS spans
