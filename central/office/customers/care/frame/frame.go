// Package frame is the top of every tab of the customer page: the header, the answer to "does the service work?",
// the balances, and the tabs.
//
//	o, err := frame.Load(r)
//	if err != nil {
//		return err
//	}
//	return r.Render(frame.Title(r, o), frame.Top(r, o), content)
package frame

import (
	"cmp"
	"context"
	"time"

	"github.com/a-h/templ"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("care/frame")

// Register adds the package's translations to the console.
func Register(c *console.Console) { c.Pages(textContext) }

// Load reads the overview of the customer that the page's wildcard {id} names. The pairs are further parameters
// of the route, as name, value.
func Load(r *console.Request, pairs ...string) (*status.Overview, error) {
	var o status.Overview
	return &o, r.Get(web.URL(web.Path("/v1/customers", r.Param("id"), "overview"), pairs...), &o)
}

// Title is the customer's name, or a stand-in for a user who may not see it.
func Title(ctx context.Context, o *status.Overview) string {
	switch {
	case o.Erased:
		return web.T(ctx, "Erased customer")
	case o.Name == "" && len(o.Accounts) > 0:
		return web.T(ctx, "Account {number}", o.Accounts[0].Label())
	}
	return cmp.Or(o.Name, web.T(ctx, "Customer"))
}

// Link returns the address of one of a customer's pages; page is empty for the overview.
func Link(customer, page string, pairs ...string) string {
	if page == "" {
		return web.URL(web.Path("/console/customers", customer), pairs...)
	}
	return web.URL(web.Path("/console/customers", customer, page), pairs...)
}

// HasOpenShift reports whether the user has an open shift at the cash desk.
func HasOpenShift(r *console.Request) bool {
	var current struct{ Shift *struct{} }
	return r.Get("/v1/cash/current-shift", &current) == nil && current.Shift != nil
}

// Top is everything above a tab's own content.
func Top(r *console.Request, o *status.Overview) templ.Component {
	return web.Group(Header(r, o), Summary(r, o), Tabs(r, o))
}

func details(ctx context.Context, o *status.Overview) (out []string) {
	if o.Kind == "company" {
		out = append(out, web.T(ctx, "Company"))
	}
	if len(o.Accounts) == 1 {
		out = append(out, web.T(ctx, "Account {number}", o.Accounts[0].Label()), o.Accounts[0].Region)
	} else if len(o.Accounts) > 1 {
		out = append(out, web.N(ctx, o.AccountCount, "{n} account", "{n} accounts"))
	}
	if branch := importedFrom(o); branch != "" {
		out = append(out, web.T(ctx, "imported from {branch}", branch))
	}
	if o.Phone != "" {
		out = append(out, web.LTR(ctx, o.Phone))
	}
	return append(out, web.T(ctx, "customer since {month}", web.Month(ctx, o.Since)))
}

// importedFrom returns the name of the acquired branch that the customer came from, if any.
func importedFrom(o *status.Overview) (name string) {
	for _, a := range o.Accounts {
		name = cmp.Or(name, a.ImportedFrom)
	}
	return name
}

// Summary says what is wrong and what fixes it, and shows the main figures.
func Summary(r *console.Request, o *status.Overview) templ.Component {
	var parts []templ.Component
	for _, e := range console.Extensions[Alert](r) {
		parts = append(parts, e.Part(e.Words(r), r, o))
	}
	parts = append(parts, notices(r, o)...)
	if list := tiles(r, o); len(list) > 0 {
		parts = append(parts, web.Tiles(list...))
	}
	return web.Group(parts...)
}

const (
	maxBalances = 3
	maxTiles    = 5 // one row; allowances fill what is left of it
)

func tiles(r *console.Request, o *status.Overview) (out []web.Tile) {
	active := o.Active()
	if len(active) > 0 {
		out = append(out, connectionTile(r, o, active))
	}
	balances := 0
	for _, a := range o.Accounts {
		if a.Balance != "" && balances < maxBalances {
			out, balances = append(out, balanceTile(r, o, a)), balances+1
		}
	}
	for _, e := range console.Extensions[Figure](r) {
		if t := e.Part(e.Words(r), r, o); !t.Hide {
			out = append(out, t)
		}
	}
	coming := o.Active()
	for _, e := range console.Extensions[Forecast](r) {
		coming = e.Part(r, o.ID, coming)
	}
	if fee, ok := feeTile(r, o, coming); ok {
		out = append(out, fee)
	}
	for i := range active {
		for k, a := range active[i].Allowances {
			if len(active) <= 2 && (len(out) < maxTiles || i+k == 0) {
				out = append(out, allowanceTile(r, &active[i], a))
			}
		}
	}
	return out
}

func balanceTile(r *console.Request, o *status.Overview, a status.Account) web.Tile {
	t := web.Tile{Label: web.T(r, "Balance"), Value: web.Money(r, a.Balance, a.Currency)}
	if len(o.Accounts) > 1 {
		t.Label = web.T(r, "Balance of account {number}", a.Label())
	}
	if a.Balance[0] == '-' && a.Available == money.Amount(0).String() {
		t.Tone = web.Bad
	}
	if a.Region != "" {
		t.Note = freshness(r, a.Region, a.Live, a.AsOf)
	}
	available := web.Money(r, a.Available, a.Currency)
	if a.Postpaid {
		t.Note = web.Join(r, web.T(r, "{amount} available, limit {limit}", available, web.Money(r, a.CreditLimit, a.Currency)), t.Note)
	} else if a.Promised != "" {
		t.Note = web.Join(r, web.T(r, "{amount} available with a promised payment", available), t.Note)
	}
	return t
}

func freshness(ctx context.Context, region string, live bool, asOf time.Time) string {
	switch {
	case live:
		return web.T(ctx, "Live from {region}", region)
	case asOf.IsZero():
		return web.T(ctx, "Nothing heard from {region} yet", region)
	}
	return web.T(ctx, "As reported by {region} {ago}", region, web.Ago(ctx, asOf))
}

func allowanceTile(ctx context.Context, s *status.Service, a status.Allowance) web.Tile {
	t := web.Tile{Label: AllowanceName(ctx, a), Value: AllowanceLeft(ctx, a), Note: freshness(ctx, s.Region, s.Live, s.AsOf)}
	if !a.Until.IsZero() {
		t.Note = web.T(ctx, "Until {date}", web.Date(ctx, a.Until))
	}
	if a.Left <= 0 {
		t.Tone = web.Warn
	}
	return t
}

// feeTile shows what must be paid now, or else the fees of the next day that has any.
func feeTile(ctx context.Context, o *status.Overview, active []status.Service) (web.Tile, bool) {
	var next *status.Service
	for i := range active {
		s := &active[i]
		if a := o.Account(s.Account); s.ToPay != "" && a.ToPay != "" {
			return web.Tile{Label: web.T(ctx, "To pay now"), Value: web.Money(ctx, a.ToPay, a.Currency), Note: s.Plan.Name, Tone: web.Bad}, true
		}
		if s.NextFee != "" && (next == nil || s.NextFeeAt.Before(next.NextFeeAt)) {
			next = s
		}
	}
	if next == nil || o.Next != "" {
		return web.Tile{}, false
	}
	day, names := web.Date(ctx, next.NextFeeAt), []string{}
	var sum money.Amount
	for i := range active {
		if s := &active[i]; s.NextFee != "" && s.Plan.Currency == next.Plan.Currency && web.Date(ctx, s.NextFeeAt) == day {
			fee, _ := money.Parse(s.NextFee) // written by the route
			sum, names = sum+fee, append(names, s.Plan.Name)
		}
	}
	if len(names) > 2 {
		names = []string{web.N(ctx, len(names), "{n} service", "{n} services")}
	}
	return web.Tile{
		Label: web.T(ctx, "Next fee"), Value: web.Money(ctx, sum.String(), next.Plan.Currency), Note: web.Join(ctx, append([]string{day}, names...)...),
	}, true
}

func connectionTile(ctx context.Context, o *status.Overview, active []status.Service) web.Tile {
	if len(active) > 1 {
		t := web.Tile{Label: web.T(ctx, "Services"), Value: web.Number(ctx, o.InService)}
		if o.Stopped > 0 {
			t.Note = web.T(ctx, "Barred or unpaid: {count}", web.Number(ctx, o.Stopped))
		}
		return t
	}
	s := &active[0]
	t := web.Tile{Label: web.T(ctx, "Connection"), Value: web.T(ctx, "Not connected"), Note: freshness(ctx, s.Region, s.Live, s.AsOf)}
	switch {
	case !s.Live:
		t.Value = web.T(ctx, "Unknown")
	case !s.OnlineSince.IsZero():
		t.Value, t.Tone, t.Note = web.T(ctx, "Online"), web.OK, web.T(ctx, "Since {time}", web.DateTime(ctx, s.OnlineSince))
	}
	return t
}
