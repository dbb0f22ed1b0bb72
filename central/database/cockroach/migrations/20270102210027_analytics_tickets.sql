-- The region and the branch are those of the reports on tickets.
CREATE OR REPLACE VIEW analytics.tickets AS
SELECT t.id AS ticket, (t.created_at AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE AS day,
	coalesce(nullif(a.region, ''), (SELECT min(s.home) FROM published.accounts AS o
		JOIN published.subscriptions AS s ON s.account = o.id WHERE o.customer = t.customer), '') AS region,
	coalesce((SELECT min(b.branch) FROM published.accounts AS o JOIN published.branch_accounts AS b ON b.account = o.id
		WHERE o.customer = t.customer AND t.account IN ('', o.id)), '(none)') AS branch,
	nullif(t.customer, '') AS customer, nullif(t.account, '') AS account, t.channel, t.queue,
	nullif(t.category, '') AS category, t.priority, t.state, t.created_at, t.responded_at, t.closed_at, t.reopened,
	nullif(t.rating, 0) AS rating, t.response_breached, t.resolution_breached
FROM published.ticket_facts AS t LEFT JOIN analytics.balances AS a ON a.account = t.account
