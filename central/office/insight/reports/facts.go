package reports

import (
	"maps"
	"slices"

	"meridian/central/database/corerows"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/payments/vouchers"
)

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

	withSubscription = ` LEFT JOIN published.subscriptions AS s ON s.id = x.subscription`
	homeRegion       = `coalesce(s.home, '')`
	planService      = `coalesce(@services ->> x.offering, '')`
	componentService = `coalesce(@services ->> (x.offering || ' ' || x.component), ` + planService + `)`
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
	f.where, f.daily = f.where+` AND `+condition, nil
	return f
}

func (f fact) join(more string) fact {
	f.from, f.daily = f.from+more, nil
	return f
}

func chargeFacts() fact {
	return fact{from: `daily_charges AS x` + withSubscription + withTaxRate(chargeTaxBasis()), where: inDays + ` AND x.amount <> 0`,
		daily: []string{corerows.FeesChanged, corerows.UsageChanged}, columns: columns{
			"day": `x.day`, "region": homeRegion, "currency": `x.currency`, "offering": `x.offering`, "kind": `x.kind`, "component": `x.component`,
			"booked": `x.amount`, "revenue": netAmount(), "charged": `x.amount + ` + taxOf(`t.rate < 0`),
			"service": componentService, "subscription": `x.subscription`}}
}

// movementFacts are the centre's own bookings of some kinds.
func movementFacts(kinds string) fact {
	return fact{from: `centre_movements AS x`, where: inMicros(`x.at_us`) + ` AND x.kind IN (` + kinds + `)`,
		columns: columns{"day": dayOfMicros(`x.at_us`), "currency": `x.unit`, "kind": `x.kind`}}.with(untaxed(`0 - x.amount`))
}

const incomeKinds = `'manual_charge', 'exit_fee', 'manual_credit', 'late_fee', 'debit_note', 'credit_note', 'refund_reduced'`

// revenueFacts is all that the general ledger books as income from a customer.
func revenueFacts() []fact {
	return slices.Concat(includedTaxFacts(), []fact{chargeFacts(), movementFacts(incomeKinds), returnedTaxFacts()}, expiryFacts())
}

func expiryFacts() []fact {
	return []fact{
		{from: `daily_movements AS x`, where: inDays + ` AND x.kind = 'expiry'`,
			columns: columns{"day": `x.day`, "currency": `x.currency`, "kind": `x.kind`, "booked": `0 - x.amount`, "revenue": `0 - x.amount`}},
		{from: `lapses AS x JOIN published.accounts AS o ON o.id = x.account AND o.currency = x.unit`, where: inMicros(`x.at_us`),
			columns: columns{"day": dayOfMicros(`x.at_us`), "currency": `x.unit`, "kind": `'expiry'`, "booked": `x.amount`, "revenue": `x.amount`}},
	}
}

// planRevenueFacts are revenueFacts, with the centre's own bookings moved to the plans and services that they name.
func planRevenueFacts() []fact {
	notes := fact{from: charged.PlanNoteLines + ` AS x`, where: inTimes(`x.created_at`),
		columns: columns{"day": dayOf(`x.created_at`), "currency": `x.currency`, "kind": `x.kind`}}
	takenBack := fact{from: `daily_charges AS x`, where: inDays + ` AND x.invoice = '` + invoices.TakenBack + `'`,
		columns: columns{"day": `x.day`, "currency": `x.currency`, "kind": `'refund_reduced'`}}
	manual := manualTaxFacts()
	manual.where = inTimes(`x.created_at`) + ` AND x.offering <> ''`
	return append(revenueFacts(),
		notes.movedToPlan(componentService, `x.net`, `x.net + x.tax`),
		takenBack.movedToPlan(componentService, `0 - x.amount`, `0 - x.amount`),
		manual.movedToPlan(planService, netAmount(), `x.amount + `+taxOf(`t.rate < 0`)))
}

// movedToPlan adds amounts to each row's plan, and takes them from the row without a plan. No other sum changes.
func (f fact) movedToPlan(service, revenue, withTax string) fact {
	target := func(value string) string { return `CASE WHEN e.sign > 0 THEN ` + value + ` ELSE '' END` }
	return f.join(` CROSS JOIN (VALUES (1), (-1)) AS e (sign)`).with(columns{
		"offering": target(`x.offering`), "subscription": target(`x.subscription`), "service": target(service),
		"revenue": `e.sign * (` + revenue + `)`, "charged": `e.sign * (` + withTax + `)`,
	})
}

// cardFacts are the journals of hotspot cards, which have no customer.
func cardFacts(condition string, more columns) fact {
	return fact{from: vouchers.CardEntries + ` AS x`, where: inDays + ` AND ` + condition,
		columns: columns{"day": `x.day`, "region": `x.region`, "currency": `x.currency`}}.with(more)
}

// cardRevenue is the price of the cards that were first used or have expired.
func cardRevenue() fact {
	return cardFacts(`x.kind IN ('`+vouchers.CardUse+`', '`+vouchers.CardExpiry+`')`,
		columns{"kind": `x.kind`, "booked": `x.gross`, "revenue": `x.gross - x.tax`, "charged": `x.gross`})
}

// historyFacts are a branch's payments or charges from before its migration.
func historyFacts(side string) fact {
	return fact{from: `branch_entries AS x`, imported: true, where: inTimes(`x.at`) + ` AND x.side = '` + side + `'`, columns: columns{
		"day": dayOf(`x.at`), "source": importedSource, "branch": `x.branch`, "currency": `x.currency`, "kind": `x.kind`, "offering": `x.offering`,
		"service": planService, "employee": `x.employee`}}
}

func importedCharges() fact {
	f := historyFacts("charge").with(columns{
		"booked": `x.amount`, "revenue": netAmount(), "charged": `x.amount`,
		"subscription": `x.subscription`, "employee": "",
	})
	const rows = `(SELECT account, subscription, branch, region, at, kind, offering, currency, amount, covers_until,
		''::TEXT AS invoice FROM published.imported_charges)`
	f.from, f.where = withImportedTax(rows, `x.region`, dayOf(`x.at`)), inTimes(`x.at`)
	return f
}

// documentFacts are the invoices and notes, by their date.
func documentFacts() fact {
	return fact{from: `(SELECT issue_date AS day, account, region, currency, total FROM published.invoices
			WHERE state <> 'draft' AND kind <> 'pro_forma' AND ` + invoices.DocumentSQL + `) AS x`, where: inDays, daily: []string{corerows.InvoicesChanged},
		columns: columns{"day": `x.day`, "region": `x.region`, "currency": `x.currency`, "invoiced": `x.total`}}
}

func importedDocuments() fact {
	return fact{from: `branch_documents AS x`, imported: true, where: inTimes(`x.at`),
		columns: columns{"day": dayOf(`x.at`), "source": importedSource, "branch": `x.branch`, "invoiced": `x.total`}}
}

// paymentFacts leave out opening balances, transfers and write-offs, which are stored as payments but bring no money.
func paymentFacts() []fact {
	of := func(from, payment string) fact {
		key := payment + `.key`
		return fact{from: from, where: inMicros(`x.at_us`) + ` AND split_part(` + key + `, '/', 1) NOT IN ('opening', 'order', 'move', 'write-off')`,
			columns: columns{"day": dayOfMicros(`x.at_us`), "currency": payment + `.currency`, "method": payment + `.method`,
				"channel": `CASE WHEN ` + key + ` LIKE 'channel:%' THEN split_part(` + key + `, ':', 2) ELSE 'manual' END`}}
	}
	received := of(`payments AS x`, `x`).with(columns{"payments": `1`, "received": `x.amount`})
	reversed := of(`claims AS x JOIN published.payments AS p ON p.id = x.payment`, `p`).and(`x.kind = 'chargeback'`).
		with(columns{"reversed": `x.amount`})
	return []fact{
		received.and(`NOT ` + valuedate.BookedBy(`x.id`, `''`, `@through`)), received.onValueDate(`x.id`, `''`),
		reversed.and(`NOT ` + valuedate.BookedBy(`p.id`, `x.id`, `@through`)), reversed.onValueDate(`p.id`, `x.id`),
		cardFacts(`x.kind IN ('`+vouchers.CardSale+`', '`+vouchers.CardPayment+`') AND x.method <> 'unpaid'`,
			columns{"channel": `'hotspot'`, "method": `x.method`,
				"payments": oneIf(`x.gross > 0`), "received": `greatest(x.gross, 0)`, "reversed": `greatest(0 - x.gross, 0)`}),
		historyFacts("payment").and(`x.kind NOT IN ('bonus', 'adjustment', 'transfer')`).with(columns{
			"method": `x.kind`, "payments": oneIf(`x.amount > 0`), "received": `greatest(x.amount, 0)`, "reversed": `greatest(0 - x.amount, 0)`}),
	}
}

// onValueDate keeps to the payments or reversals that have a value date, and counts them on that day.
func (f fact) onValueDate(payment, claim string) fact {
	f.where = `vd.booked BETWEEN @from AND @through`
	return f.join(` JOIN ` + valuedate.Rows + ` AS vd ON vd.payment = ` + payment + ` AND vd.claim = ` + claim).
		with(columns{"day": `vd.booked`})
}

// bookFacts are the general ledger's daily sums.
func bookFacts(condition string, more columns) fact {
	return fact{from: `book_totals AS x`, books: true, where: `x.day BETWEEN @from_text AND @through_text AND ` + condition,
		columns: columns{"day": `x.day`, "region": `x.region`, "currency": `x.currency`}}.with(more)
}

// fromEvent reads a value of the event with an id, in the history of an account's customer.
func fromEvent(value, account, id string) string {
	return `coalesce((SELECT ` + value + ` FROM published.accounts AS ea JOIN events AS e ON e.customer = ea.customer
		WHERE ea.id = ` + account + ` AND e.id = ` + id + ` LIMIT 1), '')`
}
