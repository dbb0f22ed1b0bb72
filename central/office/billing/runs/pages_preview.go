package runs

import (
	"cmp"
	"context"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// previewPage is the page of a run that is a preview.
func previewPage(r *console.Request, run *Run) error {
	empty := web.T(r, "No account has anything to bill.")
	switch {
	case !run.Finished():
		empty = web.T(r, "The accounts appear as the preview goes on.")
	case run.Invoices+run.Held+run.Failed > 0:
		empty = web.T(r, "The list of this preview is no longer kept. Start a new one.")
	}
	var states []web.Option
	for _, state := range []string{Ready, Held, Failed} {
		states = append(states, web.Option{Value: state, Label: previewState(r, state).Text})
	}
	return console.List[PreviewAccount]{
		Title: runTitle(r, run), Path: web.Path("/v1/billing/runs", run.ID, "accounts"), Header: runSummary(r, run),
		Live: refresh, Personal: true, Empty: empty,
		Filters: []web.Field{{Name: "state", Label: web.T(r, "Status"), Options: states}},
		Columns: previewColumns(r, false), ExportColumns: previewColumns(r, true),
	}.Serve(r)
}

// previewColumns are for the page or for a file, which has plain values in more columns.
func previewColumns(r *console.Request, file bool) []web.Column[PreviewAccount] {
	type row = PreviewAccount
	plain := func(title string, get func(row) string) web.Column[row] {
		return web.Column[row]{Title: title, Hide: !file, Cell: func(a row) web.Cell { return web.Text(get(a)) }}
	}
	amount := func(title, sort string, get func(row) string) web.Column[row] {
		return web.Column[row]{Title: title, Sort: sort, Numeric: true, Hide: !r.Can(access.MoneyRead), Cell: func(a row) web.Cell {
			if get(a) == "" {
				return web.Cell{}
			}
			return web.MoneyCell(r, get(a), a.Currency)
		}}
	}
	return []web.Column[row]{
		{Title: web.T(r, "Customer"), Cell: func(a row) web.Cell {
			return web.Link(cmp.Or(a.CustomerName, a.Customer), web.Path("/console/customers", a.Customer, "billing")).WithNote(a.AccountNumber)
		}},
		plain(web.T(r, "Account"), func(a row) string { return cmp.Or(a.AccountNumber, a.Account) }),
		{Title: web.T(r, "Status"), Cell: func(a row) web.Cell {
			if a.State == Held && a.PeriodFrom == "" {
				return previewState(r, a.State).WithNote(web.T(r, "An earlier invoice waits for a decision."))
			}
			return previewState(r, a.State).WithNote(a.Problem)
		}},
		{Title: web.T(r, "Period"), Hide: file, Cell: func(a row) web.Cell {
			if a.PeriodFrom == "" {
				return web.Cell{}
			}
			return web.Cell{Text: web.Isolate(r, web.Day(r, a.PeriodFrom)) + " – " + web.Isolate(r, web.Day(r, a.PeriodTo)), NoWrap: true}
		}},
		plain(web.T(r, "First day"), func(a row) string { return a.PeriodFrom }), plain(web.T(r, "Last day"), func(a row) string { return a.PeriodTo }),
		amount(web.T(r, "Previous cycle"), "", func(a row) string { return a.Previous }),
		amount(web.T(r, "Without tax"), "", func(a row) string { return a.Net }),
		amount(web.T(r, "Tax"), "", func(a row) string { return a.Tax }),
		amount(web.T(r, "Total"), "total", func(a row) string { return a.Total }),
		plain(web.T(r, "Currency"), func(a row) string { return a.Currency }),
		plain(web.T(r, "Problem"), func(a row) string { return a.Problem }),
	}
}

func previewState(ctx context.Context, state string) web.Cell {
	if state == Ready {
		return web.Tag(web.OK, web.T(ctx, "Ready to issue"))
	}
	return exceptionState(ctx, state)
}
