-- The region follows corerows.AccountRegion.
CREATE OR REPLACE VIEW analytics.balances AS
SELECT a.id AS account, a.customer,
	coalesce((SELECT s.home FROM subscriptions AS s WHERE s.account = a.id ORDER BY s.closed_at <> 0, s.closed_at DESC, s.created_at DESC LIMIT 1), '') AS region,
	a.currency,
	(coalesce((SELECT sum(0 - b.amount) FROM ledger_balances AS b WHERE b.unit = a.currency AND b.account IN (
		'liability/prepaid:' || a.id, 'asset/receivable:' || a.id, 'asset/offline-lent:' || a.id,
		'asset/credit-line:' || a.id, 'suspense/restore:' || a.id)), 0) * 0.000001)::DECIMAL(24, 6) AS balance,
	k.postpaid, (k.credit_limit::DECIMAL * 0.000001)::DECIMAL(24, 6) AS credit_limit,
	coalesce(o.branch, '(none)') AS branch, a.number::TEXT AS account_number,
	CASE WHEN NOT o.rolled_back THEN o.wave END AS wave
FROM accounts AS a LEFT JOIN buckets AS k ON k.id = a.id || '/cash' LEFT JOIN branch_accounts AS o ON o.account = a.id
