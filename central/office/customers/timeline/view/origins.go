package view

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// Events of the sales orders, which belong to a later area.
const (
	saleCreated   events.Kind = "sales_order.created"
	saleCancelled events.Kind = "sales_order.cancelled"
)

// selfCare is the author of what customers order themselves.
const selfCare = "self-care"

// origins knows who has ordered a service's changes, and why.
type origins struct {
	subscriptions []string // the service's own, after those that corrections have replaced

	authors map[string]string // by the id of an order or a sales order
	causes  map[string]string // of the orders and sales orders that wait
	sales   []events.Event    // the creation of each sales order that was not cancelled, oldest first
	pauses  []orders.Pause
}

func readOrigins(ctx context.Context, tx store.Tx, env *feature.Env, customer string, subscriptions []string) (*origins, error) {
	o := &origins{subscriptions: subscriptions, authors: map[string]string{}, causes: map[string]string{}}
	history, err := events.OfOrders(ctx, tx, customer)
	if err != nil {
		return nil, err
	}
	for _, e := range history {
		if !slices.Contains(subscriptions, e.Subscription) {
			continue
		}
		if strings.HasPrefix(e.Actor, "customer ") {
			e.Actor = selfCare
		}
		sale := e.Data["sales_order"]
		switch e.Kind {
		case saleCancelled:
			o.sales = slices.DeleteFunc(o.sales, func(created events.Event) bool { return created.Data["sales_order"] == sale })
		case saleCreated:
			o.sales, o.authors[sale] = append(o.sales, e), e.Actor
		default:
			o.authors[e.Data["order"]] = e.Actor
		}
	}
	sales, err := db.Rows[struct{ ID, Cause string }](ctx, tx, "read the causes of sales orders", `SELECT id, cause
		FROM published.sales_causes WHERE id = ANY($1::TEXT[])`, db.Column(o.sales, func(e events.Event) string { return e.Data["sales_order"] }))
	if err != nil {
		return nil, err
	}
	for _, sale := range sales {
		o.causes[sale.ID] = sale.Cause
	}
	open, err := env.DB.Orders(tx).OpenOf(ctx, subscriptions)
	if err != nil {
		return nil, err
	}
	for i := range open {
		o.causes[open[i].ID], o.authors[open[i].ID] = string(open[i].Cause), o.authorOf(&open[i])
	}
	o.pauses, err = orders.Pauses(ctx, env.DB.Orders(tx), subscriptions)
	return o, err
}

// authorOf returns who has placed an order. If a job placed it on its date, that is who had entered its sales order.
func (o *origins) authorOf(order *orders.Order) string {
	process := map[feed.Action]string{feed.ActionChange: "plan_change", feed.ActionTerminate: "termination"}[order.Action]
	for _, e := range slices.Backward(o.sales) {
		samePlan := order.Offering == "" || e.Data["offering"] == order.Offering
		sameCause := o.causes[e.Data["sales_order"]] == string(order.Cause)
		if e.Data["process"] == process && samePlan && sameCause && e.At.UnixMicro() <= order.PlacedAt {
			return cmp.Or(o.authors[order.ID], e.Actor)
		}
	}
	return o.authors[order.ID]
}

func (o *origins) ofWaiting(id string) TimelineOrigin {
	return TimelineOrigin{Cause: o.causes[id], Author: o.authors[id]}
}

func (o *origins) ofPause(p *orders.Pause) TimelineOrigin {
	cause := cmp.Or(p.OrderCause, orders.ByCustomer)
	if p.Cause == feed.PauseDebt {
		cause = orders.ByCollections
	}
	return TimelineOrigin{Cause: string(cause), Author: o.authors[p.ID]}
}

// ofLivePause finds a running or scheduled pause by its end.
func (o *origins) ofLivePause(p contract.Pause) TimelineOrigin {
	for i := range o.pauses {
		if o.pauses[i].Live() && o.pauses[i].Until == p.Until {
			return o.ofPause(&o.pauses[i])
		}
	}
	return TimelineOrigin{}
}

// readChanges adds the orders that were carried out in the time of the listed periods. held is the service's plan.
func (t *ServiceTimeline) readChanges(ctx context.Context, tx store.Tx, env *feature.Env, held string, who *origins) error {
	changes, err := env.DB.Orders(tx).ChangesOf(ctx, who.subscriptions)
	if err != nil {
		return err
	}
	bars, err := env.DB.Orders(tx).BarsOf(ctx, who.subscriptions)
	if err != nil {
		return err
	}
	plans, err := env.DB.Catalog(tx).Latest(ctx, append(db.Column(changes, func(o orders.Order) string { return o.Offering }), held))
	names := map[string]string{}
	for i := range plans {
		plan := &plans[i].Offering
		names[plan.ID] = naming.Of(ctx, plan.Name, plan.Names)
	}
	for _, o := range slices.Concat(changes, bars) {
		at := time.UnixMicro(o.DoneAt).UTC().Truncate(time.Second)
		if o.NotBefore > o.PlacedAt/1_000_000 { // it counts from its date, whenever the region has heard of it
			at = unix(o.NotBefore)
		}
		replaced := o.Cause == orders.ByCorrection && o.Subscription != t.Subscription
		if o.Cause != orders.Repeated && !replaced && (t.Earlier == 0 || !at.Before(t.Periods[0].From)) {
			t.Changes = append(t.Changes, TimelineOrder{Action: string(o.Action), At: at, Plan: names[cmp.Or(o.Offering, held)],
				TimelineOrigin: TimelineOrigin{Cause: string(o.Cause), Author: who.authorOf(&o)}})
		}
	}
	slices.SortStableFunc(t.Changes, func(a, b TimelineOrder) int { return a.At.Compare(b.At) })
	return err
}

// text names the cause and the author.
func (o TimelineOrigin) text(ctx context.Context) string {
	cause := map[orders.Cause]string{
		orders.ByCustomer: web.Mark("At the customer's request"), orders.ByOperator: web.Mark("The provider's decision"),
		orders.ByCollections: web.Mark("For debt"), orders.ByTakeover: web.Mark("From the previous billing system"),
		orders.ByRestore: web.Mark("Recovered after a restore"),
	}[orders.Cause(o.Cause)]
	switch o.Author {
	case "":
		return web.T(ctx, cause)
	case selfCare:
		return web.Join(ctx, web.T(ctx, cause), web.T(ctx, "From self-care"))
	}
	return web.Join(ctx, web.T(ctx, cause), web.T(ctx, "Entered by {user}", o.Author))
}
