-- Opening balances, transfers and the centre's own bookings are stored as payments, but bring no money.
CREATE OR REPLACE VIEW analytics.payments AS
SELECT m.payment, m.kind, (to_timestamp((m.at_us::DECIMAL * 0.000001)::FLOAT8) AT TIME ZONE 'UTC')::DATE AS day,
	to_timestamp((m.at_us::DECIMAL * 0.000001)::FLOAT8) AS booked_at, a.region, a.customer, m.account,
	CASE WHEN m.key LIKE 'channel:%' THEN split_part(m.key, ':', 2) ELSE 'manual' END AS channel, m.method, m.currency,
	(m.amount::DECIMAL * 0.000001)::DECIMAL(24, 6) AS amount
FROM (SELECT id AS payment, 'payment' AS kind, at_us, account, key, method, currency, amount FROM payments
	UNION ALL SELECT p.id, 'reversal', c.at_us, p.account, p.key, p.method, p.currency, 0 - c.amount
		FROM claims AS c JOIN payments AS p ON p.id = c.payment WHERE c.kind = 'chargeback') AS m
	JOIN analytics.balances AS a ON a.account = m.account
WHERE split_part(m.key, '/', 1) NOT IN ('opening', 'order', 'move', 'write-off')
