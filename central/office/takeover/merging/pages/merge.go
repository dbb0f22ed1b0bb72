package pages

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/merging"
	"meridian/internal/web"
)

// mergePage asks for the customer who stays, unless the parameter into names one, and then shows the preview.
func mergePage(r *console.Request) error {
	id, into := r.Param("id"), r.Query("into")
	route := web.Path("/v1/customers", id)
	if r.Submitted() && r.Submit(route+"/merge", merging.MergeRequest{Into: into, Reason: r.Form.Get("reason")}, nil) {
		return r.Redirect(frame.Link(into, ""), web.T(r, "The customers were merged."))
	}
	var duplicate records.Record
	if err := r.Get(route, &duplicate); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Merge customers"), Back: web.Action{Label: nameOf(&duplicate), Href: frame.Link(id, "")}}
	if into == "" {
		return choose(r, head)
	}
	head.Actions = []web.Action{{Label: web.T(r, "Keep the other record"), Href: frame.Link(into, "merge", "into", id)}}
	var preview merging.MergePreview
	switch err := r.Get(web.URL(route+"/merge-preview", "into", into), &preview); {
	case fault.Is(err, fault.Conflict), fault.Is(err, fault.Invalid):
		return r.Render(head.Title, web.Header(head), web.Notice(web.Bad, web.T(r, "These customers cannot be merged."), r.Explain(err)))
	case err != nil:
		return err
	}
	return r.Render(head.Title, web.Header(head),
		previewCards(comparison(r, &preview), accountTable(r, preview.Accounts), r.Form, head.Back.Href, r.Can(access.CustomersWrite)))
}

func choose(r *console.Request, head web.Head) error {
	type row = records.Summary
	var found records.Page
	if q := r.Query("q"); q != "" {
		if err := r.Get(web.URL("/v1/customers", "q", q, "limit", "20"), &found); err != nil {
			return err
		}
	}
	table := web.Table([]web.Column[row]{
		{Title: web.T(r, "Customer"), Cell: func(c row) web.Cell {
			return web.Link(nameOf(&c.Record), frame.Link(r.Param("id"), "merge", "into", c.ID))
		}},
		{Title: web.T(r, "Account"), Cell: func(c row) web.Cell {
			return web.Text(strings.Join(db.Column(c.Accounts, func(a records.Account) string { return a.Number }), ", "))
		}},
		{Title: web.T(r, "Region"), Cell: func(c row) web.Cell { return web.Text(strings.Join(c.Regions, ", ")) }},
	}, slices.DeleteFunc(found.Items, func(c row) bool { return c.ID == r.Param("id") }), web.T(r, "Find the customer who stays."))
	return r.Render(head.Title, web.Header(head), search(web.Field{Name: "q", Label: web.T(r, "Find"), Type: "search"}, table))
}

// line is a field of the duplicate, of the customer who stays, and of the result.
type line struct {
	label string
	of    func(*records.Record) string
}

func comparison(ctx context.Context, p *merging.MergePreview) templ.Component {
	list := func(values ...string) string {
		return strings.Join(db.Column(values, func(v string) string { return web.LTR(ctx, v) }), ", ")
	}
	side := func(title string, r *records.Record) web.Column[line] {
		return web.Column[line]{Title: title, Cell: func(l line) web.Cell { return web.Text(cmp.Or(l.of(r), web.None)) }}
	}
	return web.Table([]web.Column[line]{
		{Title: web.T(ctx, "Field"), Cell: func(l line) web.Cell { return web.Text(l.label) }},
		side(web.T(ctx, "Duplicate, to be closed"), &p.Duplicate), side(web.T(ctx, "Customer who stays"), &p.Into),
		side(web.T(ctx, "After the merge"), &p.Result),
	}, []line{
		{web.T(ctx, "Name"), nameOf},
		{web.T(ctx, "Phone"), func(r *records.Record) string { return list(r.Phones...) }},
		{web.T(ctx, "E-mail"), func(r *records.Record) string { return list(r.Emails...) }},
		{web.T(ctx, "Address"), func(r *records.Record) string {
			return strings.Join(db.Column(r.Addresses, func(a records.Address) string { return strings.TrimSpace(a.Street + " " + a.City) }), ", ")
		}},
		{web.T(ctx, "Identity document"), func(r *records.Record) string { return cmp.Or(r.Document, &records.Document{}).Number }},
		{web.T(ctx, "Tax number"), func(r *records.Record) string { return r.TaxNumber }},
		{web.T(ctx, "Segment"), func(r *records.Record) string { return r.Segment }},
		{web.T(ctx, "Own fields"), func(r *records.Record) string {
			var pairs []string
			for _, values := range []map[string]string{r.Own, r.OwnPersonal} {
				for _, key := range slices.Sorted(maps.Keys(values)) {
					pairs = append(pairs, key+": "+values[key])
				}
			}
			return list(pairs...)
		}},
	}, "")
}

func accountTable(r *console.Request, accounts []merging.MergedAccount) templ.Component {
	type row = merging.MergedAccount
	return web.Table([]web.Column[row]{
		{Title: web.T(r, "Account"), Cell: func(a row) web.Cell { return web.ID(cmp.Or(a.Number, a.ID)) }},
		{Title: web.T(r, "Belongs to"), Cell: func(a row) web.Cell {
			if a.Moves {
				return web.Text(web.T(r, "Duplicate, to be closed"))
			}
			return web.Text(web.T(r, "Customer who stays"))
		}},
		{Title: web.T(r, "Region"), Cell: func(a row) web.Cell { return web.Text(a.Region) }},
		{Title: web.T(r, "Legal entity"), Cell: func(a row) web.Cell { return web.Text(a.Entity) }},
		{Title: web.T(r, "Balance"), Numeric: true, Hide: !r.Can(access.MoneyRead),
			Cell: func(a row) web.Cell { return web.MoneyCell(r, a.Balance, a.Currency) }},
	}, accounts, web.T(r, "Neither has an account."))
}
