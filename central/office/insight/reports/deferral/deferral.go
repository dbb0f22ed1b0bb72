// Package deferral computes the unearned fees of the services for which the daily charges are not enough: those with a
// refund, a credit note or value that was carried to another plan. It takes their periods from the timeline.
//
// A report loads these services in batches, and sums all others in SQL.
package deferral

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/books"
	"meridian/internal/pure/money"
)

// batch is how many services' periods are held at a time.
const batch = 200

// Fee is a charge of which a part is not earned yet. The report takes the tax out, as it does for a daily charge.
type Fee struct {
	Edge         string         `json:"edge"` // the day at whose end this holds
	Account      string         `json:"account"`
	Subscription string         `json:"subscription"`
	Offering     string         `json:"offering"`
	Component    string         `json:"component"`
	Currency     money.Currency `json:"currency"`
	Invoice      string         `json:"invoice"`
	TaxCode      string         `json:"tax_code"`
	Day          string         `json:"day"`
	From         time.Time      `json:"period_start"`
	Until        time.Time      `json:"period_end"`

	Amount   int64 `json:"amount"`   // at the ledger's prices, in micro-units
	Unearned int64 `json:"unearned"` // the part of Amount for later days
	Credited int64 `json:"credited"` // what credit notes have returned for those days, without tax
}

// Rows is a subquery that reads a JSON list of fees, with the columns of a daily charge.
func Rows(list string) string {
	return `(SELECT account, subscription, offering, component, currency, invoice, tax_code, day, period_start, period_end,
			amount, unearned, credited, 'fee'::TEXT AS kind, period_start AS first_at, period_start AS last_at,
			NULL::INT8 AS line_rate, edge
		FROM jsonb_to_recordset(` + list + `) AS f (account TEXT, subscription TEXT, offering TEXT, component TEXT,
			currency TEXT, invoice TEXT, tax_code TEXT, day DATE, period_start TIMESTAMPTZ, period_end TIMESTAMPTZ,
			amount INT8, unearned INT8, credited INT8, edge DATE))`
}

// service is one whose periods are needed.
type service struct {
	ID, Account string
	Ended       bool
	AsOf        *time.Time   // of a backdated end
	Running     money.Amount // the daily charges of its fees that cover later days

	edge Edge
}

// selectServices lists them for the end of day $1, which is the instant $2, or $3 in Unix microseconds.
// scope is a condition on a column account.
func selectServices(scope string) string {
	const running = charged.Fees + ` AS f WHERE f.kind = 'fee' AND f.day <= $1::DATE AND f.period_end > $2::TIMESTAMPTZ`
	return `WITH touched AS (SELECT c.subscription FROM ` + charged.Fees + ` AS c
			WHERE c.kind = 'fee_refund' AND c.day <= $1::DATE AND ` + scope + ` AND EXISTS (SELECT 1 FROM ` + running + `
				AND f.account = c.account AND f.subscription = c.subscription AND f.day <= c.day)
		UNION SELECT subscription FROM published.fee_lines
			WHERE corrects <> '' AND corrects_line > 0 AND issue_date <= $1::DATE AND period_to > $1::DATE AND ` + scope + `
		UNION SELECT o.subscription FROM published.orders AS o WHERE o.action = 'change_offering' AND o.status = 'executed'
			AND o.subscription IN (SELECT subscription FROM ` + corerows.BegunFees + ` AS b) AND ` + scope + `)
	SELECT s.id, s.account, e.subscription IS NOT NULL AS ended, past.as_of, coalesce(r.amount, 0) AS running
	FROM touched AS t JOIN published.subscriptions AS s ON s.id = t.subscription
	CROSS JOIN LATERAL (SELECT sum(f.amount)::INT8 AS amount FROM ` + running + `
		AND f.account = s.account AND f.subscription = s.id) AS r
	LEFT JOIN (SELECT DISTINCT subscription FROM published.orders
		WHERE action = 'terminate' AND status = 'executed' AND done_at < $3 AND ` + scope + `) AS e ON e.subscription = s.id
	LEFT JOIN published.backdated_ends AS past ON past.subscription = e.subscription
	WHERE r.amount IS NOT NULL OR e.subscription IS NULL AND (s.closed_at = 0 OR s.closed_at >= $3)`
}

// Edge is the end of a day. End is the following midnight.
type Edge struct{ Day, End time.Time }

// services lists none in a month that 0.4.0 has closed, so that the report still agrees with the books.
func (e Edge) services(ctx context.Context, tx store.Tx, accounts []string) ([]service, error) {
	frozen, err := books.ClosedBeforePeriods(ctx, tx, e.Day)
	if err != nil {
		return nil, err
	}
	if frozen {
		return nil, nil
	}
	scope, args := `TRUE`, []any{e.Day, e.End, e.End.UnixMicro()}
	if accounts != nil {
		scope, args = `account = ANY($4::TEXT[])`, append(args, accounts)
	}
	return db.Rows[service](ctx, tx, "list services with reduced fees", selectServices(scope), args...)
}

// Reduced has the pairs of a service and a day that this package answers for, and their fees.
type Reduced struct {
	Services []string
	Days     []time.Time
	Fees     []Fee
}

// Read loads each service once for all edges. With nil, it reads all accounts.
func Read(ctx context.Context, tx store.Tx, env *feature.Env, edges []Edge, accounts []string) (Reduced, error) {
	out := Reduced{Days: []time.Time{}, Fees: []Fee{}}
	wanted := map[string][]service{}
	for _, e := range edges {
		services, err := e.services(ctx, tx, accounts)
		if err != nil {
			return out, err
		}
		for _, s := range services {
			s.edge = e
			wanted[s.ID] = append(wanted[s.ID], s)
		}
	}
	const wait = `SET LOCAL idle_in_transaction_session_timeout = '2h'`
	if _, err := db.Exec(ctx, tx, "let the report wait for the periods", wait); err != nil {
		return out, err
	}
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(wanted)), batch) {
		periods, err := periodsOf(ctx, env, ids)
		if err != nil {
			return out, err
		}
		for _, id := range ids {
			for _, s := range wanted[id] {
				out.add(s, periods[id])
			}
		}
	}
	return out, nil
}

func (r *Reduced) add(s service, periods []*timeline.Period) {
	day := s.edge.Day
	booked := slices.DeleteFunc(slices.Clone(periods), func(p *timeline.Period) bool { return p.Day.After(day) })
	if !s.explainedBy(booked, s.edge.End) {
		return
	}
	r.Services, r.Days = append(r.Services, s.ID), append(r.Days, day)
	booked = slices.DeleteFunc(booked, s.endedBefore)
	r.Fees = append(r.Fees, s.fees(s.unearned(booked, day))...)
}

// periodsOf uses a transaction of the main pool, because the pool for reports cannot read through the core's stores.
func periodsOf(ctx context.Context, env *feature.Env, ids []string) (periods map[string][]*timeline.Period, err error) {
	err = env.DB.View(ctx, "reports.periods", func(ctx context.Context, tx store.Tx) error {
		periods, err = timeline.Past(ctx, tx, env, ids)
		return err
	})
	return periods, err
}

// explainedBy reports whether the periods have all of the service's running fees. They lack those of a lost epoch.
func (s service) explainedBy(periods []*timeline.Period, end time.Time) bool {
	var paid money.Amount
	for _, p := range periods {
		if p.Until.After(end) {
			paid += p.Paid
		}
	}
	return paid >= s.Running
}

// endedBefore reports whether a period began after the service's backdated end. It has no days left to earn, even if a
// part of its fee was set off against other credits.
func (s service) endedBefore(p *timeline.Period) bool {
	return s.AsOf != nil && p.Continues == nil && p.From.After(*s.AsOf)
}

// fees divides unearned amounts among the invoice lines that charged them. Days that were paid elsewhere have none.
func (s service) fees(parts []part) (out []Fee) {
	for _, x := range parts {
		p := x.payer
		weights := db.Column(p.Lines, func(l timeline.PeriodLine) money.Amount { return l.Amount })
		amounts, credits := timeline.Apportion(x.amount, weights), timeline.Apportion(x.credited, weights)
		for i, l := range p.Lines {
			f := Fee{Account: s.Account, Subscription: s.ID, Offering: p.Plan.ID, Component: l.Part, Invoice: l.Invoice,
				Currency: p.Plan.Currency, Day: p.Day.Format(time.DateOnly), From: p.From, Until: p.Until,
				Amount: int64(l.Amount), Unearned: int64(amounts[i]), Credited: int64(credits[i])}
			f.Edge = s.edge.Day.Format(time.DateOnly)
			f.TaxCode, _ = p.Plan.Earning(l.Part)
			if f.Unearned > 0 {
				out = append(out, f)
			}
		}
	}
	return out
}
