package reports

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/insight/reports/deferral"
)

// Earned revenue is revenue less the growth of deferred revenue, as in the books.
const earned = `revenue - ` + monthend.Deferred

// deferredFees is the column of deferred revenue before credit notes.
const deferredFees = "deferred_fees"

// deferredImported is the column of the deferred revenue that is imported history.
const deferredImported = "deferred_imported"

// taxedCharges is a fact of rows with the columns of daily_charges.
func taxedCharges(rows string, amounts columns) fact {
	f := fact{from: rows + ` AS x` + withSubscription + withTaxRate(chargeTaxBasis()), where: `TRUE`, columns: amounts}
	return f.with(columns{
		"region": homeRegion, "currency": `x.currency`, "offering": `x.offering`, "subscription": `x.subscription`,
	})
}

// shareAfter spreads an amount over the dates from first to the one before until, and is the part after a day.
func shareAfter(amount, first, until, day string) string {
	later := `greatest(` + until + ` - ` + day + ` - 1, 0)`
	return `div((` + amount + `)::DECIMAL * ` + later + `, greatest(` + until + ` - ` + first + `, 1)::DECIMAL)`
}

// feeUntil is the date on which a fee x ends.
const feeUntil = `(x.period_end AT TIME ZONE coalesce(@plan_zones ->> x.offering, @zone))::DATE`

// unearnedFees are the deferred revenue at the end of a day: that of the running fees, and that of package deferral.
func unearnedFees(running, day string) (untouched, reduced fact) {
	unearned := shareAfter(`greatest(`+netAmount()+` - x.credited, 0)`, `x.day`, feeUntil, day)
	untouched = taxedCharges(running, columns{
		monthend.Deferred: unearned, deferredFees: shareAfter(netAmount(), `x.day`, feeUntil, day),
	}).
		and(`NOT EXISTS (SELECT 1 FROM unnest(@reduced_services, @reduced_days) AS d (id, day)
			WHERE d.id = x.subscription AND d.day = ` + day + `)`)
	untouched.running = true
	netShare := `div(` + netAmount() + `::DECIMAL * x.unearned::DECIMAL, x.amount::DECIMAL)`
	reduced = taxedCharges(deferral.Rows(`@reduced_fees`),
		columns{monthend.Deferred: `greatest(` + netShare + `::INT8 - x.credited, 0)`, deferredFees: netShare})
	return untouched, reduced
}

// dayEdges are the days at whose end a plan needs the deferred revenue.
const dayEdges = `unnest(@edge_days, @edge_ends) AS e (day, instant)`

// unearnedAtEdges is unearnedFees for each of dayEdges, which is x.edge.
func unearnedAtEdges() (untouched, reduced fact) {
	running := charged.RunningFees(`e.day`, `e.instant`, charged.NotesOf(allAccounts))
	return unearnedFees(dayEdges+` CROSS JOIN LATERAL (SELECT account, f.day, subscription, kind,
			offering, component, currency, invoice, tax_code, first_at, last_at, period_start, period_end, line_rate,
			credited, amount, e.day AS edge
		FROM `+running+` AS f WHERE f.day > e.day - @longest_fee AND `+allAccounts+` OFFSET 0)`, `x.edge`)
}

// deferralGrowth turns the deferred revenue at each edge into its growth in each part of the period.
func deferralGrowth(f fact, edge string) fact {
	if f.stored = deferrals; f.columns[deferredFees] != "" {
		f = f.with(columns{deferredFees: `g.sign * ` + f.columns[deferredFees]})
	}
	return f.join(` JOIN unnest(@turn_days, @turn_months, @turn_signs) AS g (day, name, sign) ON g.day = ` + edge).
		with(columns{"month": `g.name`, monthend.Deferred: `g.sign * ` + f.columns[monthend.Deferred]})
}

// ownDeferralFacts are the growth of deferred revenue without imported history. more may add columns.
func ownDeferralFacts(more func(fact) fact) []fact {
	untouched, reduced := unearnedAtEdges()
	untouched.derive = func(f fact) fact { return more(deferralGrowth(f, `x.edge`)) }
	return db.Column([]fact{untouched, reduced}, untouched.derive)
}

// deferralFacts are the deferred revenue at the end of each part of the period, less that at its start.
func deferralFacts() []fact {
	imported := importedCharges().join(` JOIN ` + dayEdges + ` ON x.at < e.instant AND x.covers_until > e.instant`).
		with(untaxed("")).with(columns{
		"source": "", monthend.Deferred: shareAfter(netAmount(), dayOf(`x.at`), dayOf(`x.covers_until`), `e.day`),
	})
	imported.where = `x.at < @end AND x.covers_until > @start`
	imported = deferralGrowth(imported, `e.day`)
	imported.columns[deferredImported] = imported.columns[monthend.Deferred]
	return append(ownDeferralFacts(func(f fact) fact { return f }), imported)
}

// addDeferrals adds the parameters of unearnedFees and deferralFacts, if the plan has those.
func (s *Service) addDeferrals(ctx context.Context, tx store.Tx, p *plan, known parameters) error {
	days := []time.Time{p.period.last()}
	if p.reads(deferrals) {
		days = s.addTurns(p, known)
	} else if p.name != deferredName {
		return nil
	}
	edges := db.Column(days, func(day time.Time) deferral.Edge {
		return deferral.Edge{Day: day, End: s.midnight(day.AddDate(0, 0, 1))}
	})
	known["edge_days"] = parameter{"DATE[]", days}
	known["edge_ends"] = parameter{"TIMESTAMPTZ[]", db.Column(edges, func(e deferral.Edge) time.Time { return e.End })}
	reduced, err := deferral.Read(ctx, tx, s.env, edges, p.scope)
	if err != nil {
		return err
	}
	known["reduced_services"] = texts(reduced.Services)
	known["reduced_days"] = parameter{"DATE[]", reduced.Days}
	known["reduced_fees"] = parameter{"JSONB", jsonOf(reduced.Fees)}
	return s.useCountedFees(ctx, tx, p, known, days)
}

// addTurns lists the day before each part of the period, and its last day. Nothing is earned after the present month.
func (s *Service) addTurns(p *plan, known parameters) []time.Time {
	days, months, signs := []time.Time{}, []string{}, []int64{}
	latest := monthOf(s.today()).AddDate(0, 1, -1)
	for _, part := range s.parts(p) {
		days = append(days, earlier(part.first.AddDate(0, 0, -1), latest), earlier(part.last(), latest))
		months = append(months, part.month(), part.month())
		signs = append(signs, -1, 1)
	}
	known["turn_days"], known["turn_signs"] = parameter{"DATE[]", days}, parameter{"INT8[]", signs}
	known["turn_months"] = texts(months)
	return slices.CompactFunc(slices.Clone(days), time.Time.Equal)
}
