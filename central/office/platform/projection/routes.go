package projection

import (
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
)

// maxDays bounds the range of a request for traffic or charges.
const maxDays = 1100

// Days is a range of dates in a request.
type Days struct {
	From string `doc:"The first day, as 2026-12-01. The default is 30 days before to." json:"-" query:"from"`
	To   string `doc:"The last day, which is included. The default is today." json:"-" query:"to"`
}

type sessionsRequest struct {
	api.Page
	ID   string    `json:"-" path:"id"`
	From time.Time `doc:"Only sessions that began at or after this time." json:"-" query:"from"`
	To   time.Time `doc:"Only sessions that began before this time." json:"-" query:"to"`
}

type trafficRequest struct {
	Days
	ID string `json:"-" path:"id"`
}

type chargesRequest struct {
	api.Page
	Days
	ID string `json:"-" path:"id"`
}

// DailyTraffic is the traffic of a range of days.
type DailyTraffic struct {
	From string       `format:"date" json:"from"`
	To   string       `format:"date" json:"to"`
	Days []DayTraffic `doc:"Days without usage are left out." json:"days" nullable:"false"`
}

// DailyCharge is a Charge as the API shows it.
type DailyCharge struct {
	Day          string `doc:"In the offering's time zone: when the usage record began, the fee fell due, or the correction was made." format:"date" json:"day"`
	Account      string `json:"account"`
	Subscription string `json:"subscription"`
	Kind         string `enum:"usage,fee,fee_refund,one_time,debit,correction" json:"kind"`
	Offering     string `json:"offering,omitempty"`
	Component    string `json:"component,omitempty"`
	Amount       string `doc:"Negative for a refund." json:"amount" needs:"money:read"`
	Currency     string `json:"currency"`
}

// Projections says how current the projections are.
type Projections struct {
	Regions []RegionProgress `json:"regions" nullable:"false"`
}

// owned is the accounts and subscriptions that a request is about.
type owned struct {
	accounts, subscriptions []string
	only                    string // the subscription, if the request names one
}

// subject is a kind of object that has sessions, traffic and charges.
type subject struct {
	*Projector
	kind api.Kind
}

func (p *Projector) registerRoutes() {
	for _, s := range []subject{{p, api.CustomerRef}, {p, api.SubscriptionRef}} {
		op := func(name, summary string, need access.Permission) api.Op {
			return api.Op{Path: fmt.Sprintf("/v1/%ss/{id}/%s", s.kind, name),
				ID: fmt.Sprintf("list-%s-%s", s.kind, name), Summary: fmt.Sprintf(summary, s.kind),
				Tag: "Usage", Permission: need, Scope: api.Filtered, Refs: api.Refs{"id": s.kind}}
		}
		api.Get(p.env.API, op("sessions", "List a %s's network sessions, newest first", access.SessionsRead), s.sessions)
		api.Get(p.env.API, op("traffic", "Get a %s's traffic by day", access.CustomersRead), s.traffic)
		readtx.Get(p.env, op("charges", "List a %s's charges by day and price component", access.MoneyRead), s.charges)
	}
	readtx.Get(p.env, api.Op{Path: "/v1/projections", ID: "get-projections", Summary: "Show how far sessions, traffic and charges have followed the ledgers",
		Tag: "Jobs", Permission: access.JobsRead, Scope: api.National}, readtx.Plain(func(ctx context.Context, tx store.Tx) (Projections, error) {
		pos, err := ReadPosition(ctx, tx)
		return Projections{Regions: append([]RegionProgress{}, pos.Regions()...)}, err
	}))
	api.Post(p.env.API, api.Op{Path: "/v1/projections/rebuild", ID: "rebuild-projections", Summary: "Rebuild sessions, traffic and charges from the ledgers",
		Description: "They are incomplete until the job is done. Charging and settlement continue.",
		Tag:         "Jobs", Permission: access.JobsManage, Scope: api.National},
		func(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (jobs.Job, error) {
			return p.startRebuild(ctx, tx)
		})
}

// resolve finds what the object has in the user's regions.
func (s subject) resolve(ctx context.Context, tx store.Tx, user access.Principal, id string) (o owned, err error) {
	if s.kind == api.SubscriptionRef {
		sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "id", id)
		return owned{[]string{sub.Account}, []string{id}, id}, err
	}
	people := s.env.DB.Accounts(tx)
	found, err := people.Customers(ctx, []string{id})
	if err != nil {
		return o, err
	}
	if len(found) == 0 {
		return o, fault.Missing("id", id, "the customer", "check the customer id")
	}
	subs, err := db.Rows[struct{ ID, Account, Home string }](ctx, tx, "a customer's subscriptions", `SELECT s.id, s.account, s.home
		FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id WHERE a.customer = $1`, id)
	for _, sub := range subs {
		if user.InRegion(sub.Home) {
			o.accounts, o.subscriptions = append(o.accounts, sub.Account), append(o.subscriptions, sub.ID)
		}
	}
	return o, err
}

func (s subject) sessions(ctx context.Context, c *api.Call, in sessionsRequest) (api.List[Session], error) {
	list, err := store.Read(ctx, s.env.DB, "projection.sessions", func(ctx context.Context, tx store.Tx) ([]Session, error) {
		o, err := s.resolve(ctx, tx, c.User, in.ID)
		if err != nil {
			return nil, err
		}
		return Sessions(ctx, tx, SessionFilter{Subscriptions: o.subscriptions, From: in.From, To: in.To,
			After: in.After, Limit: in.Limit + 1})
	})
	AddToday(ctx, s.env, list)
	return api.ListOf(list, in.Limit, Session.Cursor), err
}

func (s subject) traffic(ctx context.Context, c *api.Call, in trafficRequest) (DailyTraffic, error) {
	first, last, err := s.days(in.Days)
	if err != nil {
		return DailyTraffic{}, err
	}
	out := DailyTraffic{From: first.Format(time.DateOnly), To: last.Format(time.DateOnly)}
	open, err := store.Read(ctx, s.env.DB, "projection.traffic", func(ctx context.Context, tx store.Tx) ([]Session, error) {
		o, err := s.resolve(ctx, tx, c.User, in.ID)
		if err != nil {
			return nil, err
		}
		days, err := Traffic(ctx, tx, o.subscriptions, first, last)
		if out.Days = append([]DayTraffic{}, days...); err != nil {
			return nil, err
		}
		return newestSessions(ctx, tx, o.subscriptions)
	})
	for _, today := range AddToday(ctx, s.env, open) {
		out.add(today)
	}
	return out, err
}

func (s subject) charges(ctx context.Context, tx store.Tx, c *api.Call, in chargesRequest) (out api.List[DailyCharge], err error) {
	first, last, err := s.days(in.Days)
	if err != nil {
		return out, err
	}
	o, err := s.resolve(ctx, tx, c.User, in.ID)
	if err != nil {
		return out, err
	}
	list, err := Charges(ctx, tx, ChargeFilter{Accounts: o.accounts, Subscription: o.only, First: first, Last: last, After: in.After, Limit: in.Limit + 1})
	page := api.ListOf(list, in.Limit, Charge.Cursor)
	return api.List[DailyCharge]{Next: page.Next, Items: db.Column(page.Items, func(c Charge) DailyCharge {
		return DailyCharge{Day: c.Day.Format(time.DateOnly), Account: c.Account, Subscription: c.Subscription, Kind: string(c.Kind),
			Offering: c.Offering, Component: c.Component, Amount: c.Amount.String(), Currency: string(c.Currency)}
	})}, err
}

// days reads a request's range. Today is the installation's.
func (p *Projector) days(in Days) (first, last time.Time, err error) {
	var c fault.Collector
	parse := func(field, text string, otherwise time.Time) time.Time {
		day, err := time.Parse(time.DateOnly, text)
		if c.Need(err == nil || text == "", field, text, "this is not a date", "write it as 2026-12-01"); err != nil {
			return otherwise
		}
		return day
	}
	local := terms{zone: tz.Of(p.env.Installation)}
	last = parse("to", in.To, local.day(p.env.Now().Unix()))
	first = parse("from", in.From, last.AddDate(0, 0, -30))
	c.Need(!first.After(last), "from", in.From, "the first day is after the last", "swap from and to")
	c.Need(last.Before(first.AddDate(0, 0, maxDays)), "from", in.From, "the range is too long", fmt.Sprintf("ask for at most %d days at once", maxDays))
	return first, last, c.Err()
}
