package reports

import "maps"

// Conditions and conversions for the tables' three ways to store time.
const inDays = `x.day BETWEEN @from AND @through`

func inMicros(column string) string { return column + ` >= @start_us AND ` + column + ` < @end_us` }
func inTimes(column string) string  { return column + ` >= @start AND ` + column + ` < @end` }
func dayOf(instant string) string   { return `(` + instant + ` AT TIME ZONE @zone)::DATE` }
func instantOf(micros string) string {
	return `to_timestamp(div(` + micros + `, 1000000)::FLOAT8)`
}
func dayOfMicros(column string) string { return dayOf(instantOf(column)) }

const (
	ownSource      = "meridian"
	importedPrefix = "imported:"
	importedSource = `'` + importedPrefix + `' || x.branch`

	withSubscription = ` LEFT JOIN subscriptions AS s ON s.id = x.subscription`
	homeRegion       = `coalesce(s.home, '')`
	forever          = `9000000000000000000`
)

// with returns a copy of f with more columns. An empty value removes a column.
func (f fact) with(more columns) fact {
	f.columns = maps.Clone(f.columns)
	maps.Copy(f.columns, more)
	maps.DeleteFunc(f.columns, func(_, sql string) bool { return sql == "" })
	return f
}

func (f fact) and(condition string) fact {
	f.where += ` AND ` + condition
	return f
}

func chargeFacts() fact {
	return fact{from: `daily_charges AS x` + withSubscription + withTaxRate(chargeTaxBasis()), where: inDays + ` AND x.amount <> 0`, columns: columns{
		"day": `x.day`, "region": homeRegion, "currency": `x.currency`, "offering": `x.offering`, "kind": `x.kind`,
		"booked": `x.amount`, "revenue": `x.amount - ` + taxOf(`t.rate > 0`), "charged": `x.amount + ` + taxOf(`t.rate < 0`),
		"service": `coalesce(@services ->> (x.offering || ' ' || x.component), @services ->> x.offering, '')`}}
}

// movementFacts are the centre's own bookings of some kinds.
func movementFacts(kinds string) fact {
	return fact{from: `centre_movements AS x`, where: inMicros(`x.at_us`) + ` AND x.kind IN (` + kinds + `)`,
		columns: columns{"day": dayOfMicros(`x.at_us`), "currency": `x.unit`, "kind": `x.kind`}}.with(untaxed(`0 - x.amount`))
}

const incomeKinds = `'manual_charge', 'manual_credit', 'late_fee', 'debit_note', 'credit_note', 'refund_reduced'`

// revenueFacts is all that the general ledger books as income from a customer.
func revenueFacts() []fact {
	return append(includedTaxFacts(), chargeFacts(), movementFacts(incomeKinds), returnedTaxFacts(),
		fact{from: `daily_movements AS x`, where: inDays + ` AND x.kind = 'expiry'`,
			columns: columns{"day": `x.day`, "currency": `x.currency`, "kind": `x.kind`, "booked": `0 - x.amount`, "revenue": `0 - x.amount`}},
		fact{from: `lapses AS x JOIN accounts AS o ON o.id = x.account AND o.currency = x.unit`, where: inMicros(`x.at_us`),
			columns: columns{"day": dayOfMicros(`x.at_us`), "currency": `x.unit`, "kind": `'expiry'`, "booked": `x.amount`, "revenue": `x.amount`}},
	)
}

// historyFacts are a branch's payments or charges from before its migration.
func historyFacts(side string) fact {
	return fact{from: `branch_history AS x`, where: inTimes(`x.at`) + ` AND x.side = '` + side + `'`, columns: columns{
		"day": dayOf(`x.at`), "source": importedSource, "branch": `x.branch`, "currency": `x.currency`, "kind": `x.kind`, "offering": `x.offering`,
		"service": `coalesce(@services ->> x.offering, '')`, "employee": `x.employee`}}
}

func importedCharges() fact { return historyFacts("charge").with(untaxed(`x.amount`)) }

// paymentFacts leave out opening balances, transfers and write-offs, which are stored as payments but bring no money.
func paymentFacts() []fact {
	of := func(from, payment string) fact {
		key := payment + `.key`
		return fact{from: from, where: inMicros(`x.at_us`) + ` AND split_part(` + key + `, '/', 1) NOT IN ('opening', 'order', 'move', 'write-off')`,
			columns: columns{"day": dayOfMicros(`x.at_us`), "currency": payment + `.currency`, "method": payment + `.method`,
				"channel": `CASE WHEN ` + key + ` LIKE 'channel:%' THEN split_part(` + key + `, ':', 2) ELSE 'manual' END`}}
	}
	return []fact{
		of(`payments AS x`, `x`).with(columns{"payments": `1`, "received": `x.amount`}),
		of(`claims AS x JOIN payments AS p ON p.id = x.payment`, `p`).and(`x.kind = 'chargeback'`).with(columns{"reversed": `x.amount`}),
		historyFacts("payment").and(`x.kind NOT IN ('bonus', 'adjustment', 'transfer')`).with(columns{
			"method": `x.kind`, "payments": oneIf(`x.amount > 0`), "received": `greatest(x.amount, 0)`, "reversed": `greatest(0 - x.amount, 0)`}),
	}
}

// bookFacts are the general ledger's daily sums.
func bookFacts(condition string, more columns) fact {
	return fact{from: `book_totals AS x`, books: true, where: `x.day BETWEEN @from_text AND @through_text AND ` + condition,
		columns: columns{"day": `x.day`, "region": `x.region`, "currency": `x.currency`}}.with(more)
}

// fromEvent reads a value of the event with an id, in the history of an account's customer.
func fromEvent(value, account, id string) string {
	return `coalesce((SELECT ` + value + ` FROM accounts AS ea JOIN events AS e ON e.customer = ea.customer
		WHERE ea.id = ` + account + ` AND e.id = ` + id + ` LIMIT 1), '')`
}

// planChanges has each change of plan, with the plan before it and the time of the change before it.
func planChanges() string {
	return `(SELECT subscription, account, region, done_at, offering, coalesce(old_at, 0) AS old_at, coalesce(old_offering, ` +
		fromEvent(`e.data::JSONB ->> 'offering'`, `o.account`, `'subscription.created:' || o.subscription`) + `) AS old_offering
		FROM (SELECT subscription, account, region, done_at, body::JSONB ->> 'offering' AS offering,
				lag(body::JSONB ->> 'offering') OVER w AS old_offering, lag(done_at) OVER w AS old_at
			FROM orders WHERE action = 'change_offering' AND status = 'executed' WINDOW w AS (PARTITION BY subscription ORDER BY done_at, placed_at)) AS o)`
}

// lifetimes has when each subscription began and ended, in Unix microseconds. A migrated one began in its old system.
const lifetimes = `(SELECT s.id, s.account, s.home, s.offering, s.created_at, s.referred_by,
		CASE WHEN s.since > 0 THEN s.since * 1000000 ELSE s.created_at END AS began,
		coalesce(t.done_at, nullif(s.closed_at, 0), CASE WHEN s.terminated THEN s.created_at ELSE ` + forever + ` END) AS ended
	FROM subscriptions AS s LEFT JOIN (SELECT subscription, min(done_at) AS done_at FROM orders
		WHERE action = 'terminate' AND status = 'executed' GROUP BY subscription) AS t ON t.subscription = s.id
	WHERE NOT EXISTS (SELECT 1 FROM branch_accounts AS r WHERE r.account = s.account AND r.rolled_back))`

// Whether a row of serviceFacts was in force when the period began, and when it ended.
const (
	atOpening = `x.began < @start_us`
	atClosing = `x.ended >= @end_us`
)

// serviceFacts has a row for each plan that a subscription had during the period.
func serviceFacts() fact {
	return fact{services: true, from: `(SELECT l.account, l.home, coalesce(h.offering, l.offering) AS offering, greatest(l.created_at, coalesce(h.began, 0)) AS taken,
				greatest(l.began, coalesce(h.began, 0)) AS began, least(l.ended, coalesce(h.ended, l.ended)) AS ended
			FROM ` + lifetimes + ` AS l LEFT JOIN (SELECT subscription, old_offering AS offering, old_at AS began, done_at AS ended FROM ` + planChanges() + ` AS c
				UNION ALL SELECT subscription, NULL::TEXT, max(done_at), NULL::INT8 FROM orders
				WHERE action = 'change_offering' AND status = 'executed' GROUP BY subscription) AS h ON h.subscription = l.id) AS x`,
		where:   `x.began < @end_us AND x.ended >= @start_us`,
		columns: columns{"region": `x.home`, "offering": `x.offering`, "opening": oneIf(atOpening), "closing": oneIf(atClosing), "served": `1`}}
}

// withSharer joins what gives sharer. It groups the rows of serviceFacts that are of one customer, and is empty if the row
// is the customer's only one.
const (
	withSharer = ` LEFT JOIN (SELECT id, customer FROM accounts WHERE customer IN (SELECT customer FROM accounts GROUP BY customer HAVING count(*) > 1))
			AS several ON several.id = x.account
		LEFT JOIN (SELECT account FROM subscriptions GROUP BY account HAVING count(*) > 1 UNION SELECT account FROM orders
			WHERE action = 'change_offering' AND status = 'executed' AND done_at >= @start_us) AS busy ON busy.account = x.account`
	sharer = `coalesce('c' || several.customer, 'a' || busy.account, '')`
)
