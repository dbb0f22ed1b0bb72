package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/internal/pure/money"
)

// Facts about income have three amounts. booked is what changed the balance, revenue is without tax, and charged is
// with tax.

// untaxed gives the three amounts of a fact that has no tax.
func untaxed(amount string) columns {
	return columns{"booked": amount, "revenue": amount, "charged": amount}
}

// addTax adds the parameters of withTaxRate.
func (known parameters) addTax(t *runs.TaxSchedule) {
	type span = runs.TaxSpan
	known["tax_entities"] = texts(db.Column(t.Spans, func(s span) string { return s.Entity }))
	known["tax_codes"] = texts(db.Column(t.Spans, func(s span) string { return s.Code }))
	known["tax_since"] = parameter{"DATE[]", db.Column(t.Spans, func(s span) time.Time { return s.From })}
	known["tax_until"] = parameter{"DATE[]", db.Column(t.Spans, func(s span) time.Time { return s.Until })}
	known["tax_rates"] = parameter{"INT8[]", db.Column(t.Spans, func(s span) int64 { return int64(s.Percent) })}
	known["tax_any"], known["tax_sellers"] = parameter{"BOOL", len(t.Spans) > 0}, parameter{"JSONB", jsonOf(t.Sellers)}
	known["tax_default"], known["tax_except"], known["tax_net"] = parameter{"TEXT", t.DefaultCode}, texts(t.Except), texts(t.Net)
}

// taxBasis is how withTaxRate finds the rate of a row x. Each field is SQL.
type taxBasis struct {
	home, code, day, net string
	invoiced             []rateSource // of the row's invoice line
	scheduled            []rateSource // that come before tr, the rate of the row's day
}

// rateSource is one place where the rate of a row may be found. The first source that has a rate decides.
type rateSource struct {
	when  string // the rows that it is for
	value string // the rate, if the row has it itself
	query string // otherwise a SELECT of at most one row, with the column rate
}

// rateJoins collects the joins that look for a rate.
type rateJoins struct {
	sql   string
	rates []string // of all sources so far, each NULL if its source has none
}

// add joins the sources, and returns the expressions of their rates. A query runs only for the rows that it is for and
// that have no rate yet: OFFSET 0 keeps PostgreSQL from moving that condition into it or behind it.
func (j *rateJoins) add(sources []rateSource) []string {
	first := len(j.rates)
	for _, s := range sources {
		if s.query == "" {
			j.rates = append(j.rates, `CASE WHEN `+s.when+` THEN `+s.value+` END`)
			continue
		}
		name := fmt.Sprint("source", len(j.rates))
		j.sql += ` LEFT JOIN LATERAL (SELECT rate FROM (` + s.query + ` OFFSET 0) AS found
			WHERE ` + s.when + ` AND coalesce(` + list(j.rates) + `) IS NULL OFFSET 0) AS ` + name + ` ON TRUE`
		j.rates = append(j.rates, name+`.rate`)
	}
	return slices.Clone(j.rates[first:])
}

// withTaxRate joins t.rate, in millionths, which is negative if the tax comes on top of x.amount. It is the rate of the
// row's invoice line, or else the one that an invoice would use. The part of a refund that was debited again has none, as
// the debit has none. OFFSET 0 makes the database compute it once for a row.
func withTaxRate(b taxBasis) string {
	var joins rateJoins
	takenBack := rateSource{when: `x.invoice = '` + invoices.TakenBack + `'`, value: `0`}
	signed := joins.add(append([]rateSource{takenBack}, b.invoiced...))
	scheduled := append(joins.add(b.scheduled), `tr.rate`)
	sign := `CASE WHEN tp.exempt THEN 0 WHEN ` + b.net + ` THEN -1 ELSE 1 END`
	return withProfile + `
		LEFT JOIN unnest(@tax_entities, @tax_codes, @tax_since, @tax_until, @tax_rates) AS tr (entity, code, since, upto, rate)
			ON tr.entity = coalesce(nullif(tp.entity, ''), @tax_sellers ->> ` + b.home + `, '` + entities.DefaultID + `')
			AND tr.code = ` + b.code + ` AND ` + b.day + ` >= tr.since AND ` + b.day + ` < tr.upto
		CROSS JOIN LATERAL (SELECT coalesce(` + list(signed) + `, ` + sign + ` * coalesce(` + list(scheduled) + `), 0) AS rate
			FROM (VALUES (1)) AS once (n)` + joins.sql + ` OFFSET 0) AS t`
}

// chargeTaxBasis looks for the invoice line of usage only if the account is exempt, because usage has a row for each day.
func chargeTaxBasis() taxBasis {
	const invoiced = `@tax_any AND x.invoice <> '' AND (x.kind <> 'usage' OR tp.exempt)`
	return taxBasis{home: homeRegion, day: `x.day`, net: `x.offering = ANY(@tax_net)`,
		code: `CASE WHEN x.tax_code <> '' OR x.offering = '' OR x.offering = ANY(@tax_except) THEN x.tax_code ELSE @tax_default END`,
		invoiced: []rateSource{
			{when: invoiced, value: `x.line_rate`},
			{when: invoiced + ` AND ` + inArrears, query: ratesOfLines},
			{when: invoiced, query: rateOfLine + sameComponent + `
				ORDER BY l.invoice, l.period_from > x.day, abs(l.period_from - x.day)`},
		},
		scheduled: []rateSource{
			{when: inArrears + ` AND ` + firstDay + ` < tr.since`, query: ratesOfDays},
			{when: `x.kind = 'fee_refund' AND x.invoice = ''`, query: rateOfRefundedFee},
		},
	}
}

// rateOfLine is the rate of the first line l of the row's invoice that meets the conditions after it.
const rateOfLine = `SELECT DISTINCT ON (l.invoice) l.rate FROM ` + invoices.LineRates + ` AS l
	WHERE l.invoice = x.invoice AND l.account = x.account AND `

const sameComponent = `l.subscription = x.subscription AND l.kind = x.kind AND l.offering = x.offering AND l.component = x.component`

// An invoice divides a fee in arrears by days where the tax rate changes. ratesOfLines is the average rate of such a
// fee's lines, and ratesOfDays that of its days before it is invoiced.
const (
	inArrears = `x.kind = 'fee' AND x.first_at >= x.period_end`
	firstDay  = `(x.day - div((extract(epoch FROM x.period_end - x.period_start) + 43200)::DECIMAL, 86400::DECIMAL)::INT4)`

	ratesOfLines = `SELECT CASE WHEN bool_or(l.net_price) THEN -1 ELSE 1 END
			* div(sum(l.tax) * 2000000 + sum(l.net), nullif(sum(l.net), 0) * 2)::INT8 AS rate
		FROM ` + invoices.LineTaxes + ` AS l WHERE l.invoice = x.invoice AND l.account = x.account AND ` + sameComponent + `
			AND l.period_from >= ` + firstDay + ` - 1 AND l.period_to <= x.day HAVING min(l.tax_rate) <> max(l.tax_rate)`

	// CockroachDB may compute a join before the condition that would spare it, so a fee without days must not fail.
	ratesOfDays = `SELECT div(sum(u.rate * (least(u.upto, x.day) - greatest(u.since, ` + firstDay + `))),
			nullif(x.day - ` + firstDay + `, 0)::DECIMAL)::INT8 AS rate
		FROM ` + spansOfCode + ` AND u.upto > ` + firstDay + ` AND u.since < x.day`
)

// spansOfCode lists as u all the rates that the tax code of tr has had.
const spansOfCode = `unnest(@tax_entities, @tax_codes, @tax_since, @tax_until, @tax_rates) AS u (entity, code, since, upto, rate)
	WHERE u.entity = tr.entity AND u.code = tr.code`

// rateOfRefundedFee is the rate on the day of the fee that a refund reduces.
const rateOfRefundedFee = `SELECT max(u.rate) AS rate
	FROM (SELECT max(f.day) AS day FROM ` + invoices.ChargedFees + ` AS f
		WHERE f.account = x.account AND f.subscription = x.subscription AND f.offering = x.offering AND f.component = x.component
			AND f.day <= x.day AND f.first_at <= x.last_at AND f.period_end > x.period_start) AS fee,
	` + spansOfCode + ` AND fee.day >= u.since AND fee.day < u.upto`

// taxOf is the tax of x.amount at t.rate if a condition holds, with halves away from zero. Only usage and its
// corrections keep fractions of a minor unit, so the tax of a fee is the one on its invoice.
func taxOf(condition string) string {
	unit := `(CASE WHEN x.kind IN ('usage', 'correction') THEN 1 ELSE ` + minorUnit(`x.currency`) + ` END)`
	divisor := `(1000000 + greatest(t.rate, 0)) * ` + unit
	return only(condition, `div(x.amount::DECIMAL * (abs(t.rate) * 2)::DECIMAL + (CASE WHEN x.amount < 0 THEN -1 ELSE 1 END * `+divisor+`)::DECIMAL,
		(2 * `+divisor+`)::DECIMAL)::INT8 * `+unit)
}

// netAmount is x.amount without its tax at t.rate.
func netAmount() string { return `(x.amount - ` + taxOf(`t.rate > 0`) + `)` }

// withoutTax takes the tax that t.rate includes out of an amount, to the micro-unit, with halves away from zero.
func withoutTax(amount string) string {
	const divisor = `(1000000 + greatest(t.rate, 0))`
	half := `(CASE WHEN ` + amount + ` < 0 THEN -1 ELSE 1 END * ` + divisor + `)::DECIMAL`
	return `div(` + amount + `::DECIMAL * 2000000 + ` + half + `, (2 * ` + divisor + `)::DECIMAL)`
}

// withImportedTax joins t.rate to imported rows, whose amounts include the tax that their plan's fee has here.
// The rows need an empty column invoice.
func withImportedTax(rows, home, day string) string {
	return rows + ` AS x` + withTaxRate(taxBasis{
		home: home, day: day, code: `coalesce(@fee_codes ->> x.offering, @fee_codes ->> '')`, net: `FALSE`,
	})
}

// feeCodes has the tax code of each plan's first fee. The empty name stands for a plan that is not known here. It has
// the default code, or else the commonest.
func (c catalog) feeCodes() map[string]string {
	codes, uses := map[string]string{}, map[string]int{}
	for _, id := range slices.Sorted(maps.Keys(c.offerings)) {
		fees := c.offerings[id][0].BookedFees()
		if len(fees) == 0 {
			continue
		}
		code := fees[0].Tax
		if !slices.Contains(c.tax.Except, id) {
			code = cmp.Or(code, c.tax.DefaultCode)
		}
		codes[id] = code
		if uses[code]++; uses[code] > uses[codes[""]] {
			codes[""] = code
		}
	}
	codes[""] = cmp.Or(c.tax.DefaultCode, codes[""])
	return codes
}

// minorUnit is the minor unit of a currency, in micro-units.
func minorUnit(currency string) string {
	return `coalesce((@minor_units ->> ` + currency + `)::INT8, 10000)`
}

// minorUnits is the parameter of minorUnit. It has the currencies without cents.
func minorUnits() parameter {
	units := map[money.Currency]int64{}
	for _, c := range money.WithoutCents() {
		units[c] = int64(c.MinorUnit())
	}
	return parameter{"JSONB", jsonOf(units)}
}

// includedTaxFacts take the tax out of the revenue of manual charges and credits, and of notes that moved money.
func includedTaxFacts() []fact {
	manual := manualTaxFacts()
	notes := fact{from: `invoices AS x`, columns: manual.columns,
		where: inTimes(`x.created_at`) + ` AND x.kind IN ('credit_note', 'debit_note') AND x.state <> 'draft' AND NOT x.booked AND x.tax <> 0`}
	return []fact{manual.with(columns{"revenue": `0 - ` + taxOf(`t.rate > 0`), "charged": taxOf(`t.rate < 0`)}),
		notes.with(columns{"revenue": `0 - x.tax`})}
}

// manualTaxFacts are the manual charges and credits that have tax.
func manualTaxFacts() fact {
	day, plans := dayOf(`x.created_at`), chargeTaxBasis()
	line := rateSource{when: `@tax_any AND x.invoice <> ''`, query: rateOfLine + `l.ref = x.id`}
	return fact{from: `published.manual_amounts AS x LEFT JOIN buckets AS h ON h.id = x.account || '/cash'` +
		withTaxRate(taxBasis{home: accountRegion(`h`), code: plans.code, day: `coalesce(x.last_day, ` + day + `)`,
			net: plans.net, invoiced: []rateSource{line}}),
		where:   inTimes(`x.created_at`) + ` AND t.rate <> 0`,
		columns: columns{"day": day, "currency": `x.currency`, "kind": `x.kind`}}
}

// returnedTaxFacts cancel the credit by which a document returns the tax on a refunded net price. The refund's own
// fact already has that tax.
func returnedTaxFacts() fact {
	return fact{from: `invoice_shares AS x JOIN published.invoices AS v ON v.id = x.invoice`,
		where: inTimes(`v.created_at`) + ` AND x.added_tax < 0 AND v.state <> 'draft' AND (v.kind = 'invoice' OR v.booked)`,
		columns: columns{
			"day": dayOf(`v.created_at`), "currency": `v.currency`, "kind": `'credit_note'`,
			"revenue": `0 - x.added_tax`, "charged": `0 - x.added_tax`,
		}}
}
