package changes

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/tz"
	"meridian/central/office/sales/changes"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/zones"
)

// WaveReason begins the reason of the orders that a wave places. The branch's id follows.
const WaveReason = "as in the old system of branch "

// maxDaysBack is how far back package sales dates a termination.
const maxDaysBack = 90

// account is a moved account as Meridian has it now.
type account struct {
	origin
	now      time.Time
	today    string
	earliest string // last day of service that a termination can still have
	services []accounts.Subscription
	running  map[string]*line
	commands map[string]string // the status of each order

	usageLimit bool // its credit limit is on usage only

	values map[[2]string]Value // by service and kind
	sold   []Value             // see NewService
}

type origin struct{ ID, Branch, Source, Customer, Currency, DaysToPay, System string }

// line is a service that has not ended.
type line struct {
	*timeline.Schedule
	end           timeline.Order // its scheduled termination
	change        timeline.Order // its scheduled plan change, unless the operator has imposed it
	endBar        int64          // the last second of service, if a wave's dated bar ends it
	barOrdered    bool           // another bar or an unbar was ordered since it moved
	statusOrdered bool           // the same, or a holiday pause
}

func (a *account) value(service, kind string) Value {
	return a.values[[2]string{service, kind}].on(a.today)
}

// has reports whether Meridian has a value of the old system. Any limit on usage only stands for unlimited credit.
func (a *account) has(e *entry, v Value) bool {
	if e.Kind == Credit && v.Text == Unlimited {
		return a.usageLimit
	}
	return a.value(e.Service, e.Kind) == v
}

func (a *account) set(service, kind string, v Value) { a.values[[2]string{service, kind}] = v }

func (a *account) day(unix int64) string { return Day(time.Unix(unix, 0), a.now) }

// readAccount reads an account's services and orders. Without a zone, days are those of its first plan.
func (s Service) readAccount(ctx context.Context, tx store.Tx, id, zone string) (a *account, err error) {
	a = &account{running: map[string]*line{}, commands: map[string]string{}, values: map[[2]string]Value{}}
	a.origin, err = db.Row[origin](ctx, tx, "read a moved account", `SELECT a.id, b.branch, b.source_id AS source, a.customer,
			a.currency, coalesce((SELECT term_days::TEXT FROM published.billing_terms WHERE account = $1), '') AS days_to_pay,
			(SELECT coalesce(max(system), '') FROM branch_packages WHERE branch = b.branch) AS system
		FROM branch_accounts AS b JOIN published.accounts AS a ON a.id = b.account WHERE b.account = $1`, id)
	if err != nil {
		return nil, err
	}
	if a.services, err = s.DB.Accounts(tx).SubscriptionsOfAll(ctx, []string{id}); err != nil {
		return nil, err
	}
	schedules, err := timeline.Schedules(ctx, tx, s.Env, a.services)
	if err != nil {
		return nil, err
	}
	for _, schedule := range schedules {
		l := &line{Schedule: schedule}
		ahead, _ := schedule.Ahead()
		if i := slices.IndexFunc(ahead, func(o timeline.Order) bool { return o.Action == feed.ActionTerminate }); i >= 0 {
			l.end = ahead[i]
		}
		for _, o := range ahead {
			if o.Action == feed.ActionChange && !o.Imposed {
				l.change = o
			}
		}
		if l.end.At == 0 || l.end.At > s.Now().Unix()+1 {
			a.running[l.ID] = l
		}
		zone = cmp.Or(zone, l.Held().Zone)
	}
	location := tz.Of(s.Installation)
	if named, err := zones.Load(zones.Latest, zone); err == nil {
		location = named
	}
	a.now = s.Now().In(location)
	open, err := entities.OpenDate(ctx, tx, invoices.Day(a.now).AddDate(0, 0, 1-maxDaysBack))
	if err != nil {
		return nil, err
	}
	a.today, a.earliest = a.now.Format(time.DateOnly), open.AddDate(0, 0, -1).Format(time.DateOnly)
	return a, s.readOrders(ctx, tx, a)
}

func (s Service) readOrders(ctx context.Context, tx store.Tx, a *account) error {
	ids, err := db.Values[string](ctx, tx, "list a moved account's orders",
		`SELECT id FROM published.orders WHERE subscription = ANY($1::TEXT[])`,
		db.Column(a.services, func(sub accounts.Subscription) string { return sub.ID }))
	if err != nil {
		return err
	}
	placed, err := s.DB.Orders(tx).Get(ctx, ids)
	if err != nil {
		return err
	}
	effective := func(o *orders.Order) int64 { return max(o.PlacedAt, time.Unix(o.NotBefore, 0).UnixMicro()) }
	slices.SortFunc(placed, func(x, y orders.Order) int { return cmp.Compare(effective(&x), effective(&y)) })
	for i := range placed {
		o := &placed[i]
		a.commands[o.ID] = o.Status
		switch l := a.running[o.Subscription]; {
		case l == nil, o.Status == orders.Refused:
		case o.Action == feed.ActionBar && o.Reason == WaveReason+a.Branch && o.NotBefore != 0:
			l.endBar = o.NotBefore
		case o.Cause == orders.Repeated:
		case o.Action == feed.ActionBar, o.Action == feed.ActionUnbar:
			l.endBar, l.barOrdered, l.statusOrdered = 0, true, true
		case o.Action == feed.ActionPause && o.To == feed.PauseHoliday:
			l.statusOrdered = true
		}
	}
	return nil
}

// dropped is the status of a sales order that has failed or was cancelled.
const dropped = "dropped"

// readSalesOrders adds the status of the sales orders that were to apply changes, and have not taken effect.
func (a *account) readSalesOrders(ctx context.Context, tx store.Tx, r *record) error {
	ids := db.Column(r.Entries, func(e entry) string { return e.Command })
	if cmp.Or(ids...) == "" {
		return nil
	}
	placed, err := new(changes.Flows).Orders(ctx, tx, ids)
	if err != nil {
		return err
	}
	for i := range placed {
		switch o := &placed[i]; {
		case o.State == changes.Cancelled, o.Reversible() && o.ScheduledAt == nil:
			a.commands[o.ID] = dropped
		case o.State == changes.Waiting, o.Reversible():
			a.commands[o.ID] = orders.Open
		}
	}
	return nil
}

// readValues reads Meridian's side of each fact.
func (s Service) readValues(ctx context.Context, tx store.Tx, a *account) error {
	a.set("", DaysToPay, Value{Text: a.DaysToPay})
	switch funds, err := s.Core.Payments.BalanceTx(ctx, tx, a.ID); {
	case err != nil:
		return err
	case funds.Postpaid:
		a.usageLimit = funds.UsageOnly
		a.set("", Credit, Value{Text: funds.Limit.String()})
	}
	person, err := s.Customers.Masked(ctx, tx, a.Customer)
	if err != nil {
		return err
	}
	for _, f := range s.OfPerson(a.ID, person.Name, &person.Personal) {
		a.set("", f.Kind, f.Now)
	}
	a.set("", Language, Value{Text: person.Language})
	if err := s.readSideValues(ctx, tx, a); err != nil {
		return err
	}
	terms, err := changes.Terms(ctx, tx, a.Customer, "", a.now)
	if err != nil {
		return err
	}
	for _, t := range terms {
		a.set(t.Subscription, Term, Value{Until: Day(t.EndsAt, a.now)})
	}
	for i := range a.services {
		if sub := &a.services[i]; sub.CutOver == 0 {
			login := strings.TrimSuffix(sub.Login, "."+a.Branch)
			a.sold = append(a.sold, s.Fingerprint(a.ID, login), s.Fingerprint(a.ID, sub.Offering))
		}
	}
	for id, l := range a.running {
		password, err := s.Core.Imports.Opener.Open(l.Home, l.Password, []byte(feed.PasswordAAD(id)))
		if err != nil { // this server lacks the region's key, but still notices a new password
			password = l.Password
		}
		tenures := l.Tenures()
		a.set(id, Password, s.Fingerprint(a.ID, string(password)))
		a.set(id, IPAddress, s.Fingerprint(a.ID, l.Address))
		a.set(id, Plan, Value{Text: tenures[len(tenures)-1].Offering})
		a.set(id, End, Value{Text: cmp.Or(a.day(l.end.At-1), a.day(l.endBar))})
		a.set(id, NextPlan, a.nextPlanOf(l))
		a.set(id, Status, a.statusOf(l))
		a.set(id, Discount, a.discountOf(l))
	}
	return nil
}

// statusOf counts the orders that are on their way. A bar for an end, or until a first day, is no block.
func (a *account) statusOf(l *line) Value {
	barred := l.Barred && (l.endBar == 0 || l.endBar > a.now.Unix())
	for i := range l.OpenOrders {
		if o := &l.OpenOrders[i]; o.Action == feed.ActionUnbar || o.Action == feed.ActionBar && o.NotBefore == 0 {
			barred = o.Action == feed.ActionBar
		}
	}
	if barred {
		return Value{Text: Blocked}
	}
	for i := range l.LivePauses {
		if p := &l.LivePauses[i]; p.Cause == feed.PauseHoliday && !p.Ending && p.From <= a.now.Unix() {
			return Value{Text: Paused, Until: a.day(p.Until)}
		}
	}
	return Value{}
}

func (a *account) discountOf(l *line) Value {
	for _, d := range l.Discounts {
		if d.AppliesTo(l.Offering) && d.Until > a.now.Unix() && !d.SetUp {
			return Value{Text: DiscountText(d.Percent, d.Amount), Until: a.day(d.Until)}
		}
	}
	return Value{}
}
