package view

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	nextBills   = 3
	shortPeriod = 8 * 24 * time.Hour
)

type timelineRequest struct {
	Subscription string `json:"-" path:"id"`
	Periods      int    `default:"12" doc:"How many of the newest periods to return." json:"-" maximum:"1000" minimum:"1" query:"periods"`
}

// Register adds the route.
func Register(env *feature.Env) {
	op := api.Op{Path: "/v1/subscriptions/{id}/timeline", ID: "get-timeline", Tag: "Customer care",
		Summary:    "Get a service's charged periods, its scheduled changes and its next bills",
		Permission: access.CustomersRead, Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}}
	readtx.Get(env, op, func(ctx context.Context, tx store.Tx, _ *api.Call, in timelineRequest) (ServiceTimeline, error) {
		return read(timeline.KeepFees(ctx), tx, env, in)
	})
}

func read(ctx context.Context, tx store.Tx, env *feature.Env, in timelineRequest) (t ServiceTimeline, _ error) {
	sub, err := env.Core.Accounts.Subscription(ctx, tx, "id", in.Subscription)
	if err != nil {
		return t, err
	}
	account, err := env.Core.Accounts.Account(ctx, tx, "account", sub.Account)
	if err != nil {
		return t, err
	}
	t = ServiceTimeline{Subscription: sub.ID, Currency: string(account.Currency), Periods: []TimelinePeriod{}, Bills: []TimelineBill{}}
	subscriptions, corrections, err := timeline.Corrections(ctx, tx, &sub)
	if err != nil {
		return t, err
	}
	for _, c := range corrections {
		t.Corrections = append(t.Corrections, TimelineCorrection{c.Mistake, c.CreatedAt.UTC(), c.CreatedBy})
	}
	who, err := readOrigins(ctx, tx, env, account.Customer, subscriptions)
	if err != nil {
		return t, err
	}
	if err := t.readPast(ctx, tx, env, in.Periods, who); err != nil {
		return t, err
	}
	if err := t.readChanges(ctx, tx, env, sub.Offering, who); err != nil {
		return t, err
	}
	if t.NextBill, err = change.NextBillOf(ctx, tx, env.Door, sub.Account); err != nil || sub.Terminated {
		return t, err
	}
	line, err := timeline.LoadOne(ctx, tx, env, &sub)
	if err != nil {
		return t, err
	}
	err = t.addFuture(ctx, line, who)
	return t, err
}

func (t *ServiceTimeline) readPast(ctx context.Context, tx store.Tx, env *feature.Env, most int, who *origins) error {
	shown := func(periods []*timeline.Period) int {
		if len(join(periods)) < len(periods) { // their invoice lines decide which of them are joined
			return len(periods)
		}
		return most
	}
	var groups [][]*timeline.Period
	for _, id := range who.subscriptions {
		past, err := timeline.Recent(ctx, tx, env, id, shown)
		if err != nil {
			return err
		}
		groups = append(groups, join(past)...)
	}
	t.Earlier = max(len(groups)-most, 0)
	for _, group := range groups[t.Earlier:] {
		t.Periods = append(t.Periods, periodOf(ctx, group))
	}
	pauses := who.pauses
	for i := range pauses {
		p := TimelinePause{From: time.UnixMicro(pauses[i].StartedAt).UTC(), Until: time.UnixMicro(pauses[i].EndedAt).UTC()}
		ran := pauses[i].StartedAt != 0 && p.Until.After(p.From)
		if ran && (t.Earlier == 0 || p.Until.After(t.Periods[0].From)) {
			p.TimelineOrigin = who.ofPause(&pauses[i])
			t.Pauses = append(t.Pauses, p)
		}
	}
	return nil
}

// join groups the short periods of a fee that follow each other within one month and one invoice line.
func join(periods []*timeline.Period) (groups [][]*timeline.Period) {
	newest := map[string]int{} // the group of each fee
	for _, p := range periods {
		i, found := newest[p.Component]
		if !found || !follows(p, groups[i][len(groups[i])-1]) {
			i, groups = len(groups), append(groups, nil)
		}
		newest[p.Component], groups[i] = i, append(groups[i], p)
	}
	return groups
}

func follows(p, last *timeline.Period) bool {
	sameFee := p.Origin == last.Origin && p.Plan.ID == last.Plan.ID && p.Plan.Version == last.Plan.Version
	next := p.From.Equal(last.Stop) && p.Date(p.From).Month() == p.Date(last.From).Month()
	return sameFee && next && p.Until.Sub(p.From) < shortPeriod && slices.Equal(linesOf(p), linesOf(last))
}

func linesOf(p *timeline.Period) (out []TimelineDocument) {
	for i := range p.Lines {
		if l := &p.Lines[i]; l.Invoice != "" {
			out = append(out, TimelineDocument{Invoice: l.Invoice, Number: l.Number, Line: l.N, Customer: l.Customer})
		}
	}
	return out
}

func periodOf(ctx context.Context, group []*timeline.Period) TimelinePeriod {
	payers := map[timeline.Origin]string{timeline.Charged: "account", timeline.Inherited: "previous_holder",
		timeline.Imported: "previous_system"}
	first := group[0]
	out := TimelinePeriod{TimelineFee: feeOf(ctx, first.Plan.Offering, first.Component), PaidBy: payers[first.Origin]}
	out.From, out.Until, out.Lines = first.From, group[len(group)-1].Until, linesOf(first)
	var paid, value, discount money.Amount
	for _, p := range group {
		paid, value, discount = paid+p.Paid, value+p.Value, discount+p.Discount
	}
	out.Amount, out.Discount, out.Returned = paid.String(), unlessZero(discount), returnsOf(group)
	if first.Origin == timeline.Charged {
		out.Counted = unlessZero(value - paid)
	}
	return out
}

// returnsOf lists the reductions of some periods. The parts of one credit note are added up.
func returnsOf(group []*timeline.Period) (out []TimelineReturn) {
	var last timeline.Reduction
	for _, p := range group {
		for _, r := range p.Reductions {
			if r.Kind == timeline.Credited && r.Kind == last.Kind && r.Note == last.Note {
				r.From, r.Amount, out = last.From, r.Amount+last.Amount, out[:len(out)-1]
			}
			x := TimelineReturn{Kind: string(r.Kind), From: r.From, Until: r.Until, Amount: r.Amount.String()}
			if r.Lost != nil {
				x.Kind = "outage"
			}
			if r.Note != "" {
				x.Notes = []TimelineDocument{{Invoice: r.Note, Number: r.Number, Customer: r.Customer}}
			}
			out, last = append(out, x), r
		}
	}
	return out
}

func feeOf(ctx context.Context, o *tariff.Offering, component string) TimelineFee {
	fee := TimelineFee{Kind: "fee", Offering: o.ID, Version: o.Version, Plan: naming.Of(ctx, o.Name, o.Names)}
	if len(o.Recurring) != 1 || o.Recurring[0].Name != component {
		fee.Component = naming.Part(ctx, o, component)
	}
	return fee
}

func (t *ServiceTimeline) addFuture(ctx context.Context, line *timeline.Line, who *origins) error {
	ordered, pauses := line.Ahead()
	for _, p := range pauses {
		t.Pauses = append(t.Pauses, TimelinePause{From: unix(p.From), Until: unix(p.Until), TimelineOrigin: who.ofLivePause(p)})
	}
	plan := line.Held()
	for _, o := range ordered {
		plan = cmp.Or(tariff.OnSale(line.Catalog.Versions(o.Offering), o.At), plan)
		x := TimelineOrder{Action: string(o.Action), At: unix(o.At), Plan: plan.Name, TimelineOrigin: who.ofWaiting(o.ID)}
		if o.Sales {
			x.SalesOrder = o.ID
		}
		t.Orders = append(t.Orders, x)
	}
	bills, err := line.Walk(line.Horizon(nextBills))
	for _, b := range bills {
		bill := TimelineBill{At: unix(b.At), Total: b.Total.String()}
		for i := range b.Steps {
			// A waived set-up charge, and value that is carried over, move no money.
			if step := &b.Steps[i]; step.Kind == contract.Fee || step.Net() != 0 {
				bill.Lines = append(bill.Lines, stepOf(ctx, line.Catalog, step))
			}
		}
		if len(bill.Lines) > 0 && len(t.Bills) < nextBills {
			t.Bills = append(t.Bills, bill)
		}
	}
	return err
}

func stepOf(ctx context.Context, plans *timeline.Catalog, step *contract.Step) TimelineFee {
	kinds := map[contract.Kind]string{contract.Fee: "fee", contract.OneTime: "one_time", contract.Credit: "refund"}
	fee := feeOf(ctx, cmp.Or(plans.Version(step.Offering, step.Version), step.Plan), step.Component)
	fee.Kind, fee.From, fee.Until = kinds[step.Kind], unix(step.From), unix(step.To)
	fee.Amount, fee.Discount, fee.Counted = step.Net().String(), unlessZero(step.Discount()), unlessZero(step.Counted)
	return fee
}

func unix(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}
