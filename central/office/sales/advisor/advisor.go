// Package advisor ranks the offerings that a buyer may have by what they would cost over a term. It makes the usage,
// and package whatif prices it. See docs/office/leads.md.
package advisor

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// Route is the path of the advisor in the API.
const Route = "/v1/plan-advice"

// Limits.
const (
	maxAtOnce  = 2         // requests on one server; others wait
	maxEvents  = 3_000_000 // rated for one request
	sampleDays = 28        // whole weeks, so that repeated usage keeps its weekdays
)

// Needs describes a buyer and what they want.
type Needs struct {
	Subscription string `doc:"Compare with its plan, by its real usage unless traffic_gb is given." json:"subscription,omitempty" maxLength:"200"`
	Account      string `doc:"The account that will pay for a new service." json:"account,omitempty" maxLength:"200"`
	Customer     string `doc:"The customer, if there is no account yet." json:"customer,omitempty" maxLength:"200"`

	Region   string `doc:"Leave it out for any of your regions." json:"region,omitempty" maxLength:"200"`
	Kind     string `doc:"Of a buyer who is no customer yet." enum:"individual,company" json:"kind,omitempty"`
	Segment  string `doc:"Of a buyer who is no customer yet." json:"segment,omitempty" maxLength:"200"`
	Channel  string `doc:"The default is office." json:"channel,omitempty" maxLength:"200"`
	Currency string `doc:"Without an account, the default is the installation's." json:"currency,omitempty" maxLength:"3"`
	Service  string `doc:"The default is internet, or the subscription's service." json:"service,omitempty" maxLength:"200"`
	Start    string `doc:"The first day, such as 2027-02-01. The default is tomorrow." json:"start,omitempty" maxLength:"30"`

	Users     int      `doc:"How many log in at the same time. The default is 1." json:"users,omitempty" maximum:"100" minimum:"0"`
	Months    int      `doc:"The term. The default is 12." json:"months,omitempty" maximum:"36" minimum:"0"`
	Hours     int      `doc:"Hours online each day, ending at midnight. The default is 24." json:"hours,omitempty" maximum:"24" minimum:"0"`
	SpeedMbps int      `doc:"The lowest download speed." json:"speed_mbps,omitempty" maximum:"1000000" minimum:"0"`
	TrafficGB *int64   `doc:"Of all users in a month." json:"traffic_gb,omitempty" maximum:"100000" minimum:"0"`
	Extras    []string `doc:"Further services, such as tv or voice." json:"extras,omitempty" maxItems:"5"`
}

// Advice is the ranking.
type Advice struct {
	Currency     string   `json:"currency"`
	Months       int      `json:"months"`
	UsageDays    int      `doc:"The days of real usage that were repeated over the term. Zero if none were." json:"usage_days"`
	TrafficBytes int64    `doc:"The traffic of a month." json:"traffic_bytes"`
	Current      *Option  `doc:"Staying on the subscription's plan. Absent if that does not fit." json:"current,omitempty"`
	Options      []Option `doc:"The cheapest first." json:"options" nullable:"false"`
	Unfit        []Unfit  `json:"unfit" nullable:"false"`
	Services     []string `doc:"The one compared, and the main services of other plans on sale." json:"services"`
	Extras       []string `doc:"The further services that the catalog sells." json:"extras,omitempty"`
}

// Option is an offering that fits. Total is OneTime + Recurring + Usage − Discount + Tax.
type Option struct {
	Offering     string   `json:"offering"`
	Name         string   `json:"name"`
	DownBps      int64    `doc:"Absent means unlimited." json:"down_bps,omitempty"`
	Lines        int      `doc:"The subscriptions that the users need. The amounts cover all." json:"lines"`
	AddOns       []string `doc:"The names of further offerings that give the extras. The amounts cover them." json:"add_ons,omitempty"`
	Slowed       bool     `doc:"The speed is reduced at times, as when an allowance is used up." json:"slowed,omitempty"`
	PostpaidOnly bool     `doc:"It has net prices." json:"postpaid_only,omitempty"`

	OneTime   string `json:"one_time"`
	Recurring string `json:"recurring"`
	Usage     string `json:"usage"`
	Discount  string `json:"discount"`
	Tax       string `doc:"Added to net prices. Other prices include their tax." json:"tax"`
	Total     string `json:"total"`
	Monthly   string `doc:"The total divided by the months." json:"monthly"`
	Saving    string `doc:"Against the current plan, over the term. Negative if it costs more." json:"saving,omitempty"`

	total money.Amount
}

// Unfit is an offering on sale that does not fit.
type Unfit struct {
	Offering string   `json:"offering"`
	Name     string   `json:"name"`
	Reasons  []Reason `json:"reasons"`
}

// Reason says why an offering does not fit.
type Reason struct {
	Code   string `enum:"not_sold,postpaid_only,speed,users,extra,runs_out,not_rated" json:"code"`
	Detail string `doc:"The rule of sale, the missing extra, or why rating failed." json:"detail,omitempty"`
}

type service struct {
	env     *feature.Env
	billing *runs.Service
	running chan struct{}
}

// Register adds the route and the pages.
func Register(env *feature.Env, bills *runs.Service) {
	s := &service{env: env, billing: bills, running: make(chan struct{}, maxAtOnce)}
	api.Query(env.API, api.Op{Path: Route, ID: "advise-plan", Summary: "Rank offerings by their cost for one buyer", Tag: "Catalog",
		Permission: access.CatalogRead, And: []access.Permission{access.MoneyRead, access.CustomersRead}, Scope: api.Filtered,
		Refs: api.Refs{"subscription": api.SubscriptionRef, "account": api.AccountRef, "customer": api.CustomerRef, "region": api.RegionRef}}, s.advise)
	registerPages(env.Console)
}

func (s *service) advise(ctx context.Context, c *api.Call, in Needs) (Advice, error) {
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	case <-ctx.Done():
		return Advice{}, fault.New(fault.Unavailable, "", "", "the advisor is busy", "try again in a moment")
	}
	q, err := store.Read(ctx, s.env.DB, "advisor.load", func(ctx context.Context, tx store.Tx) (*comparison, error) { return s.load(ctx, tx, c.User, in) })
	if err != nil {
		return Advice{}, err
	}
	return q.rank(ctx)
}
