package reports

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/platform/projection/rollup"
)

// Fees with the same day, end and net amount are deferred alike. A daily roll-up counts them, which gives the deferred
// revenue at the end of any day. A report takes out the accounts with a refund or a credit note, and reads their source.

const (
	feeShape = `region, branch, currency, offering, ends, net`
	isFee    = `x.kind = 'fee' AND x.amount > 0 AND x.period_end IS NOT NULL`
)

// runningFeesSum cuts a fee's end to just after the last midnight in any of @zones. Its date is the same in each.
func runningFeesSum() dailySum {
	const midnight = `(SELECT max((x.period_end AT TIME ZONE z.name)::DATE::TIMESTAMP AT TIME ZONE z.name)
		FROM unnest(@zones) AS z (name))`
	fees := taxedCharges(`daily_charges`, columns{
		"day": `x.day`, "ends": unixOf(`least(x.period_end, ` + midnight + ` + INTERVAL '1 second')`),
		"net": netAmount(), "fees": `1`,
	})
	fees.where = inDays + ` AND ` + isFee
	d := dailySum{source: fees, Daily: rollup.Daily{
		Name: rollup.RunningFees, From: "daily_charges", Day: "day",
		Labels: namesIn(feeShape), Sums: []string{"fees"},
	}}
	d.Source = d.selectDay
	return d
}

// findCountedFees lets the plan use the roll-up, if that is usable.
func (p *plan) findCountedFees(ctx context.Context, tx store.Tx, v rollup.View, settings string, known parameters) error {
	if p.closing || !slices.ContainsFunc(p.facts, isRunning) {
		return nil
	}
	d := runningFeesSum()
	changed, usable, err := d.Changed(ctx, tx, v, settings, time.Time{}, p.period.last())
	known["changed_fee_days"], p.countsFees = parameter{"DATE[]", changed}, usable
	return err
}

func isRunning(f fact) bool { return f.running }

// countedFees is the fact of unearnedFees at the edges, without the accounts in @refunded.
func countedFees() fact {
	d := runningFeesSum()
	const days = `x.day BETWEEN @first_edge - @longest_fee AND @last_edge`
	source := func(condition, sign string) string {
		f := d.source.with(columns{"fees": sign})
		f.where = days + ` AND ` + isFee + ` AND ` + condition
		return (&plan{keys: append([]string{"day"}, d.Labels...)}).selectFact(f, d.Sums)
	}
	rows := `SELECT day::TEXT AS day, ` + feeShape + `, fees FROM ` + d.Rows() + ` AS x
			WHERE ` + days + ` AND x.day <> ALL(@changed_fee_days)
		UNION ALL ` + source(`x.day = ANY(@changed_fee_days)`, `1`) + `
		UNION ALL ` + source(`x.account = ANY(@refunded)`, `-1`)
	unearned := `x.fees * ` + shareAfter(`x.net`, `x.day`, feeUntil, `x.edge`)
	return fact{where: `TRUE`, from: `(SELECT f.day::DATE AS day, region, branch, currency, offering, net,
				to_timestamp(ends::FLOAT8) AS period_end, e.day AS edge, sum(fees) AS fees
			FROM (` + rows + `) AS f JOIN ` + dayEdges + ` ON to_timestamp(f.ends::FLOAT8) > e.instant
				AND f.day::DATE <= e.day AND f.day::DATE > e.day - @longest_fee
			GROUP BY 1, 2, 3, 4, 5, 6, 7, 8 HAVING sum(fees) > 0) AS x`,
		columns: columns{"region": `x.region`, "branch": `x.branch`, "currency": `x.currency`, "offering": `x.offering`,
			monthend.Deferred: unearned, deferredFees: unearned}}
}

// refundedAccounts selects those that may have a running fee which is not deferred as it was charged.
const refundedAccounts = `SELECT r.account FROM ` + charged.Fees + ` AS r
		WHERE r.kind = 'fee_refund' AND r.day BETWEEN @first_edge - @longest_fee AND @last_edge
			AND EXISTS (SELECT 1 FROM ` + charged.Fees + ` AS f WHERE f.account = r.account
				AND f.subscription = r.subscription AND f.kind = 'fee' AND f.day <= r.day AND f.period_end > @first_end)
	UNION SELECT account FROM published.fee_lines
		WHERE period_to > @first_edge AND invoice IN (SELECT id FROM published.invoices WHERE kind = 'credit_note')
	UNION SELECT account FROM published.subscriptions WHERE id = ANY(@reduced_services)`

// useCountedFees replaces the fact of the running fees. It needs the parameters of addDeferrals for these edges.
func (s *Service) useCountedFees(ctx context.Context, tx store.Tx, p *plan, known parameters, edges []time.Time) error {
	if !p.countsFees || len(edges) == 0 {
		return nil
	}
	first := edges[0]
	known["first_edge"] = parameter{"DATE", first}
	known["first_end"] = parameter{"TIMESTAMPTZ", s.midnight(first.AddDate(0, 0, 1))}
	known["last_edge"] = parameter{"DATE", edges[len(edges)-1]}
	sql, args := known.bind(refundedAccounts)
	refunded, err := db.Values[string](ctx, tx, "list accounts with reduced fees", sql, args...)
	if err != nil {
		return err
	}
	known["refunded"] = texts(refunded)
	facts := []fact{countedFees()}
	if len(refunded) > 0 {
		source, _ := unearnedAtEdges()
		source.from = strings.ReplaceAll(source.from, allAccounts, `account = ANY(@refunded)`)
		facts = append(facts, source)
	}
	at := slices.IndexFunc(p.facts, isRunning)
	if derive := p.facts[at].derive; derive != nil {
		facts = db.Column(facts, derive)
	}
	p.facts = slices.Concat(p.facts[:at], facts, p.facts[at+1:])
	return nil
}
