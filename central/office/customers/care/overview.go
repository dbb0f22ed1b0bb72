package care

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	maxAccounts = 100 // in an overview
	fewAccounts = 4   // whose debts and region are read even without a listed service
)

type overviewRequest struct {
	Customer string `json:"-" path:"id"`
	Account  string `doc:"Only this account and its services." json:"-" query:"account"`
	Service  string `doc:"Only this subscription." json:"-" query:"service"`
	Login    string `doc:"Only services whose login contains this text." json:"-" maxLength:"200" query:"login"`
	Limit    int    `default:"10" doc:"The most services to return. Each one is a question to its region." json:"-" maximum:"25" minimum:"1" query:"limit"`
	After    string `doc:"The value of next in the previous page's response." json:"-" query:"after"`
}

// accountFacts and serviceFacts are what an overview is made from.
type accountFacts struct {
	status.Account
	funds   funds
	balance *payments.Balance // nil if it was not read
	overdue money.Amount      // see feature.Env.OverdueToRestore; 0 unless a listed service is suspended
}

type serviceFacts struct {
	pauses    []orders.Pause // running or scheduled
	sub       accounts.Subscription
	offering  *tariff.Offering
	parts     []status.BundlePart
	known     projection.Status
	estimate  contract.Quote // of starting the service, by the centre's records
	discounts []contract.Running
	scheduled bool            // an order or a pause lies ahead
	bills     []timeline.Bill // see readAhead
	waiting   []status.Order
	barReason string
	fixedAt   time.Time // of the last session start or password reset: earlier refusals are history
	heardAt   time.Time

	paidSinceHeard bool // of an unpaid service: money has come in that its region may not have

	reply reply
	live  feed.Live
}

type overviewFacts struct {
	out      status.Overview
	accounts []accountFacts
	services []serviceFacts
}

func (s *service) overview(ctx context.Context, c *api.Call, in overviewRequest) (status.Overview, error) {
	f, err := store.Read(ctx, s.DB, "care.overview", func(ctx context.Context, tx store.Tx) (overviewFacts, error) {
		return s.listServices(ctx, tx, c.User, in)
	})
	if err != nil {
		return status.Overview{}, err
	}
	// The regions are asked while the centre's records are read.
	replies, lives := make([]reply, len(f.services)), make([]feed.Live, len(f.services))
	var wg sync.WaitGroup
	for i := range f.services {
		if sub := &f.services[i].sub; !sub.Terminated {
			wg.Go(func() { replies[i] = s.asker.ask(ctx, sub.Home, feed.QueryLive, sub.ID, &lives[i]) })
		}
	}
	err = s.DB.View(ctx, "care.overview_details", func(ctx context.Context, tx store.Tx) error {
		if err := s.readAccounts(ctx, tx, c.User, &f); err != nil {
			return err
		}
		if err := s.readServices(ctx, tx, &f); err != nil {
			return err
		}
		return s.readOverdue(ctx, tx, &f)
	})
	wg.Wait()
	for i := range f.services {
		f.services[i].reply, f.services[i].live = replies[i], lives[i]
	}
	if err != nil {
		return status.Overview{}, err
	}
	out := f.diagnose(s.Now())
	for i := range out.Services {
		for k := range out.Services[i].Allowances {
			a := &out.Services[i].Allowances[k]
			a.Name = naming.Part(ctx, f.services[i].offering, a.Name)
		}
	}
	return out, nil
}

// listServices reads the customer, their accounts in the user's regions, and one page of services.
func (s *service) listServices(ctx context.Context, tx store.Tx, user access.Principal, in overviewRequest) (f overviewFacts, err error) {
	if f.out, err = s.identify(ctx, tx, user, in.Customer); err != nil {
		return f, err
	}
	var offset uint32
	if err := db.ParseCursor(in.After, &offset); err != nil {
		return f, err
	}
	if !user.Can(access.PersonalRead) {
		in.Login = "" // a filter would reveal logins
	}
	type row struct {
		ID, Account               string
		Total, InService, Stopped int
	}
	rows, err := db.Rows[row](ctx, tx, "list a customer's services", `
		SELECT s.id, s.account, count(*) OVER () AS total, count(*) FILTER (WHERE NOT s.terminated) OVER () AS in_service,
			count(*) FILTER (WHERE NOT s.terminated AND (s.barred OR coalesce(p.unpaid, FALSE))) OVER () AS stopped
		FROM published.accounts a JOIN published.subscriptions s ON s.account = a.id LEFT JOIN published.subscription_status p ON p.subscription = s.id
		WHERE a.customer = $1 AND ($2::TEXT = '' OR a.id = $2::TEXT) AND ($3::TEXT = '' OR s.id = $3::TEXT)
			AND (a.id = $2::TEXT OR s.id = $3::TEXT OR `+payref.NotReplaced("a.id")+`)
			AND strpos(lower(s.login), lower($4)) > 0 AND ($5::BOOL OR s.home = ANY($6::TEXT[]))
			AND (s.id = $3::TEXT OR NOT s.terminated OR NOT EXISTS (SELECT 1 FROM published.service_corrections AS c
				WHERE c.account = a.id AND c.subscription = s.id AND c.successor <> ''))
		ORDER BY s.terminated, s.barred OR coalesce(p.unpaid, FALSE) DESC, s.login LIMIT $7 OFFSET $8`,
		in.Customer, in.Account, in.Service, in.Login, !user.Limited(), user.Regions, in.Limit, int64(offset))
	if err != nil {
		return f, err
	}
	ids := db.Column(rows, func(r row) string { return r.ID })
	subs, err := s.DB.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return f, fmt.Errorf("read subscriptions: %w", err)
	}
	slices.SortFunc(subs, func(a, b accounts.Subscription) int { return slices.Index(ids, a.ID) - slices.Index(ids, b.ID) })
	for i := range subs {
		f.services = append(f.services, serviceFacts{sub: subs[i]})
		f.out.Total, f.out.InService, f.out.Stopped = rows[i].Total, rows[i].InService, rows[i].Stopped
		f.out.Since = earlier(f.out.Since, unix(subs[i].Since))
	}
	if end := int(offset) + len(rows); end < f.out.Total {
		f.out.Next = db.Cursor(end)
	}
	f.accounts, f.out.AccountCount, err = listAccounts(ctx, tx, user, in, db.Column(rows, func(r row) string { return r.Account }))
	return f, err
}

// identify begins an overview with who the customer is.
func (s *service) identify(ctx context.Context, tx store.Tx, user access.Principal, id string) (status.Overview, error) {
	c, err := s.customers.Masked(ctx, tx, id)
	out := status.Overview{ID: c.ID, Name: c.Name, Kind: c.Kind, Since: c.CreatedAt, Parent: c.Parent, Erased: c.ErasedAt != nil}
	if len(c.Phones) > 0 {
		out.Phone = c.Phones[0]
	}
	if err == nil {
		out.ParentName, err = records.ParentName(ctx, tx, user, &c)
	}
	return out, err
}

func earlier(t, other time.Time) time.Time {
	if !other.IsZero() && other.Before(t) {
		return other
	}
	return t
}

// listAccounts lists a customer's accounts in the user's regions, those of the listed services first.
func listAccounts(ctx context.Context, tx store.Tx, user access.Principal, in overviewRequest, first []string) (out []accountFacts, total int, err error) {
	type row struct {
		ID, Currency, Region string
		ImportedFrom         string
		Number               *int64
		Total                int
	}
	rows, err := db.Rows[row](ctx, tx, "list a customer's accounts", `
		SELECT id, number, currency, region, imported_from, count(*) OVER () AS total FROM (
			SELECT a.id, a.number, a.currency, a.created_at,
				coalesce((SELECT b.name FROM published.branch_accounts m JOIN branch_list b ON b.branch = m.branch
				WHERE m.account = a.id), '') AS imported_from,
				`+corerows.ShownRegion(`a.id`)+` AS region
			FROM published.accounts a WHERE a.customer = $1 AND ($2::TEXT = '' OR a.id = $2::TEXT)
				AND (a.id = $2::TEXT OR a.id = ANY($5::TEXT[]) OR `+payref.NotReplaced("a.id")+`)
				AND ($3::BOOL OR `+corerows.Scope("$4").AccountOr(`a.id`, `a.customer`)+`)) AS listed
		ORDER BY id = ANY($5::TEXT[]) DESC, created_at, id LIMIT $6`,
		in.Customer, in.Account, !user.Limited(), user.Regions, first, maxAccounts)
	out = make([]accountFacts, len(rows))
	for i, r := range rows {
		out[i].Account, total = status.Account{ID: r.ID, Currency: r.Currency, Region: r.Region, ImportedFrom: r.ImportedFrom}, r.Total
		if r.Number != nil {
			out[i].Number = strconv.FormatInt(*r.Number, 10)
		}
	}
	return out, total, err
}

func (s *service) readAccounts(ctx context.Context, tx store.Tx, user access.Principal, f *overviewFacts) error {
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, db.Column(f.accounts, func(a accountFacts) string { return a.ID }))
	if err != nil {
		return err
	}
	for i := range f.accounts {
		a := &f.accounts[i]
		if a.Postpaid = balances[a.ID].Postpaid; user.Can(access.MoneyRead) {
			a.balance = new(balances[a.ID])
		}
		if i >= fewAccounts && !slices.ContainsFunc(f.services, func(x serviceFacts) bool { return x.sub.Account == a.ID }) {
			continue
		}
		if a.funds, err = s.funds(ctx, tx, a.ID, money.Currency(a.Currency)); err != nil {
			return err
		}
		if a.AsOf, err = s.lastHeard(ctx, tx, a.Region); err != nil {
			return err
		}
	}
	return nil
}

// lastHeard returns the time of a region's last heartbeat at this server, or of its newest entry at any.
func (s *service) lastHeard(ctx context.Context, tx store.Tx, region string) (time.Time, error) {
	report, heard := s.Core.Regions.Report(region)
	at := s.BusinessTime(report.At).UTC()
	if region == "" || heard && time.Since(report.At) < heartbeatGap { //meridian:wallclock
		return at, nil
	}
	newest, err := db.Values[int64](ctx, tx, "read a region's newest entry", `
		SELECT at_us FROM ledger_entries WHERE region = $1 ORDER BY epoch DESC, seq DESC LIMIT 1`, region)
	if len(newest) == 1 && micros(newest[0]).After(at) {
		return micros(newest[0]), nil
	}
	return at, err
}

func (s *service) readServices(ctx context.Context, tx store.Tx, f *overviewFacts) error {
	ids := db.Column(f.services, func(x serviceFacts) string { return x.sub.ID })
	known, err := projection.Statuses(ctx, tx, ids)
	if err != nil {
		return err
	}
	lines, err := timeline.Load(ctx, tx, s.Env, db.Column(f.services, func(x serviceFacts) accounts.Subscription { return x.sub }))
	if err != nil {
		return err
	}
	for i := range f.services {
		x := &f.services[i]
		if !x.sub.Terminated {
			x.offering = lines[x.sub.ID].Held()
		} else if x.offering, err = s.offeringAt(ctx, tx, x.sub.Offering); err != nil {
			return err
		}
		x.known, x.waiting = known[x.sub.ID], nil
		if x.parts, err = bundles.Parts(ctx, tx, s.Env, x.offering); err != nil {
			return err
		}
		if !x.sub.Terminated {
			if err := s.readService(ctx, tx, f.out.ID, x, lines[x.sub.ID], f.account(x.sub.Account)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *service) readService(
	ctx context.Context, tx store.Tx, customer string, x *serviceFacts, line *timeline.Line, account *accountFacts,
) error {
	x.pauses = line.LivePauses
	for i := range line.OpenOrders {
		if o := &line.OpenOrders[i]; !o.Action.OfBonus() && !scheduledPause(o) {
			x.waiting = append(x.waiting, status.Order{ID: o.ID, Action: string(o.Action), PlacedAt: micros(o.PlacedAt)})
		}
	}
	start, err := line.Estimate(timeline.Order{Action: feed.ActionUnbar}, account.funds.available)
	if err != nil {
		return err
	}
	if err := x.readAhead(line, s.Now()); err != nil {
		return err
	}
	x.estimate = account.funds.underLimit(start.Quote)
	x.heardAt, x.discounts = account.AsOf, line.Discounted()
	if x.sub.Barred {
		bars, err := s.DB.Orders(tx).BarsOf(ctx, []string{x.sub.ID})
		if err != nil {
			return fmt.Errorf("read the bars of subscription %s: %w", x.sub.ID, err)
		}
		if len(bars) > 0 {
			x.barReason = bars[len(bars)-1].Reason
		}
	}
	if x.known.Unpaid {
		if x.paidSinceHeard, err = paidSince(ctx, tx, customer, account.ID, x.heardAt); err != nil {
			return err
		}
	}
	since := s.Now().Add(-refusalAge)
	x.fixedAt, err = db.Value[time.Time](ctx, tx, "find the last login or password reset", `
		SELECT coalesce(max(at), $3) FROM (
			SELECT max(started_at) AS at FROM network_sessions WHERE subscription = $2 AND started_at > $3
			UNION ALL SELECT max(at) FROM events WHERE customer = $1 AND at > $3 AND subscription = $2 AND kind = 'subscription.password_reset') AS fixes`,
		customer, x.sub.ID, since)
	return err
}

func (f *overviewFacts) account(id string) *accountFacts {
	for i := range f.accounts {
		if f.accounts[i].ID == id {
			return &f.accounts[i]
		}
	}
	return &accountFacts{}
}

// paidSince reports whether an account has had a payment or a promised payment since an instant.
func paidSince(ctx context.Context, tx store.Tx, customer, account string, since time.Time) (bool, error) {
	return db.Value[bool](ctx, tx, "look for a recent payment", `SELECT EXISTS (SELECT 1 FROM events
			WHERE customer = $1 AND at >= $3 AND account = $2 AND kind = 'account.promise_changed' AND amount > 0)
		OR EXISTS (SELECT 1 FROM published.payments WHERE account = $2 AND at_us >= $4)`,
		customer, account, since, since.UnixMicro())
}
