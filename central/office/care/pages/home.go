package pages

import (
	"cmp"
	"context"
	"time"

	"github.com/a-h/templ"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/care/frame"
	"meridian/central/office/console"
	"meridian/central/office/customers"
	"meridian/internal/web"
)

// homePage gives each role its start: the cards whose data the user may read.
func homePage(r *console.Request) error {
	var main, side []templ.Component
	if r.Can(access.CustomersRead) {
		focus := !r.Can(access.ReportsRead) // it would scroll the dashboard out of view
		main = append(main, when(r.CanOpen(console.SearchPath), inside(web.Card(web.T(r, "Find a customer")), homeSearch(focus))), unpaidCard(r))
		if r.Can(access.PaymentsTake) && r.Can(access.MoneyRead) {
			main = append(main, paymentsCard(r))
		}
		main = append(main, newCustomersCard(r))
		side = append(side, when(r.Can(access.ServicesWrite) || r.Can(access.NetworkRead), waitingOrdersCard(r)))
	}
	side = append([]templ.Component{regionsCard(r)}, side...)
	if links := shortcuts(r); len(main) == 0 {
		main = append(main, links)
	} else {
		side = append(side, links)
	}
	title := web.T(r, "Home")
	head := web.Head{Title: title, Actions: []web.Action{
		{Label: web.T(r, "New customer"), Href: "/console/customers/new", Primary: true, Hide: !r.CanOpen("/console/customers/new")},
	}}
	return r.Render(title, web.Header(head), firstSteps(r), approvalsNotice(r), r.HomeSections(),
		inside(web.Columns(), inside(web.Stack(), main...), inside(web.Stack(), side...)))
}

// firstSteps names what a new installation lacks before anyone can log in, to those who can add it.
func firstSteps(r *console.Request) templ.Component {
	var plans api.List[struct{}]
	var registry struct {
		NAS []struct{} `json:"nas"`
	}
	noPlan := r.Can(access.CatalogWrite) && r.Get("/v1/catalog/offerings?limit=1", &plans) == nil && len(plans.Items) == 0
	noNAS := r.Can(access.NASWrite) && r.Get("/v1/nas?limit=1", &registry) == nil && len(registry.NAS) == 0
	return web.Group(
		when(noPlan, web.Notice(web.Info, "", web.T(r, "No plan is published yet. Customers need one to get a service."),
			web.Action{Label: web.T(r, "Plans and prices"), Href: "/console/catalog"})),
		when(noNAS, web.Notice(web.Info, "", web.T(r, "No NAS is registered yet, so nobody can log in. Add one on its region's page."),
			web.Action{Label: web.T(r, "Regions"), Href: "/console/regions"})))
}

func approvalsNotice(r *console.Request) templ.Component {
	var count struct {
		Waiting int `json:"waiting"`
	}
	if !r.CanOpen("/console/approvals") || r.Get("/v1/approvals/count", &count) != nil || count.Waiting == 0 {
		return nil
	}
	return web.Notice(web.Warn, "", web.N(r, count.Waiting, "{n} request waits for your approval.", "{n} requests wait for your approval."),
		web.Action{Label: web.T(r, "Review"), Href: "/console/approvals"})
}

// listCard shows the first rows of a list, and links the page that has all of them.
func listCard[T any](r *console.Request, title, route, query, empty string, columns []web.Column[T]) templ.Component {
	var list api.List[T]
	err := r.Get("/v1/"+route+"?limit=5&"+query, &list)
	all := web.Action{Label: web.T(r, "Show all"), Href: "/console/" + route + "?" + query, Hide: len(list.Items) == 0 || !r.CanOpen("/console/"+route)}
	return inside(web.Card(title, all), orProblem(r, err, web.Table(columns, list.Items, empty)))
}

func customerLink(ctx context.Context, id, name, accountNumber string) web.Cell {
	if name == "" && accountNumber != "" {
		name = web.T(ctx, "Account {number}", accountNumber)
	}
	return web.Link(cmp.Or(name, web.T(ctx, "Customer")), frame.Link(id, ""))
}

func unpaidCard(r *console.Request) templ.Component {
	type item = customers.Subscription
	return listCard(r, web.T(r, "Unpaid services"), "subscriptions", "status=unpaid", web.T(r, "No service is stopped for an unpaid fee."), []web.Column[item]{
		{Title: web.T(r, "Customer"), Cell: func(s item) web.Cell { return customerLink(r, s.Customer, s.CustomerName, s.AccountNumber) }},
		{Title: web.T(r, "Login"), Hide: !r.Can(access.PersonalRead), Cell: func(s item) web.Cell { return web.ID(s.Login) }},
		{Title: web.T(r, "Region"), Cell: func(s item) web.Cell { return web.Text(s.Home) }},
		{Hide: !r.Can(access.PaymentsTake), Cell: func(s item) web.Cell {
			return web.Link(web.T(r, "Take payment"), frame.Link(s.Customer, "pay", "account", s.Account))
		}},
	})
}

func paymentsCard(r *console.Request) templ.Component {
	type item = customers.Payment
	return listCard(r, web.T(r, "Latest payments"), "payments", "", web.T(r, "No payment has been taken yet."), []web.Column[item]{
		{Title: web.T(r, "Customer"), Cell: func(p item) web.Cell { return customerLink(r, p.Customer, p.CustomerName, p.AccountNumber) }},
		{Title: web.T(r, "Date"), Cell: func(p item) web.Cell { return web.TimeCell(r, p.At) }},
		{Title: web.T(r, "Method"), Cell: func(p item) web.Cell { return web.Text(methodName(r, p.Method)) }},
		{Title: web.T(r, "Amount"), Numeric: true, Cell: func(p item) web.Cell { return web.MoneyCell(r, p.Amount, p.Currency) }},
	})
}

func newCustomersCard(r *console.Request) templ.Component {
	type item = customers.Summary
	return listCard(r, web.T(r, "Newest customers"), "customers", "sort=-created", web.T(r, "There are no customers yet."), []web.Column[item]{
		{Title: web.T(r, "Customer"), Cell: func(c item) web.Cell {
			if len(c.Accounts) == 0 {
				return customerLink(r, c.ID, c.Name, "")
			}
			return customerLink(r, c.ID, c.Name, c.Accounts[0].Number)
		}},
		{Title: web.T(r, "Region"), Cell: func(c item) web.Cell { return web.Text(web.Join(r, c.Regions...)) }},
		{Title: web.T(r, "Date"), Cell: func(c item) web.Cell { return web.TimeCell(r, c.CreatedAt) }},
	})
}

func waitingOrdersCard(r *console.Request) templ.Component {
	type item = customers.Order
	return listCard(r, web.T(r, "Orders that wait for a region"), "orders", "status=open&no_scheduled=true", web.T(r, "No order is waiting."), []web.Column[item]{
		{Title: web.T(r, "Customer"), Cell: func(o item) web.Cell {
			return customerLink(r, o.Customer, o.CustomerName, o.AccountNumber).WithNote(web.Join(r, frame.OrderName(r, o.Action), o.Region))
		}},
		{Title: web.T(r, "Date"), Cell: func(o item) web.Cell { return web.TimeCell(r, o.PlacedAt) }},
	})
}

// region is what these pages need of GET /v1/regions.
type region struct {
	Name    string    `json:"name"`
	Revoked bool      `json:"revoked"`
	HeardAt time.Time `json:"heard_at"`
	Link    *struct {
		Connected bool `json:"connected"`
	} `json:"link"`
}

func readRegions(r *console.Request) ([]region, error) {
	var list struct {
		Regions []region `json:"regions"`
	}
	err := r.Get("/v1/regions", &list)
	return list.Regions, err
}

func regionsCard(r *console.Request) templ.Component {
	regions, err := readRegions(r)
	all := web.Action{Label: web.T(r, "Show all"), Href: "/console/regions", Hide: !r.CanOpen("/console/regions")}
	return inside(web.Card(web.T(r, "Regions"), all), orProblem(r, err, web.Table([]web.Column[region]{
		{Title: web.T(r, "Region"), Cell: func(g region) web.Cell { return web.Text(g.Name) }},
		{Title: web.T(r, "Status"), Cell: func(g region) web.Cell {
			switch {
			case g.Revoked:
				return web.Tag(web.Neutral, web.T(r, "Closed"))
			case g.Link != nil && g.Link.Connected:
				return web.Tag(web.OK, web.T(r, "Connected"))
			case g.HeardAt.IsZero():
				return web.Tag(web.Warn, web.T(r, "Not connected"))
			}
			return web.Tag(web.Bad, web.T(r, "Offline")).WithNote(web.T(r, "Last heard {ago}", web.Ago(web.RealTime(r), g.HeardAt)))
		}},
	}, regions, web.T(r, "There are no regions yet."))))
}

// shortcuts links the tasks of the roles that do not work with customers all day.
func shortcuts(r *console.Request) templ.Component {
	var links []templ.Component
	for _, l := range []web.Action{
		{Label: web.T(r, "Plans and prices"), Href: "/console/catalog"},
		{Label: web.T(r, "Who is online"), Href: "/console/sessions"},
		{Label: web.T(r, "Why logins fail"), Href: "/console/logins"},
		{Label: web.T(r, "Who had an IP address"), Href: "/console/ip-lookup"},
		{Label: web.T(r, "Who changed what"), Href: "/console/audit"},
		{Label: web.T(r, "Approvals"), Href: "/console/approvals"},
	} {
		if r.CanOpen(l.Href) {
			links = append(links, web.Button(l))
		}
	}
	return when(len(links) > 0, inside(web.Card(web.T(r, "Shortcuts")), row("row", links...)))
}
