package branches

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/projection"
	"meridian/central/office/takeover/branches/internal/bills"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	billsShown     = 3
	maxMonthsAhead = 37
)

// bill is an invoice's total with tax.
type bill struct {
	at    time.Time
	total money.Amount
}

// billForecast works out the invoices of accounts that are not stored yet.
type billForecast struct {
	catalog   timeline.Catalog
	invoices  *runs.Forecaster
	scheduled bool // billing runs start by themselves
}

func (l *loader) readForecast(ctx context.Context, tx store.Tx) (err error) {
	if l.billing == nil {
		return nil
	}
	var plans []*tariff.Offering
	for _, o := range l.offeringOf {
		if o != nil {
			plans = append(plans, o)
		}
	}
	l.forecast = &billForecast{}
	if l.forecast.scheduled, err = runs.Scheduled(ctx, tx); err != nil {
		return err
	}
	if l.forecast.invoices, err = l.billing.Forecaster(ctx, tx, plans...); err != nil {
		return err
	}
	return l.forecast.catalog.Read(ctx, tx, db.Column(plans, func(o *tariff.Offering) string { return o.ID })...)
}

// arrival returns the steps as the timeline will find them.
func (s *steps) arrival(now int64) timeline.Arrival {
	a := timeline.Arrival{Discounts: s.Discounts}
	a.Orders = slices.DeleteFunc([]timeline.Order{
		{Action: feed.ActionUnbar, At: s.UnbarAt},
		{Action: feed.ActionBar, At: s.BarAt},
		{Action: feed.ActionTerminate, At: s.EndAt - 1}, // before a fee that is due at the same time
	}, func(o timeline.Order) bool { return o.At <= 0 })
	if s.Change.Offering != "" {
		a.Orders = append(a.Orders, timeline.Order{Action: feed.ActionChange, At: s.Change.At, Offering: s.Change.Offering})
	}
	if s.Pause || s.Suspend {
		a.Pauses = []contract.Pause{{From: now, Until: max(s.PauseUntil, s.SuspendUntil)}}
	}
	return a
}

// arrivals returns an account's services as a wave stores them, and how many months their next bills take.
func (l *loader) arrivals(u *unit, now time.Time) (list []timeline.Arrival, months int) {
	const month = 28 * 24 * 3600
	for i, sub := range u.target.Subscriptions {
		old := &u.subscriptions[i]
		a := old.Steps.arrival(now.Unix())
		a.Subscription = accounts.Subscription{
			ID: sub.ID, Offering: sub.Offering, Barred: sub.Barred, Since: max(old.Since.Unix(), 0),
			CreatedAt: now.UnixMicro(), CutOver: now.Unix(), PaidUntil: sub.PaidUntil, FirstDay: sub.FirstDay,
		}
		resumes := max(sub.PaidUntil, old.StartsAt.Unix(), old.PausedUntil.Unix(), now.Unix())
		periods := billsShown * max(contract.LongestMonths(l.offeringOf[old.Key]), 1)
		list, months = append(list, a), max(months, int((resumes-now.Unix())/month+periods)+1)
	}
	return list, min(months, maxMonthsAhead)
}

// nextBills returns an account's first invoices, if it pays on time and has no usage.
func (l *loader) nextBills(ctx context.Context, u *unit) (next []bill, _ error) {
	now := l.Now()
	composer, err := l.forecast.invoices.Keeping(u.profile)
	if err != nil {
		return nil, err
	}
	services, months := l.arrivals(u, now)
	missed, err := l.missedInvoice(u)
	if err != nil {
		return nil, err
	}
	ends := composer.Ends(now, months)
	if !missed.IsZero() {
		ends = slices.Insert(ends, 0, missed)
	}
	steps, err := l.forecast.catalog.Arriving(services, now.Unix(), ends[len(ends)-1].Unix())
	if err != nil {
		return nil, err
	}
	var rows []projection.Unbilled
	for i := range steps {
		for _, step := range steps[i] {
			at := time.Unix(step.At, 0).In(l.pack.Location())
			row := invoices.ForecastCharge(step.Plan, projection.OneTime, step.Component, step.Net(), at)
			row.Subscription = services[i].ID
			rows = append(rows, invoices.SplitCharge(step.Plan, row)...)
		}
	}
	issued, err := composer.Invoices(ctx, l.branch.Region, ends, rows)
	for i, v := range issued {
		if v != nil && len(next) < billsShown {
			next = append(next, bill{ends[i], v.Total})
		}
	}
	return next, err
}

// compareBills lists the next bills of the accounts that can move, and counts them by cause.
func (l *loader) compareBills(ctx context.Context, r *Run, units []unit) (lines []line, _ error) {
	if l.forecast == nil || l.pack.Branch.NoMoney {
		return nil, nil
	}
	show := func(b bill) bills.ComparedBill {
		return bills.ComparedBill{Day: b.at.Format(time.DateOnly), Total: b.total.String()}
	}
	for i := range units {
		u := &units[i]
		if u.blocked() || len(u.subscriptions) == 0 {
			continue
		}
		next, err := l.nextBills(ctx, u)
		if refused := fault.List(err); len(refused) > 0 { // such as a tax code without a rate
			u.note(Warning, u.Origin, refused[0].Message, refused[0].Remedy)
		} else if err != nil {
			return nil, err
		}
		last := l.lastBill(u)
		row := bills.ComparedBills{Source: u.ID, Number: u.Number, Next: db.Column(next, show), Cause: l.causeOf(u, last, next)}
		if !last.at.IsZero() {
			row.Last = new(show(last))
		}
		if r.Result.Bills == nil {
			r.Result.Bills = map[string]int64{}
		}
		r.Result.Bills[row.Cause]++
		if bills.Noticed(row.Cause) {
			r.Result.OtherBills++
		}
		lines = append(lines, line{list: billList, class: row.Cause, value: row})
	}
	return lines, nil
}

type billsRequest struct {
	Ref
	api.Page
	Cause string `doc:"Such as unexplained. The dry run's result counts the accounts by cause." json:"-" query:"cause"`
}

func (s *service) listBills(ctx context.Context, c *call, in billsRequest) (out api.List[bills.ComparedBills], _ error) {
	if in.Cause != "" && !slices.Contains(bills.Causes(), in.Cause) {
		return out, fault.Bad("cause", in.Cause, "the cause is unknown", "take it from the dry run's result")
	}
	return readLines[bills.ComparedBills](ctx, s, c.tx, c.branch.latest(KindDryRun).list(billList), in.Cause, "", in.Page)
}
