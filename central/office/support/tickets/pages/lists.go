package pages

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/web"
)

type ticket = tickets.Ticket

// alerts puts warnings, breaches and proposed credits on every page of those who can act on them.
func alerts(r *console.Request) (tags []web.Cell) {
	var n tickets.Counts
	if r.Get("/v1/tickets/counts", &n) != nil {
		return nil
	}
	add := func(count int, tone web.Tone, text, show string) {
		if count > 0 {
			tags = append(tags, web.Cell{Tone: tone, Text: web.T(r, text, web.Number(r, count)), Href: web.URL(listPath, "show", show)})
		}
	}
	add(n.Breach, web.Bad, web.Mark("Overdue tickets: {count}"), sla.Breach)
	add(n.Warning, web.Warn, web.Mark("Tickets due soon: {count}"), sla.Warning)
	if r.Can(access.BalancesAdjust) {
		add(n.Penalties, web.Info, web.Mark("SLA credits: {count}"), "penalty")
	}
	return tags
}

func home(r *console.Request) templ.Component {
	var n tickets.Counts
	if r.Get("/v1/tickets/counts", &n) != nil || n.Open == 0 {
		return nil
	}
	tile := func(label string, count int, show string) web.Tile {
		return web.Tile{Label: label, Value: web.Number(r, count), Href: web.URL(listPath, "show", show)}
	}
	return web.Tiles(tile(web.T(r, "My tickets"), n.Mine, "mine"), tile(web.T(r, "Unassigned tickets"), n.Unassigned, "unassigned"),
		tile(web.T(r, "Overdue tickets"), n.Breach, sla.Breach), tile(web.T(r, "Open disputes"), n.Disputes, "dispute"))
}

func title(ctx context.Context, t *ticket) string {
	return cmp.Or(t.Subject, web.T(ctx, "Ticket {number}", t.ID))
}

func customerCell(ctx context.Context, t *ticket) web.Cell {
	if t.Customer == "" {
		return web.Text(web.T(ctx, "Unknown sender")).WithNote(t.Sender)
	}
	return web.Link(cmp.Or(t.CustomerName, web.T(ctx, "Customer")), frame.Link(t.Customer, ""))
}

func clockName(ctx context.Context, clock string) string {
	if clock == sla.Response {
		return web.T(ctx, "First response")
	}
	return web.T(ctx, "Resolution")
}

func columns(ctx context.Context, list choices, oneCustomer bool) []web.Column[ticket] {
	return []web.Column[ticket]{
		{Title: web.T(ctx, "Number"), Cell: func(t ticket) web.Cell { return web.ID(t.ID) }},
		{Title: web.T(ctx, "Subject"), Cell: func(t ticket) web.Cell {
			return web.Link(title(ctx, &t), web.Path(listPath, t.ID)).WithNote(list.name(ctx, tickets.Queue, t.Queue))
		}},
		{Title: web.T(ctx, "Customer"), Hide: oneCustomer, Cell: func(t ticket) web.Cell { return customerCell(ctx, &t) }},
		{Title: web.T(ctx, "Deadline"), Cell: func(t ticket) web.Cell {
			name, clock := sla.Response, t.Response
			if clock.Stopped {
				name, clock = sla.Resolution, t.Resolution
			}
			cell := tickets.ClockCell(ctx, clock)
			return cell.WithNote(web.Join(ctx, clockName(ctx, name), cell.Note))
		}},
		{Title: web.T(ctx, "Priority"), Cell: func(t ticket) web.Cell { return priorityCell(ctx, t.Priority) }},
		{Title: web.T(ctx, "Status"), Cell: func(t ticket) web.Cell { return tickets.StateTag(ctx, t.State) }},
		{Title: web.T(ctx, "Assignee"), Cell: func(t ticket) web.Cell { return web.Text(t.Assignee) }},
	}
}

// applyView turns the page's parameter show into the route's filters. A number is looked up among all tickets.
func applyView(r *console.Request, query url.Values) {
	switch show := cmp.Or(query.Get("show"), tickets.Open); {
	case query.Has("number"), show == "all":
	case show == tickets.Open, show == tickets.Waiting, show == tickets.Closed:
		query.Set("state", show)
	case show == "mine":
		query.Set("state", tickets.Open)
		query.Set("assignee", r.User.Login)
	case show == "dispute", show == "penalty":
		query.Set("only", show)
	default:
		query.Set("state", tickets.Open)
		query.Set("only", show)
	}
	query.Del("show")
}

func listPage(r *console.Request) error {
	list, err := loadChoices(r)
	if err != nil {
		return err
	}
	show := web.Field{Name: "show", Label: web.T(r, "Show"), Options: []web.Option{
		{Label: web.T(r, "Open tickets")}, {Value: "mine", Label: web.T(r, "My tickets")}, {Value: "unassigned", Label: web.T(r, "Unassigned tickets")},
		{Value: sla.Breach, Label: web.T(r, "Overdue tickets")}, {Value: sla.Warning, Label: web.T(r, "Tickets due soon")},
		{Value: "unknown", Label: web.T(r, "Unknown sender")}, {Value: "dispute", Label: web.T(r, "Open disputes")},
		{Value: "penalty", Label: web.T(r, "Proposed SLA credits")},
		{Value: tickets.Waiting, Label: tickets.StateTag(r, tickets.Waiting).Text},
		{Value: tickets.Closed, Label: web.T(r, "Closed tickets")}, {Value: "all", Label: web.T(r, "All tickets")},
	}}
	ids := func(x ticket) []string { return []string{x.Customer} }
	return idfile.WithIDs(ids, console.List[ticket]{
		Title: web.T(r, "Tickets"), Personal: true, Live: refresh, Columns: columns(r, list, false), Above: home(r),
		Empty:   web.T(r, "No ticket needs an answer. Use New ticket to record a call."),
		Filters: []web.Field{show, list.field(r, tickets.Queue, ""), priorityField(r), {Name: "number", Label: web.T(r, "Number"), Type: "numeric"}},
		Actions: []web.Action{
			{Label: web.T(r, "New ticket"), Href: listPath + "/new", Primary: true, Hide: !r.Can(access.TicketsWrite)},
			{Label: web.T(r, "Ticket settings"), Href: settingsPath, Hide: !r.Can(access.TicketsConfigure) || r.User.Limited()},
		},
		Fetch: func(query url.Values) (page api.List[ticket], err error) {
			applyView(r, query)
			err = r.Get("/v1/tickets?"+query.Encode(), &page)
			return page, err
		},
	}).Serve(r)
}

func customerPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	list, err := loadChoices(r)
	if err != nil {
		return err
	}
	var policies []web.Fact
	for i := range o.Accounts {
		a, p := &o.Accounts[i], sla.Policy{}
		if err := r.Get(web.Path("/v1/accounts", a.ID, "sla-policy"), &p); err != nil {
			return err
		}
		cell := web.Text(web.T(r, p.Name))
		if r.Can(access.TicketsConfigure) {
			cell.Href = frame.Link(o.ID, "sla", "account", a.ID)
		}
		policies = append(policies, web.Fact{Label: web.T(r, "SLA policy of account {number}", a.Label()), Value: cell})
	}
	add := web.Action{Label: web.T(r, "New ticket"), Href: frame.Link(o.ID, "new-ticket"), Hide: !r.Can(access.TicketsWrite) || o.Erased}
	return console.List[ticket]{
		Title: frame.Title(r, o), Header: frame.Top(r, o), Path: web.URL("/v1/tickets", "customer", o.ID), Personal: true, Columns: columns(r, list, true),
		Above: inside(web.Card(web.T(r, "Tickets"), add), web.Facts(policies...)), Empty: web.T(r, "The customer has no tickets."),
	}.Serve(r)
}

// chooseCustomer lets the user search for a customer. next gives the address that choosing one opens.
func chooseCustomer(r *console.Request, heading string, next func(customer string) string) error {
	type row = records.Record
	return console.List[row]{
		Title: heading, NoExport: true, Empty: web.T(r, "Find the customer first."),
		Filters: []web.Field{{Name: "q", Label: web.T(r, "Name, phone, login or account"), Type: "search", Autofocus: true}},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Customer"), Cell: func(c row) web.Cell { return web.Link(cmp.Or(c.Name, c.ID), next(c.ID)) }},
			{Title: web.T(r, "Contacts"), Cell: func(c row) web.Cell { return web.ID(strings.Join(slices.Concat(c.Phones, c.Emails), ", ")) }},
		},
		Fetch: func(query url.Values) (page api.List[row], err error) {
			if query.Has("q") {
				err = r.Get("/v1/customers?"+query.Encode(), &page)
			}
			return page, err
		},
	}.Serve(r)
}
