-- Reads the allocations of the selected invoices only.
CREATE OR REPLACE VIEW analytics.invoices AS
SELECT id AS invoice, number, kind, state, issue_date AS day, due_date, region, entity, customer, account, currency,
	(CASE WHEN kind IN ('invoice', 'credit_note', 'debit_note') THEN net ELSE 0 END::DECIMAL * 0.000001)::DECIMAL(24, 6) AS net,
	(tax::DECIMAL * 0.000001)::DECIMAL(24, 6) AS tax,
	(CASE WHEN kind IN ('invoice', 'credit_note', 'debit_note') THEN total ELSE 0 END::DECIMAL * 0.000001)::DECIMAL(24, 6) AS total,
	(open::DECIMAL * 0.000001)::DECIMAL(24, 6) AS unpaid,
	coalesce((SELECT b.branch FROM branch_accounts AS b WHERE b.account = invoices.account), '(none)') AS branch,
	'meridian'::TEXT AS source, 0::DECIMAL(24, 6) AS imported_total, issue_date AS report_day,
	CASE WHEN open <> 0 OR kind = 'credit_note' THEN NULL::DATE
		WHEN settled.at > created_at THEN greatest(settled.day, issue_date) ELSE issue_date END AS settled_on,
	(greatest(total, 0)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS claimed,
	(greatest(total - open - credited - written_off, 0)::DECIMAL * 0.000001)::DECIMAL(24, 6) AS paid,
	(SELECT b.wave FROM branch_accounts AS b WHERE b.account = invoices.account AND NOT b.rolled_back) AS wave
FROM invoices LEFT JOIN LATERAL (SELECT max(l.at) AS at,
			max(coalesce(v.booked, (l.at AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE)) AS day
		FROM published.allocations AS l
			LEFT JOIN published.value_dates AS v ON v.payment = l.source AND v.claim = '' AND v.at >= l.at
		WHERE l.amount > 0 AND l.invoice = invoices.id) AS settled ON TRUE
WHERE state <> 'draft' AND kind <> 'pro_forma'
UNION ALL SELECT NULL::TEXT, d.number, d.kind, 'imported', (d.at AT TIME ZONE 'UTC')::DATE, (d.due AT TIME ZONE 'UTC')::DATE, d.region, NULL::TEXT,
	a.customer, d.account, a.currency, 0::DECIMAL(24, 6), 0::DECIMAL(24, 6), 0::DECIMAL(24, 6), 0::DECIMAL(24, 6),
	d.branch, 'imported:' || d.branch, (d.total::DECIMAL * 0.000001)::DECIMAL(24, 6),
	(d.at AT TIME ZONE (SELECT zone FROM analytics.installation))::DATE, NULL::DATE, 0::DECIMAL(24, 6), 0::DECIMAL(24, 6),
	(SELECT b.wave FROM branch_accounts AS b WHERE b.account = d.account)
FROM branch_documents AS d JOIN accounts AS a ON a.id = d.account
