package timeline

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Load reads services by id, in a number of statements that does not depend on how many there are. It leaves out
// terminated ones.
func Load(ctx context.Context, tx store.Tx, env *feature.Env, subs []accounts.Subscription) (map[string]*Line, error) {
	l := newLoader(ctx, env, tx)
	l.catalog = batchCatalog(ctx, tx)
	if err := l.readSchedules(ctx, subs, func(*tariff.Offering) bool { return true }); err != nil {
		return nil, err
	}
	return l.readLines(ctx)
}

// LoadOne is Load for a single service, which must not be terminated.
func LoadOne(ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription) (*Line, error) {
	if sub.Terminated {
		return nil, fault.New(fault.Conflict, "subscription", sub.ID, "the subscription is terminated", "choose an active subscription")
	}
	if line, err := lineAhead(ctx, tx, env, sub); line != nil || err != nil {
		return line, err
	}
	lines, err := Load(ctx, tx, env, []accounts.Subscription{*sub})
	return lines[sub.ID], err
}

// Schedules is Load without the fees, for callers that only ask which plan and version apply.
func Schedules(ctx context.Context, tx store.Tx, env *feature.Env, subs []accounts.Subscription) ([]*Schedule, error) {
	l := newLoader(ctx, env, tx)
	err := l.readSchedules(ctx, subs, func(o *tariff.Offering) bool { return o.Grandfathered })
	return l.wanted, err
}

type loader struct {
	env     *feature.Env
	tx      store.Tx
	now     int64
	catalog *Catalog
	wanted  []*Schedule
	all     map[string]*Schedule // with the other services of their accounts
	ids     []string             // of all
	entries map[string][]journal.Entry
}

type presentKey struct{}

// AsOf makes all services that are read with a context have the same present, so that their lines can be compared.
func AsOf(ctx context.Context, now time.Time) context.Context {
	return context.WithValue(ctx, presentKey{}, now)
}

func newLoader(ctx context.Context, env *feature.Env, tx store.Tx) *loader {
	now, fixed := ctx.Value(presentKey{}).(time.Time)
	if !fixed {
		now = env.Now()
	}
	return &loader{env: env, tx: tx, now: now.Unix(), catalog: &Catalog{}, all: map[string]*Schedule{},
		entries: map[string][]journal.Entry{}}
}

// readSchedules reads the ledger only for the services whose plan has a version that needs it.
func (l *loader) readSchedules(ctx context.Context, subs []accounts.Subscription, needsLedger func(*tariff.Offering) bool) error {
	if l.wanted = l.add(subs); len(l.wanted) == 0 {
		return nil
	}
	steps := []func(context.Context) error{l.readAccounts, l.readStates, l.readLevels, l.readPauses, l.readOrders, l.readPlans}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return l.readLedger(ctx, needsLedger)
}

func (l *loader) add(subs []accounts.Subscription) (added []*Schedule) {
	for i := range subs {
		if sub := &subs[i]; !sub.Terminated && l.all[sub.ID] == nil {
			l.all[sub.ID] = &Schedule{Subscription: *sub, Catalog: l.catalog, now: l.now}
			l.ids, added = append(l.ids, sub.ID), append(added, l.all[sub.ID])
		}
	}
	return added
}

func (l *loader) readAccounts(ctx context.Context) error {
	owners := distinct(db.Column(l.wanted, func(s *Schedule) string { return s.Account }))
	subs, err := l.env.DB.Accounts(l.tx).SubscriptionsOfAll(ctx, owners)
	if err != nil {
		return fmt.Errorf("read the subscriptions of %d accounts: %w", len(owners), err)
	}
	l.add(subs)
	byAccount := map[string][]*Schedule{}
	for _, id := range l.ids {
		s := l.all[id]
		byAccount[s.Account] = append(byAccount[s.Account], s)
	}
	for _, members := range byAccount {
		account := newGroup(members, l.now)
		for _, s := range members {
			s.account = account
		}
	}
	return nil
}

func (l *loader) readStates(ctx context.Context) error {
	homes := db.Column(l.ids, func(id string) string { return l.all[id].Home })
	rows, err := db.Rows[struct {
		ID                string
		Changed, BarredAt int64
		LapsedAt          *time.Time
		Discounts         []contract.Discount
	}](ctx, l.tx, "read the states of services", `SELECT s.id,
			(SELECT coalesce(max(o.done_at), 0) FROM published.orders AS o
				WHERE o.subscription = s.id AND o.action = 'change_offering' AND o.status = 'executed') AS changed,
			(SELECT coalesce(max(o.done_at), 0) FROM published.orders AS o
				WHERE o.subscription = s.id AND o.action = 'bar' AND o.status = 'executed') AS barred_at,
			(SELECT t.unpaid_since FROM published.subscription_status AS t
				WHERE t.subscription = s.id AND t.unpaid AND t.cause = '') AS lapsed_at,
			coalesce((SELECT d.discounts FROM published.service_discounts AS d
				WHERE d.subscription = s.id AND d.region = s.home), '[]')::JSONB AS discounts
		FROM unnest($1::TEXT[], $2::TEXT[]) AS s (id, home)`, l.ids, homes)
	for _, row := range rows {
		s := l.all[row.ID]
		s.changed, s.lapsed, s.Discounts = row.Changed, row.LapsedAt != nil, row.Discounts
		if s.lapsed {
			s.stopped = row.LapsedAt.Unix()
		} else if s.Barred {
			s.stopped = time.UnixMicro(row.BarredAt).Unix()
		}
	}
	return err
}

func (l *loader) readPauses(ctx context.Context) error {
	all, err := orders.Pauses(ctx, l.env.DB.Orders(l.tx), l.ids)
	for i := range all {
		p, s := &all[i], l.all[all[i].Subscription]
		if p.Live() {
			s.LivePauses = append(s.LivePauses, *p)
		}
		if p.State == orders.PauseActive || p.Live() && !p.Ending {
			s.pauses = append(s.pauses, s.pauseOf(p))
		}
	}
	return err
}

// readOrders reads the orders that regions have yet to execute, and then those that the centre has yet to send.
func (l *loader) readOrders(ctx context.Context) error {
	sent, err := l.env.DB.Orders(l.tx).OpenOf(ctx, l.ids)
	if err != nil {
		return fmt.Errorf("read open orders: %w", err)
	}
	followed := []feed.Action{feed.ActionChange, feed.ActionTerminate, feed.ActionBar, feed.ActionUnbar}
	for i := range sent {
		o, s := &sent[i], l.all[sent[i].Subscription]
		s.OpenOrders = append(s.OpenOrders, *o)
		if slices.Contains(followed, o.Action) && (o.Expires == 0 || o.Expires > l.now) {
			s.order(Order{ID: o.ID, At: o.NotBefore, Action: o.Action, Offering: o.Offering, Promotion: o.To})
		}
	}
	kept, err := db.Rows[struct {
		ID, Subscription, Process, Offering, Promotion string
		CreatedAt, ScheduledAt                         time.Time
		Imposed, SparesDiscounts                       bool
	}](ctx, l.tx, "read scheduled changes", `SELECT id, subscription, process, offering, promotion, created_at, scheduled_at,
			imposed, spares_discounts
		FROM published.scheduled_changes WHERE subscription = ANY($1::TEXT[]) ORDER BY imposed`, l.ids)
	for _, row := range kept {
		s := l.all[row.Subscription]
		replaced := s.changed > row.CreatedAt.UnixMicro() ||
			slices.ContainsFunc(s.orders, func(o Order) bool { return o.Sales || o.Action == feed.ActionChange })
		if row.Imposed && replaced {
			continue
		}
		o := Order{ID: row.ID, At: row.ScheduledAt.Unix(), Action: feed.ActionTerminate, Sales: true, Imposed: row.Imposed}
		if row.Process == "plan_change" {
			o.Action, o.Offering, o.Promotion = feed.ActionChange, row.Offering, row.Promotion
			o.sparesDiscounts = row.SparesDiscounts
		}
		s.order(o)
	}
	return err
}

// order adds an order. One whose time has come is expected in the next second.
func (s *Schedule) order(o Order) {
	o.At = max(o.At, s.now+1)
	s.orders = withOrder(s.orders, o)
}

func (l *loader) readPlans(ctx context.Context) error {
	var plans []string
	for _, s := range l.all {
		for _, t := range s.tenures(s.orders) {
			plans = append(plans, t.Offering)
		}
	}
	if err := l.catalog.Read(ctx, l.tx, plans...); err != nil {
		return err
	}
	for _, s := range l.all {
		s.bought = l.catalog.Bought(s.Offering, time.UnixMicro(max(s.changed, s.CreatedAt)))
	}
	return nil
}

// readLedger also corrects the version that each service has bought, because an offline region sells the one it has.
func (l *loader) readLedger(ctx context.Context, needed func(*tariff.Offering) bool) error {
	var ids []string
	for _, s := range l.wanted {
		if s.anyVersion(needed) {
			ids = append(ids, s.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	shared := slices.DeleteFunc(slices.Clone(l.ids), func(id string) bool { return !l.all[id].anyVersion(limitsAccount) })
	var err error
	if l.entries, err = readFees(ctx, l.tx, l.env, distinct(slices.Concat(ids, shared))); err != nil {
		return err
	}
	for id, list := range l.entries {
		l.all[id].learnVersion(list)
	}
	for _, id := range shared {
		l.all[id].used = promotionsUsed(l.entries[id])
	}
	return nil
}

// learnVersion takes the last version that has charged since the last plan change. It skips those that expire, because
// they do not say which version the service returns to.
func (s *Schedule) learnVersion(entries []journal.Entry) {
	for i := range slices.Backward(entries) {
		e := &entries[i]
		o := s.Catalog.Version(s.Offering, e.Version)
		if !e.Kind.Fee() || e.Offering != s.Offering || o == nil || o.ValidUntil != 0 {
			continue
		}
		if from, err := journal.PeriodOf(e.Ref); err == nil && from >= time.UnixMicro(s.changed).Unix() {
			s.bought = e.Version
			return
		}
	}
}

func (l *loader) readLines(ctx context.Context) (map[string]*Line, error) {
	lines := map[string]*Line{}
	if len(l.wanted) == 0 {
		return lines, nil
	}
	var earlier []string
	for _, s := range l.wanted {
		line := &Line{Schedule: *s, entries: l.entries[s.ID], history: feed.HistoryOf(l.entries[s.ID])}
		for _, p := range line.history.Periods {
			if p.Until > l.now || len(line.history.Discounts) > 0 { // a plan that it has left may have used up a promotion
				earlier = append(earlier, p.Offering)
			}
		}
		lines[s.ID] = line
	}
	if err := l.catalog.ReadKnown(ctx, l.tx, earlier); err != nil {
		return nil, err
	}
	if err := l.readContinued(ctx, lines); err != nil {
		return nil, err
	}
	if err := l.readVolume(ctx, lines); err != nil {
		return nil, err
	}
	paused := slices.DeleteFunc(slices.Collect(maps.Values(lines)), func(line *Line) bool {
		_, pauses := line.Ahead()
		return len(pauses) == 0
	})
	if err := readCredits(ctx, l.tx, l.env, paused); err != nil {
		return nil, err
	}
	return lines, l.recoverContracts(ctx, lines)
}

// recoverContracts rebuilds the contracts. Where a fee is due that the ledger lacks, the balance decides whether the
// region has charged it. A plan that charges into debt always needs the balance.
func (l *loader) recoverContracts(ctx context.Context, lines map[string]*Line) error {
	var due []*Line
	for _, line := range lines {
		if err := line.recoverContract(); err != nil {
			return err
		}
		if err := line.renew(0, 0); err != nil {
			return err
		}
		if line.present.Unpaid || line.present.Plan.IntoDebt != "" {
			due = append(due, line)
		}
	}
	if len(due) == 0 {
		return nil
	}
	owners := distinct(db.Column(due, func(line *Line) string { return line.Account }))
	balances, err := l.env.Core.Payments.BalancesTx(ctx, l.tx, owners)
	if err != nil {
		return err
	}
	for _, line := range due {
		b := balances[line.Account]
		if b.UsageOnly { // fees do not use such a limit
			b.Available = tariff.MaxPrice
		}
		if err := line.renew(b.Available, b.Shortfall); err != nil {
			return err
		}
		if !b.UsageOnly {
			line.Unreported = b.Available - line.present.Money
		}
	}
	expectRestarts(due, balances)
	return nil
}
