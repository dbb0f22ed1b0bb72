package services

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/sales/changes"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// maxOrders is how many plan changes, purchases and pauses a service can order in 24 hours.
const maxOrders = 50

// changeGap is the least time between a customer's own plan changes. A paid period may run on under the new plan,
// so changing up and back within it would give the better plan at the lower fee.
const changeGap = 31 * 24 * time.Hour

// Obstacles to an order.
const (
	terminated = "terminated"
	barred     = "barred"
	suspended  = "suspended"
	moving     = "moving"
	changing   = "changing"
	paused     = "paused"
)

// line is what the centre knows of a subscription.
type line struct {
	accounts.Subscription
	plan    *tariff.Offering // the version that it holds
	net     []string         // offerings whose prices are without tax
	pauses  pauses.List
	due     []orders.Order // open, and neither for later nor expired
	ordered int64          // in the last 24 hours
	offline bool

	discounts []contract.Discount // personal ones

	term       changes.Term // zero without one
	nextChange time.Time    // zero if the customer may change the plan now
	inTerm     bool         // nextChange is the end of a contract's minimum term
}

func readLine[T any](ctx context.Context, s *service, id string, use func(context.Context, store.Tx, *line) (T, error)) (T, error) {
	return store.Read(ctx, s.DB, "services.read", func(ctx context.Context, tx store.Tx) (out T, err error) {
		l, err := s.line(ctx, tx, id)
		if err != nil {
			return out, err
		}
		return use(ctx, tx, l)
	})
}

func (s *service) line(ctx context.Context, tx store.Tx, id string) (_ *line, err error) {
	l, now := &line{}, s.Now()
	if l.Subscription, err = s.Core.Accounts.Subscription(ctx, tx, "subscription", id); err != nil {
		return nil, err
	}
	row, err := db.Row[struct {
		ChangedHere, Ordered int64
		Online               bool
		Customer             string
	}](ctx, tx, "read a service", `SELECT
		(SELECT coalesce(max(done_at), 0) FROM published.orders WHERE subscription = $1 AND action = 'change_offering' AND status = 'executed'
			AND body::JSONB ->> 'reason' = $5::TEXT) AS changed_here,
		(SELECT count(*) FROM published.orders WHERE subscription = $1 AND action IN ('change_offering', 'buy', 'renew', 'pause')
			AND placed_at > $2) AS ordered,
		(SELECT a.customer FROM published.accounts AS a WHERE a.id = $6) AS customer,
		EXISTS (SELECT 1 FROM published.region_contacts WHERE region = $3 AND heard_at > $4) AS online`,
		id, now.Add(-24*time.Hour).UnixMicro(), l.Home, s.Wall().Add(-offlineAfter), orderReason, l.Account)
	if err != nil {
		return nil, err
	}
	l.ordered, l.offline = row.Ordered, !row.Online
	if next := time.UnixMicro(row.ChangedHere).Add(changeGap); next.After(now) {
		l.nextChange = next.UTC()
	}
	terms, err := changes.Terms(ctx, tx, row.Customer, id, now)
	if err != nil {
		return nil, err
	}
	if l.term = cmp.Or(terms...); l.term.EndsAt.After(l.nextChange) {
		l.nextChange, l.inTerm = l.term.EndsAt.UTC(), true
	}
	if l.nextChange.After(now) { // a customer whose plan is retired may choose its successor
		if imposed, err := s.flows.Imposed(ctx, tx, id); err != nil {
			return nil, err
		} else if imposed {
			l.nextChange, l.inTerm = time.Time{}, false
		}
	}
	if err := s.readTerms(ctx, tx, l); err != nil {
		return nil, err
	}
	if l.net, err = runs.NetOfferings(ctx, tx); err != nil {
		return nil, err
	}
	if l.pauses, err = s.pauses.Of(ctx, tx, id); err != nil {
		return nil, err
	}
	open, err := s.DB.Orders(tx).OpenOf(ctx, []string{id})
	l.due = slices.DeleteFunc(open, func(o orders.Order) bool {
		return o.NotBefore > now.Unix() || o.Expires != 0 && o.Expires <= now.Unix()
	})
	return l, err
}

// readTerms gives a line the version of its plan that it has now, and its discounts. A terminated one gets the version on sale.
func (s *service) readTerms(ctx context.Context, tx store.Tx, l *line) (err error) {
	if l.Terminated {
		l.plan, err = timeline.OnSale(ctx, tx, l.Offering, s.Now())
		return err
	}
	found, err := timeline.Schedules(ctx, tx, s.Env, []accounts.Subscription{l.Subscription})
	if err == nil {
		l.plan, l.discounts = found[0].Held(), found[0].Discounts
	}
	return err
}

// latest returns the newest version of offerings, by id. Like readTerms, it names them in the reader's language.
func (s *service) latest(ctx context.Context, tx store.Tx, ids []string) (map[string]tariff.Offering, error) {
	versions, err := s.DB.Catalog(tx).Latest(ctx, slices.Compact(slices.Sorted(slices.Values(ids))))
	out := make(map[string]tariff.Offering, len(versions))
	for i := range versions {
		out[versions[i].Offering.ID] = *naming.Show(ctx, &versions[i].Offering)
	}
	return out, err
}

func (l *line) awaits(a feed.Action) bool {
	return slices.ContainsFunc(l.due, func(o orders.Order) bool { return o.Action == a })
}

// obstacle counts the orders that are on their way too, because the customer's would be executed after them.
func (l *line) obstacle() string {
	has := func(match func(pauses.Pause) bool) bool { return slices.ContainsFunc(l.pauses.Items, match) }
	switch {
	case l.Terminated || l.awaits(feed.ActionTerminate):
		return terminated
	case l.Barred || l.awaits(feed.ActionBar):
		return barred
	case has(func(p pauses.Pause) bool { return p.Cause == feed.PauseDebt && p.Live() && p.From <= l.pauses.Today }):
		return suspended
	case l.MovingTo != "" || l.awaits(feed.ActionMove):
		return moving
	case l.awaits(feed.ActionChange):
		return changing
	case has(func(p pauses.Pause) bool { return p.State == orders.PauseActive }):
		return paused
	}
	return ""
}

// mayOrder returns why the customer cannot order now. It ignores the obstacles in despite.
func (l *line) mayOrder(despite ...string) error {
	if o := l.obstacle(); o != "" && !slices.Contains(despite, o) {
		return refusal(o)
	}
	if l.ordered >= maxOrders {
		return fault.New(fault.Throttled, "", "", web.Mark("this service has had too many orders today"), web.Mark("try again tomorrow"))
	}
	return nil
}

func refusal(obstacle string) error {
	words := map[string][2]string{
		terminated: {web.Mark("this service has ended"), web.Mark("contact support")},
		barred:     {web.Mark("we have blocked this service"), web.Mark("contact support")},
		suspended:  {web.Mark("this service is suspended for debt"), web.Mark("pay the debt first")},
		moving:     {web.Mark("this service is being moved"), web.Mark("wait until that is done")},
		changing:   {web.Mark("a plan change is under way"), web.Mark("wait until that is done")},
		paused:     {web.Mark("this service is paused"), web.Mark("resume it to change the plan or buy extras")},
	}[obstacle]
	return fault.New(fault.Conflict, "", "", words[0], words[1])
}
