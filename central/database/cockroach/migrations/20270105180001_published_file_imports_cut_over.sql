-- The services that a subscriber file brought without a start date. at is the time of the import, in Unix microseconds.
CREATE OR REPLACE VIEW published.file_imports AS
SELECT s.account, s.id AS subscription, s.created_at AS at
FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account
WHERE s.since = 0 AND (s.cut_over = 0 OR NOT EXISTS (SELECT 1 FROM published.branch_accounts AS b WHERE b.account = s.account))
	AND (SELECT bool_or(e.data::JSONB ->> 'imported' = 'true') FROM events AS e
		WHERE e.customer = a.customer AND e.id = 'subscription.created:' || s.id)
