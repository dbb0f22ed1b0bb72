// Package pages is the console's pages for terminals and agents: their settings, payments, days and differences.
package pages

import (
	"cmp"
	"context"
	"encoding/base64"
	"io"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/terminals"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/web"
)

const textContext = web.Context("terminals/pages")

const (
	homePath        = "/console/terminals"
	newPath         = homePath + "/new"
	agentsPath      = homePath + "/agents"
	differencesPath = homePath + "/differences"
	agentsAPI       = "/v1/terminals/agents"
	differencesAPI  = "/v1/terminals/differences"
)

// Register adds the pages.
func Register(c *console.Console) {
	p, need := c.Pages(textContext), access.BankImport
	p.Get(homePath, need, agentsPage)
	p.Form(newPath, access.ChannelsManage, newPage)
	p.Form(agentsPath+"/{id}/settings", access.ChannelsManage, ofAgent(settingsPage))
	p.Get(agentsPath+"/{id}", need, ofAgent(daysPage))
	p.Get(agentsPath+"/{id}/payments", need, ofAgent(paymentsPage))
	p.Get(agentsPath+"/{id}/differences", need, ofAgent(differencesPage))
	p.Form(agentsPath+"/{id}/upload", need, ofAgent(uploadPage))
	p.Form(differencesPath+"/{id}", need, differencePage)
}

// ofAgent gives a page the agent that its path names.
func ofAgent(page func(*console.Request, *terminals.Agent) error) console.Handler {
	return func(r *console.Request) error {
		var a terminals.Agent
		if err := r.Get(web.Path(agentsAPI, r.Param("id")), &a); err != nil {
			return err
		}
		return page(r, &a)
	}
}

func agentTag(ctx context.Context, a *terminals.Agent) web.Cell {
	if a.Disabled {
		return web.Tag(web.Neutral, web.T(ctx, "Turned off"))
	}
	return web.Tag(web.OK, web.T(ctx, "Takes payments"))
}

// top is the header and the tabs of an agent's pages.
func top(r *console.Request, a *terminals.Agent) templ.Component {
	base, reconciles := web.Path(agentsPath, a.ID), r.Can(access.BankImport)
	var tabs []web.NavLink
	if reconciles {
		tabs = []web.NavLink{
			{Label: web.T(r, "Days"), Href: base}, {Label: web.T(r, "Differences"), Href: base + "/differences"},
			{Label: web.T(r, "Payments"), Href: base + "/payments"},
		}
	}
	if r.Can(access.ChannelsManage) {
		tabs = append(tabs, web.NavLink{Label: web.T(r, "Settings"), Href: base + "/settings"})
	}
	return web.Group(web.Header(web.Head{Title: a.Name, Tags: []web.Cell{agentTag(r, a)},
		Back:    web.Action{Label: web.T(r, "Terminals and agents"), Href: homePath},
		Actions: []web.Action{{Label: web.T(r, "Upload registry"), Href: base + "/upload", Primary: true, Hide: !reconciles}}}), web.Tabs(a.Name, tabs...))
}

// count is a number that links to what it counts.
func count(ctx context.Context, n int, href string) web.Cell {
	c := web.Cell{Text: web.Number(ctx, n), Export: strconv.Itoa(n)}
	if n > 0 {
		c.Href = href
	}
	return c
}

func dayCell(ctx context.Context, day string) web.Cell {
	return web.Cell{Text: web.Day(ctx, day), Export: day, NoWrap: true}
}

func accountCell(customer, number, id string) web.Cell {
	if customer == "" {
		return web.Cell{}
	}
	return web.Link(cmp.Or(number, id), frame.Link(customer, ""))
}

func agentsPage(r *console.Request) error {
	type item = terminals.Agent
	return console.List[item]{
		Title: web.T(r, "Terminals and agents"), Path: agentsAPI, NoExport: true,
		Empty:   web.T(r, "No agent is set up. An agent is a terminal network or a bank that reports payments by the OSMP protocol."),
		Actions: []web.Action{{Label: web.T(r, "New agent"), Href: newPath, Primary: true, Hide: !r.Can(access.ChannelsManage)}},
		Columns: []web.Column[item]{
			{Title: web.T(r, "Name"), Cell: func(a item) web.Cell { return web.Link(a.Name, web.Path(agentsPath, a.ID)).WithNote(a.ID) }},
			{Title: web.T(r, "Currency"), Cell: func(a item) web.Cell { return web.ID(string(a.Currency)) }},
			{Title: web.T(r, "Open differences"), Numeric: true, Cell: func(a item) web.Cell {
				return count(r, a.Open, web.URL(web.Path(agentsPath, a.ID, "differences"), "state", "open"))
			}},
			{Title: web.T(r, "Status"), Cell: func(a item) web.Cell { return agentTag(r, &a) }},
		},
	}.Serve(r)
}

func dayTag(ctx context.Context, state string) web.Cell {
	switch state {
	case terminals.Running:
		return web.Tag(web.Neutral, web.T(ctx, "Not over yet"))
	case terminals.NoRegistry:
		return web.Tag(web.Warn, web.T(ctx, "No registry"))
	case terminals.Differs:
		return web.Tag(web.Bad, web.T(ctx, "Differences"))
	case terminals.Changed:
		return web.Tag(web.Warn, web.T(ctx, "Changed: upload the registry again"))
	}
	return web.Tag(web.OK, web.T(ctx, "Reconciled"))
}

func daysPage(r *console.Request, a *terminals.Agent) error {
	type item = terminals.Day
	base, currency := web.Path(agentsPath, a.ID), string(a.Currency)
	return console.List[item]{
		Title: a.Name, Path: web.Path(agentsAPI, a.ID, "days"), Header: top(r, a), Empty: web.T(r, "This agent has reported no payment yet."),
		Columns: []web.Column[item]{
			{Title: web.T(r, "Date"), Cell: func(d item) web.Cell { return dayCell(r, d.Day) }},
			{Title: web.T(r, "Payments"), Numeric: true, Cell: func(d item) web.Cell { return count(r, d.Payments, web.URL(base+"/payments", "day", d.Day)) }},
			{Title: web.T(r, "Booked"), Numeric: true, Cell: func(d item) web.Cell { return web.MoneyCell(r, d.Total, currency) }},
			{Title: web.T(r, "By the agent"), Numeric: true, Cell: func(d item) web.Cell { return web.MoneyCell(r, d.ListedTotal, currency) }},
			{Title: web.T(r, "Open differences"), Numeric: true, Cell: func(d item) web.Cell {
				return count(r, d.Open, web.URL(base+"/differences", "day", d.Day, "state", "open"))
			}},
			{Title: web.T(r, "Status"), Cell: func(d item) web.Cell { return dayTag(r, d.State).WithNote(d.UploadedBy) }},
		},
	}.Serve(r)
}

func paymentsPage(r *console.Request, a *terminals.Agent) error {
	type item = terminals.Payment
	currency := string(a.Currency)
	return console.List[item]{
		Title: a.Name, Path: web.Path(agentsAPI, a.ID, "payments"), Header: top(r, a),
		Empty: web.T(r, "This agent has reported no payment yet."), Personal: true,
		Filters: []web.Field{{Name: "day", Label: web.T(r, "Date"), Type: "date"}, {Name: "txn_id", Label: web.T(r, "Agent's number"), Type: "numeric"}},
		Columns: []web.Column[item]{
			{Title: web.T(r, "Date"), Cell: func(p item) web.Cell { return dayCell(r, p.Day) }},
			{Title: web.T(r, "Agent's number"), Cell: func(p item) web.Cell { return web.ID(p.TxnID) }},
			{Title: web.T(r, "Our number"), Cell: func(p item) web.Cell { return web.ID(p.PrvTxn) }},
			{Title: web.T(r, "Account"), Cell: func(p item) web.Cell { return accountCell(p.Customer, p.Number, p.Account) }},
			{Title: web.T(r, "Amount"), Numeric: true, Cell: func(p item) web.Cell { return web.MoneyCell(r, p.Amount, currency) }},
			{Title: web.T(r, "After corrections"), Numeric: true, Cell: func(p item) web.Cell { return web.MoneyCell(r, p.Net, currency) }},
			{Title: web.T(r, "Received"), Cell: func(p item) web.Cell { return web.TimeCell(r, p.At) }},
		},
	}.Serve(r)
}

func uploadPage(r *console.Request, a *terminals.Agent) error {
	if r.Submitted() {
		var day terminals.Day
		if content, ok := uploaded(r); ok && r.Submit(web.Path(agentsAPI, a.ID, "registries"),
			terminals.Upload{Day: r.Form.Get("day"), Content: content}, &day) {
			if day.Open == 0 {
				return r.Redirect(web.Path(agentsPath, a.ID), web.T(r, "The registry leaves no open difference."))
			}
			return r.RedirectWith(web.URL(web.Path(agentsPath, a.ID, "differences"), "day", day.Day, "state", "open"), web.Warn,
				web.T(r, "The registry differs from the payments. Raise the differences with the agent."))
		}
	}
	return r.Render(web.T(r, "Upload registry"), top(r, a), uploadForm(r.Form, web.Path(agentsPath, a.ID)))
}

// uploaded returns the file in base64. It is cut just above the limit, which the route then refuses.
func uploaded(r *console.Request) (string, bool) {
	var data []byte
	file, _, err := r.HTTP.FormFile("content")
	if err == nil {
		defer func() { _ = file.Close() }()
		data, err = io.ReadAll(io.LimitReader(file, osmp.MaxRegistryBytes+1))
	}
	if err != nil {
		r.Form.Fail("content", web.T(r, "Choose a file."))
	}
	return base64.StdEncoding.EncodeToString(data), err == nil
}
