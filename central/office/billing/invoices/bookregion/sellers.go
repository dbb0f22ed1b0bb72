package bookregion

import "meridian/central/office/billing/invoices/valuedate"

// The subqueries in this file link money to the legal entity on its invoice, which can differ from its region's.

// stays lists the regions that accounts have moved out of, with the times in Unix microseconds.
const stays = `(SELECT account, region, done_at AS left_at,
		coalesce(lag(done_at) OVER (PARTITION BY account ORDER BY done_at), 0) AS came_at
	FROM published.orders WHERE action = 'move' AND status = 'executed')`

// First is an SQL expression for an account's region before any move.
func First(account string) string {
	return `coalesce((SELECT moved.region FROM published.orders AS moved WHERE moved.account = ` + account + `
		AND moved.action = 'move' AND moved.status = 'executed' ORDER BY moved.done_at LIMIT 1), ` + Of(account) + `)`
}

// OfCharge is the region that made the daily charge x of the subscription s. It needs the join WithStay.
const (
	OfCharge = `coalesce(stay.region, s.home, '')`
	WithStay = ` LEFT JOIN ` + stays + ` AS stay ON stay.account = x.account
		AND x.first_at > to_timestamp(stay.came_at::FLOAT8 * 0.000001)
		AND x.first_at <= to_timestamp(stay.left_at::FLOAT8 * 0.000001)
		AND (s.closed_at = 0 OR s.closed_at > stay.left_at)`
)

// Charges is a subquery with the daily charges and their regions. entity is NULL until a charge is invoiced.
// It leaves out usage that two regions have shared on the day of a move, so each keeps the part that it has booked.
const Charges = `(SELECT x.account, x.day, x.kind, x.offering, x.component, x.currency, x.amount,
		x.subscription, x.last_at, ` + OfCharge + ` AS region, v.entity
	FROM daily_charges AS x LEFT JOIN published.subscriptions AS s ON s.id = x.subscription` + WithStay + `
	LEFT JOIN invoices AS v ON v.id = x.invoice
	WHERE x.amount <> 0 AND (stay.left_at IS NULL OR x.last_at <= to_timestamp(stay.left_at::FLOAT8 * 0.000001)))`

// Movements is a subquery with the daily movements, each with the region that its account had at the end of that day.
func Movements() string {
	const dayEnd = `(x.day - DATE '1969-12-31')::INT8 * 86400000000`
	return `(SELECT x.account, x.day, x.kind, x.currency, x.amount, coalesce(stay.region, ` + Of(`x.account`) + `) AS region
		FROM daily_movements AS x LEFT JOIN ` + stays + ` AS stay ON stay.account = x.account
			AND ` + dayEnd + ` > stay.came_at AND ` + dayEnd + ` <= stay.left_at)`
}

// Documented is a subquery with the centre's journals that belong to a document, and that document's entity.
const Documented = `(SELECT 'invoice-tax/' || region || '/' || id AS source, entity FROM invoices WHERE tax <> 0
	UNION ALL SELECT CASE WHEN m.amount < 0 THEN 'claim/' || m.id || '/0' ELSE 'adjustment/' || m.id END, v.entity
	FROM centre_movements AS m LEFT JOIN adjustments AS a ON a.account = m.account AND 'adjustment/' || a.id = m.key
	JOIN invoices AS v ON v.id = coalesce(a.invoice, split_part(m.key, '/', 2)))`

// ItemSeller is the entity of a row x of Settled or OpenShares, whose account has the billing profile tp. An open item
// that is no document, such as a deposit, follows the profile as its journal does.
const ItemSeller = `coalesce(CASE WHEN x.kind NOT IN ('invoice', 'debit_note') THEN nullif(tp.entity, '') END, x.entity)`

func issuedBy(day string) string {
	return ` JOIN invoices AS v ON v.id = l.invoice AND v.state <> 'draft' AND v.kind <> 'pro_forma'
		AND v.issue_date <= ` + day
}

// Settled is a subquery with the amounts of open items that payments and write-offs had settled by the end of a day.
// source is their journal. The arguments are SQL: the day, and the instant of its end.
func Settled(day, end string) string {
	return `(SELECT CASE l.kind WHEN 'payment' THEN 'payment/' ELSE 'adjustment/' END || l.source AS source,
			l.account, v.kind, v.entity, v.region, l.amount
		FROM invoice_allocations AS l` + issuedBy(day) + `
		WHERE l.kind IN ('payment', 'write_off') AND NOT (` + valuedate.AllocatedAfter(day, end) + `))`
}

// OpenShares is a subquery whose rows add up to each account's open items at the end of a day.
func OpenShares(day, end string) string {
	return `(SELECT l.account, v.kind, v.entity, l.open FROM invoice_shares AS l` + issuedBy(day) + ` WHERE l.open > 0
		UNION ALL SELECT l.debtor, v.kind, v.entity, l.amount FROM invoice_allocations AS l` + issuedBy(day) + `
		WHERE ` + valuedate.AllocatedAfter(day, end) + `)`
}
