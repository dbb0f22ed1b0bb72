-- The credits, credit notes and write-offs that were booked before the table existed. A note counts as an outage's if its
-- invoice has had such a credit of at least its amount.
INSERT INTO giveaways (source, account, at, kind, subscription, amount, currency, author, approver, reason)
SELECT m.source, m.account, to_timestamp(div(m.at_us, 1000000)::FLOAT8),
	CASE WHEN EXISTS (SELECT 1 FROM outage_credits AS c
		WHERE c.account = m.account AND v.corrects = ANY(c.invoices) AND c.given >= m.amount) THEN 'outage' ELSE m.kind END,
	'', m.amount, m.unit, coalesce((SELECT min(e.actor) FROM accounts AS a JOIN events AS e ON e.customer = a.customer
		WHERE a.id = m.account AND e.id = 'adjustment.posted:' || m.id), ''),
	'', coalesce(j.reason, v.reason, m.reason)
FROM (SELECT id, account, at_us, kind, amount, unit, reason,
		split_part(key, '/', CASE WHEN key LIKE 'invoice/write-off/%' THEN 3 ELSE 2 END) AS source
	FROM centre_movements WHERE kind IN ('manual_credit', 'credit_note', 'write_off')) AS m
LEFT JOIN invoices AS v ON v.id = m.source
LEFT JOIN adjustments AS j ON j.account = m.account AND j.id = m.source
WHERE m.kind <> 'credit_note' OR v.kind = 'credit_note' AND NOT v.booked
ON CONFLICT (source, account) DO NOTHING
