package books

import (
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func periodsPage(r *console.Request) error {
	type row = AccountingPeriod
	return console.List[row]{Title: web.T(r, "Periods"), Path: "/v1/books/periods", Header: header(r), Columns: []web.Column[row]{
		{Title: web.T(r, "Month"), Cell: func(p row) web.Cell {
			return web.Cell{Text: monthName(r, p.Month), Export: p.Month, Href: web.URL(booksPath+"/trial-balance", "from", p.Month+"-01")}
		}},
		{Title: web.T(r, "Status"), Cell: func(p row) web.Cell {
			switch {
			case p.State == "closed":
				return web.Tag(web.OK, web.T(r, "Closed"))
			case p.State == "running":
				return web.Tag(web.Neutral, web.T(r, "Running"))
			case len(p.Awaits) > 0:
				return web.Tag(web.Warn, web.T(r, "Open")).WithNote(web.T(r, "Usage may still come from {regions}.", strings.Join(p.Awaits, ", ")))
			}
			return web.Tag(web.Info, web.T(r, "Open"))
		}},
		{Title: web.T(r, "Closed on"), Cell: func(p row) web.Cell { return web.TimeCell(r, p.ClosedAt) }},
		{Title: web.T(r, "Closed by"), Cell: func(p row) web.Cell { return web.ID(p.ClosedBy) }},
		{Hide: r.Query("export") != "", Cell: func(p row) web.Cell {
			if p.State == "running" || p.State == "open" && r.Can(access.BooksClose) {
				return web.Custom(web.Group())
			}
			return web.Link(web.T(r, "Checks"), web.Path(periodsPath, p.Month, "close"))
		}},
		{Hide: !r.Can(access.BooksClose), Cell: func(p row) web.Cell {
			switch {
			case p.State == "open":
				return web.Link(web.T(r, "Close the month"), web.Path(periodsPath, p.Month, "close"))
			case p.CanReopen:
				return web.Link(web.T(r, "Reopen"), web.Path(periodsPath, p.Month, "reopen"))
			}
			return web.Custom(web.Group())
		}},
	}}.Serve(r)
}

func readPeriod(r *console.Request) (AccountingPeriod, error) {
	var list api.List[AccountingPeriod]
	if err := r.Get("/v1/books/periods", &list); err != nil {
		return AccountingPeriod{}, err
	}
	if i := slices.IndexFunc(list.Items, func(p AccountingPeriod) bool { return p.Month == r.Param("month") }); i >= 0 {
		return list.Items[i], nil
	}
	return AccountingPeriod{}, fault.New(fault.NotFound, "", "", web.T(r, "There is no such period."), "")
}

func periodHead(r *console.Request, title string) web.Head {
	return web.Head{Title: title, Back: web.Action{Label: web.T(r, "Periods"), Href: periodsPath}}
}

func reopenPage(r *console.Request) error {
	p, err := readPeriod(r)
	if err != nil {
		return err
	}
	if r.Submitted() && r.Form.Require(r, "reason") &&
		r.Submit(web.Path("/v1/books/periods", p.Month, "reopen"), ReopenRequest{Reason: r.Form.Get("reason")}, nil) {
		return r.Redirect(periodsPath, web.T(r, "The month is open again."))
	}
	title := web.T(r, "Reopen {month}", monthName(r, p.Month))
	return r.Render(web.Plain(title), web.Header(periodHead(r, title)), reopenForm(r.Form))
}
