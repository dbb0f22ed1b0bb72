package pages

import (
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/internal/bills"
	"meridian/internal/web"
)

const billsPage = "/dry-run/bills"

func (v *view) billCause(cause string) web.Cell {
	if bills.Noticed(cause) {
		return web.Tag(web.Warn, v.word(cause))
	}
	return web.Text(v.word(cause))
}

// billGroups counts a dry run's accounts by the cause of their difference.
func (v *view) billGroups(run branches.Run) templ.Component {
	found := slices.DeleteFunc(bills.Causes(), func(cause string) bool { return run.Result.Bills[cause] == 0 })
	if len(found) == 0 {
		return nil
	}
	return web.Table([]web.Column[string]{
		{Title: web.T(v, "Next bills compared with the last one"), Cell: v.billCause},
		{Title: web.T(v, "Accounts"), Numeric: true, Cell: func(cause string) web.Cell {
			c := v.count(run.Result.Bills[cause])
			c.Href = web.URL(v.page+billsPage, "cause", cause)
			return c
		}},
	}, found, "")
}

func (v *view) billList(run branches.Run, top templ.Component) error {
	type row = bills.ComparedBills
	show := func(b bills.ComparedBill) web.Cell { return v.money(b.Total).WithNote(web.Day(v, b.Day)) }
	next := func(n int, title string) web.Column[row] {
		return web.Column[row]{Title: title, Numeric: true, Cell: func(l row) web.Cell {
			if n >= len(l.Next) {
				return web.Cell{}
			}
			return show(l.Next[n])
		}}
	}
	return console.List[row]{Title: v.branch.Name, Header: top, Personal: true, Path: v.route + "/bills",
		Above:   web.Group(result(v, run, v.billGroups(run)), v.runTabs(run)),
		Filters: []web.Field{{Name: "cause", Label: web.T(v, "Result"), Options: v.options(bills.Causes()...)}},
		Columns: []web.Column[row]{
			{Title: web.T(v, "Old account"), Cell: func(l row) web.Cell { return web.ID(l.Source) }},
			{Title: web.T(v, "Contract number"), Cell: func(l row) web.Cell { return web.ID(l.Number) }},
			{Title: web.T(v, "Last old bill"), Numeric: true, Cell: func(l row) web.Cell {
				if l.Last == nil {
					return web.Cell{}
				}
				return show(*l.Last)
			}},
			next(0, web.T(v, "First bill")), next(1, web.T(v, "Second bill")), next(2, web.T(v, "Third bill")),
			{Title: web.T(v, "Result"), Cell: func(l row) web.Cell { return v.billCause(l.Cause) }},
		}}.Serve(v.Request)
}
