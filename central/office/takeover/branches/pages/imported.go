package pages

import (
	"cmp"
	"context"
	"io"
	"net/url"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/internal/web"
)

func isImported(o *status.Overview) bool {
	return slices.ContainsFunc(o.Accounts, func(a status.Account) bool { return a.ImportedFrom != "" })
}

// imported serves a list of a customer's history from before the migration, one account at a time.
func imported[T any](r *console.Request, route string, columns []web.Column[T]) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	var accounts []web.Option
	for _, a := range o.Accounts {
		if a.ImportedFrom != "" {
			accounts = append(accounts, web.Option{Value: a.ID, Label: a.Label()})
		}
	}
	list := console.List[T]{
		Title: frame.Title(r, o), Header: frame.Top(r, o), Columns: columns, Personal: true,
		Empty: web.T(r, "Nothing was imported from an old system."),
	}
	if len(accounts) == 0 {
		return r.Render(list.Title, list.Header, card("", web.Empty(list.Empty)))
	}
	if len(accounts) > 1 {
		list.Filters = []web.Field{{Name: "account", Label: web.T(r, "Account"), Options: accounts, Required: true}}
	}
	account := accounts[max(slices.IndexFunc(accounts, func(a web.Option) bool { return a.Value == r.Query("account") }), 0)].Value
	list.Above = web.Tabs(web.T(r, "Old system"),
		web.NavLink{Label: web.T(r, "Payments and charges"), Href: frame.Link(o.ID, "imported"), Hide: !r.Can(access.MoneyRead)},
		web.NavLink{Label: web.T(r, "Old sessions"), Href: frame.Link(o.ID, "imported-sessions"), Hide: !r.Can(access.SessionsRead)})
	var origin branches.Origin
	list.Fetch = func(query url.Values) (api.List[T], error) {
		query.Del("account")
		page := branches.Imported[T]{Origin: &origin}
		err := r.Get(web.Path("/v1/accounts", account, route)+"?"+query.Encode(), &page)
		return api.List[T]{Items: page.Items, Next: page.Next}, err
	}
	list.Lead = templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		text := web.T(ctx, "Contract {number} moved on {date}. These are the old system's records.",
			cmp.Or(origin.Number, origin.SourceID), web.Date(ctx, origin.LoadedAt))
		if origin.RolledBack {
			text = web.T(ctx, "The account was handed back to the old system.")
		}
		return web.Notice(web.Info, web.T(ctx, "Imported from {branch}.", origin.BranchName), web.Join(ctx, text, origin.Note)).Render(ctx, w)
	})
	return list.Serve(r)
}

func importedMoney(r *console.Request) error {
	type row = branches.Entry
	v := &view{Request: r}
	return imported(r, "imported-history", []web.Column[row]{
		{Title: web.T(r, "Date"), Cell: func(e row) web.Cell { return web.TimeCell(r, e.At) }},
		{Title: web.T(r, "Type"), Cell: func(e row) web.Cell { return web.Text(web.Join(r, v.word(e.Side), v.word(e.Kind), e.Number)) }},
		{Title: web.T(r, "Amount"), Numeric: true, Cell: func(e row) web.Cell {
			c := web.MoneyCell(r, e.Amount, string(e.Currency))
			if e.Open != "" && e.Open != "0.00" {
				c.Note = web.T(r, "{amount} unpaid at the cut-over", web.Money(r, e.Open, string(e.Currency)))
			}
			return c
		}},
		{Title: web.T(r, "Note"), Cell: func(e row) web.Cell { return web.Text(web.Join(r, e.Note, e.Reference, e.Employee)) }},
		{Title: web.T(r, "Source row"), Cell: func(e row) web.Cell { return web.ID(e.Source) }},
	})
}

func importedSessions(r *console.Request) error {
	type row = branches.Session
	bytes := func(n int64) web.Cell { return web.Cell{Text: web.Bytes(r, n), Export: itoa(n), NoWrap: true} }
	return imported(r, "imported-sessions", []web.Column[row]{
		{Title: web.T(r, "Started"), Cell: func(s row) web.Cell { return web.TimeCell(r, s.StartedAt) }},
		{Title: web.T(r, "Ended"), Cell: func(s row) web.Cell {
			if s.StoppedAt == nil {
				return web.Cell{}
			}
			return web.TimeCell(r, *s.StoppedAt)
		}},
		{Title: web.T(r, "Login"), Cell: func(s row) web.Cell { return web.ID(s.Login) }},
		{Title: web.T(r, "IP address"), Cell: func(s row) web.Cell { return web.ID(s.Address).WithNote(s.MAC) }},
		{Title: web.T(r, "Received"), Numeric: true, Cell: func(s row) web.Cell { return bytes(s.DownBytes) }},
		{Title: web.T(r, "Sent"), Numeric: true, Cell: func(s row) web.Cell { return bytes(s.UpBytes) }},
		{Title: web.T(r, "Source row"), Cell: func(s row) web.Cell { return web.ID(s.Source) }},
	})
}
