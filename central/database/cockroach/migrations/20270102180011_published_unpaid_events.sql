-- Each time that a service was found unpaid, or no longer so. since is NULL for the latter. Read it by customer.
CREATE OR REPLACE VIEW published.unpaid_events AS
SELECT customer, account, subscription, at, (data::JSONB ->> 'since')::TIMESTAMPTZ AS since,
	coalesce(data::JSONB ->> 'cause', '') AS cause
FROM events WHERE kind IN ('service.suspended', 'service.resumed')
