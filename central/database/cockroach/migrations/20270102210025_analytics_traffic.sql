CREATE OR REPLACE VIEW analytics.traffic AS
SELECT t.day, s.home AS region, coalesce(b.branch, '(none)') AS branch, a.customer, s.account, t.subscription,
	t.bytes_in AS bytes_up, t.bytes_out AS bytes_down, t.seconds
FROM published.traffic_days AS t JOIN published.subscriptions AS s ON s.id = t.subscription
	JOIN published.accounts AS a ON a.id = s.account LEFT JOIN published.branch_accounts AS b ON b.account = s.account
