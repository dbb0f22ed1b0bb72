package runs

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const (
	runsPath     = "/console/billing/runs"
	newRunPath   = "/console/billing/new-run"
	settingsPath = "/console/billing/settings"
	draftsPath   = "/console/billing/drafts"
	taxPath      = "/console/billing/tax"
	invoicesPath = "/console/invoices"
	refresh      = 2 * time.Second
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(runsPath, access.InvoicesRead, runsPage)
	p.Form(newRunPath, access.InvoicesIssue, newRunPage)
	p.Get(runsPath+"/{id}", access.InvoicesRead, runPageOf)
	p.Post(runsPath+"/{id}/stop", access.InvoicesIssue, stopAction)
	p.Post(draftsPath+"/{id}/release", access.InvoicesIssue, draftAction("release"))
	p.Post(draftsPath+"/{id}/discard", access.InvoicesIssue, draftAction("discard"))
	p.Form(settingsPath, access.BillingConfigure, settingsPage)

	p.Get(taxPath, access.InvoicesRead, taxPage)
	p.Form(defaultTaxPath, access.BillingConfigure, defaultTaxPage)
	p.Form(taxPath+"/rate", access.BillingConfigure, ratePage)
	p.Post(taxPath+"/remove-rate", access.BillingConfigure, removeRateAction)
	p.Form(taxPath+"/net-prices", access.BillingConfigure, netPricesPage)

	p.Get("/console/customers/{id}/billing", access.InvoicesRead, customerPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Billing"), Page: "billing", Order: 120})
	p.Form("/console/accounts/{id}/billing-profile", access.InvoicesIssue, onAccount(profilePage))
	p.Form("/console/accounts/{id}/invoice-now", access.InvoicesIssue, onAccount(offCyclePage))
	p.Form("/console/accounts/{id}/pro-forma", access.InvoicesIssue, onAccount(proFormaPage))
}

// when returns a component, or nil if it is not wanted.
func when(wanted bool, c templ.Component) templ.Component {
	if !wanted {
		return nil
	}
	return c
}

func runsHeader(ctx context.Context, title string) templ.Component {
	return web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(ctx, "Billing runs"), Href: runsPath}})
}

func runsPage(r *console.Request) error {
	var settings Settings
	if err := r.Get("/v1/billing/settings", &settings); err != nil {
		return err
	}
	configure := r.Can(access.BillingConfigure)
	count := func(title string, get func(Run) int64) web.Column[Run] {
		return web.Column[Run]{Title: title, Numeric: true, Cell: func(run Run) web.Cell {
			return web.Cell{Text: web.Number(r, get(run)), Export: strconv.FormatInt(get(run), 10)}
		}}
	}
	return console.List[Run]{
		Title: web.T(r, "Billing runs"), Path: "/v1/billing/runs", Live: refresh, Empty: web.T(r, "Nothing has been billed yet. Start with a preview."),
		Actions: []web.Action{{Label: web.T(r, "New run"), Href: newRunPath, Primary: true, Hide: !r.Can(access.InvoicesIssue)},
			{Label: web.T(r, "Billing settings"), Href: settingsPath, Hide: !configure}},
		Above: when(!settings.Scheduled, web.Notice(web.Info, "", web.T(r, "Scheduled billing is off, so invoices are issued only when somebody starts a run."),
			web.Action{Label: web.T(r, "Turn it on"), Href: settingsPath, Hide: !configure})),
		Columns: []web.Column[Run]{
			{Title: web.T(r, "Run"), Cell: func(run Run) web.Cell { return web.Link(runTitle(r, &run), web.Path(runsPath, run.ID)) }},
			{Title: web.T(r, "Status"), Cell: func(run Run) web.Cell { return runState(r, &run) }},
			count(web.T(r, "Invoices"), func(run Run) int64 { return run.Invoices }),
			count(web.T(r, "Held"), func(run Run) int64 { return run.Held }),
			count(web.T(r, "With errors"), func(run Run) int64 { return run.Failed }),
			{Title: web.T(r, "Total"), Hide: !r.Can(access.MoneyRead), Cell: func(run Run) web.Cell { return web.Cell{Text: runTotal(r, &run), NoWrap: true} }},
			{Title: web.T(r, "Started"), Cell: func(run Run) web.Cell { return web.TimeCell(r, run.CreatedAt).WithNote(startedBy(r, &run)) }},
		},
	}.Serve(r)
}

func runTitle(ctx context.Context, run *Run) string {
	until := web.Date(ctx, run.Until) + " " + web.Clock(ctx, run.Until)
	if run.Cycles {
		return web.T(ctx, "Cycles ended by {time}", until)
	}
	return web.T(ctx, "All charges up to {time}", until)
}

func startedBy(ctx context.Context, run *Run) string {
	if run.Scheduled {
		return web.T(ctx, "by the schedule")
	}
	return run.CreatedBy
}

func runState(ctx context.Context, run *Run) web.Cell {
	switch {
	case run.State == Preparing:
		return web.Tag(web.Info, web.T(ctx, "Collecting usage"))
	case run.State == Running:
		return web.Tag(web.Info, web.T(ctx, "Running"))
	case run.State == Stopped:
		return web.Tag(web.Bad, web.T(ctx, "Stopped"))
	case run.Preview:
		return web.Tag(web.Neutral, web.T(ctx, "Preview only"))
	}
	return web.Tag(web.OK, web.T(ctx, "Done"))
}

func runTotal(ctx context.Context, run *Run) string {
	return web.Join(ctx, db.Column(run.Totals, func(t RunTotal) string { return web.Money(ctx, t.Amount, t.Currency) })...)
}

func newRunPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "New run")
	if !r.Submitted() {
		f.Set("scope", "cycles")
	}
	if r.Submitted() && r.Query("scope") != "" { // a preview is to be issued
		f.Set("scope", r.Query("scope"))
	}
	if r.Submitted() && f.Require(r, "scope") {
		in := BillingRunRequest{Until: r.Query("instant"), Cycles: new(f.Get("scope") == "cycles"), Preview: f.Checked("preview")}
		if until := f.Time(r, "until"); !until.IsZero() {
			in.Until = until.Format(time.RFC3339)
		}
		if !in.Preview && !f.Confirmed() && !f.Failed() {
			until, err := time.Parse(time.RFC3339, in.Until)
			if err != nil {
				until = web.LocaleOf(r).Now
			}
			return r.Render(title, runsHeader(r, title), missingTaxNotice(r),
				formCard(f.Confirm(web.Confirmation{Label: web.T(r, "Issue invoices"), Cancel: runsPath}),
					web.Facts(web.Fact{Label: web.T(r, "What to bill"), Value: web.Text(runTitle(r, &Run{Until: until, Cycles: *in.Cycles}))}),
					web.Notice(web.Warn, "",
						web.T(r, "Every account with something to bill gets an invoice. An issued invoice can be corrected only with a credit note."))))
		}
		var run Run
		if r.Submit("/v1/billing/runs", in, &run) {
			return r.Redirect(web.Path(runsPath, run.ID), "")
		}
	}
	return r.Render(title, runsHeader(r, title), missingTaxNotice(r), formCard(f.Post(newRunPath),
		f.Radios(web.Field{Name: "scope", Label: web.T(r, "What to bill"), Required: true, Options: []web.Option{
			{Value: "cycles", Label: web.T(r, "Cycles that have ended"),
				Hint: web.T(r, "The usual month end. Each account is billed up to the end of its own last cycle.")},
			{Value: "all", Label: web.T(r, "All charges"), Hint: web.T(r, "Also in the middle of a cycle.")}}}),
		f.Input(web.Field{Name: "until", Label: web.T(r, "Up to"), Type: "datetime-local", Hint: web.T(r, "Leave it empty to bill up to this moment.")}),
		runButtons()))
}

func runPageOf(r *console.Request) error {
	var run Run
	if err := r.Get(web.Path("/v1/billing/runs", r.Param("id")), &run); err != nil {
		return err
	}
	if run.Preview {
		return previewPage(r, &run)
	}
	here, issue, amounts := web.Path(runsPath, run.ID), r.Can(access.InvoicesIssue), r.Can(access.MoneyRead)
	amount := func(title string, get func(RunException) string) web.Column[RunException] {
		return web.Column[RunException]{Title: title, Numeric: true, Hide: !amounts, Cell: func(e RunException) web.Cell {
			if get(e) == "" {
				return web.Cell{}
			}
			return web.MoneyCell(r, get(e), e.Currency)
		}}
	}
	return console.List[RunException]{
		Title: runTitle(r, &run), Path: web.Path("/v1/billing/runs", run.ID, "exceptions"), Header: runSummary(r, &run), Live: refresh, Personal: true,
		Empty: web.T(r, "No account needs attention."),
		Columns: []web.Column[RunException]{
			{Title: web.T(r, "Customer"), Cell: func(e RunException) web.Cell {
				return web.Link(cmp.Or(e.CustomerName, e.Customer), web.Path("/console/customers", e.Customer, "billing")).WithNote(e.AccountNumber)
			}},
			{Title: web.T(r, "Status"), Cell: func(e RunException) web.Cell { return exceptionState(r, e.State).WithNote(e.Problem) }},
			amount(web.T(r, "This invoice"), func(e RunException) string { return e.Total }),
			amount(web.T(r, "Previous cycle"), func(e RunException) string { return e.Previous }),
			{Cell: func(e RunException) web.Cell {
				if e.Invoice == "" {
					return web.Cell{}
				}
				return web.Custom(buttons(draftActions(r, e.Invoice, here, issue && e.State == Held)...))
			}},
		},
	}.Serve(r)
}

func exceptionState(ctx context.Context, state string) web.Cell {
	switch state {
	case Held:
		return web.Tag(web.Warn, web.T(ctx, "Held for review"))
	case Released:
		return web.Tag(web.OK, web.T(ctx, "Released"))
	case Discarded:
		return web.Tag(web.Neutral, web.T(ctx, "Discarded"))
	}
	return web.Tag(web.Bad, web.T(ctx, "Could not be billed"))
}

func draftActions(ctx context.Context, id, back string, decide bool) []web.Action {
	return []web.Action{
		{Label: web.T(ctx, "View"), Href: web.Path(invoicesPath, id)},
		{Label: web.T(ctx, "Release"), Href: web.URL(web.Path(draftsPath, id, "release"), "back", back), Post: true, Hide: !decide},
		{Label: web.T(ctx, "Discard"), Href: web.URL(web.Path(draftsPath, id, "discard"), "back", back), Post: true, Hide: !decide},
	}
}

func runSummary(r *console.Request, run *Run) templ.Component {
	issue, scope := r.Can(access.InvoicesIssue), "all"
	if run.Cycles {
		scope = "cycles"
	}
	printable := !run.Preview && run.Invoices > 0 && run.Finished()
	head := web.Head{Title: runTitle(r, run), Tags: []web.Cell{runState(r, run)}, Back: web.Action{Label: web.T(r, "Billing runs"), Href: runsPath},
		Details: []string{web.DateTime(r, run.CreatedAt), startedBy(r, run)},
		Actions: []web.Action{
			{Label: web.T(r, "Issue these invoices"), Href: web.URL(newRunPath, "scope", scope, "instant", run.Until.Format(time.RFC3339Nano)),
				Post: true, Primary: true, Hide: !issue || !run.Preview || run.State != Done},
			{Label: web.T(r, "Print all"), Href: web.URL(invoicesPath+"/print", "run", run.ID), Hide: !printable || !r.CanOpen(invoicesPath+"/print")},
			{Label: web.T(r, "Stop"), Href: web.Path(runsPath, run.ID, "stop"), Post: true, Hide: !issue || run.Finished()},
		}}
	invoices := web.Tile{Label: web.T(r, "Invoices"), Value: web.Number(r, run.Invoices)}
	if printable {
		invoices.Href = web.URL(invoicesPath, "run", run.ID)
	}
	attention := func(label string, n int64, tone web.Tone, state string) web.Tile {
		tile := web.Tile{Label: label, Value: web.Number(r, n)}
		if n > 0 {
			tile.Tone = tone
		}
		if n > 0 && run.Preview {
			tile.Href = web.URL(web.Path(runsPath, run.ID), "state", state)
		}
		return tile
	}
	return liveRun(web.Header(head),
		when(run.Preview, web.Notice(web.Info, "", web.T(r, "This is a preview. Nothing is issued."))),
		when(run.State == Stopped, web.Notice(web.Bad, web.T(r, "The run has stopped. A new run bills the remaining accounts."), run.Problem)),
		when(run.State != Stopped && run.Problem != "", web.Notice(web.Warn, "", run.Problem)),
		incompleteNotice(r, run.Incomplete),
		when(run.State == Running, web.Progress(web.T(r, "Accounts"), run.Done, run.Accounts)),
		web.Tiles(web.Tile{Label: web.T(r, "Accounts"), Value: web.T(r, "{done} of {total}", web.Number(r, run.Done), web.Number(r, run.Accounts))}, invoices,
			web.Tile{Label: web.T(r, "Total"), Value: runTotal(r, run), Hide: len(run.Totals) == 0 || !r.Can(access.MoneyRead)},
			attention(web.T(r, "Held"), run.Held, web.Warn, Held), attention(web.T(r, "With errors"), run.Failed, web.Bad, Failed)))
}

func incompleteNotice(ctx context.Context, regions []string) templ.Component {
	return when(len(regions) > 0, web.Notice(web.Warn, "",
		web.T(ctx, "Some usage may not have arrived from: {regions}. It goes on the next invoice.", web.Join(ctx, regions...))))
}

func stopAction(r *console.Request) error {
	if err := r.Post(web.Path("/v1/billing/runs", r.Param("id"), "stop"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(runsPath, r.Param("id")), "")
}

func draftAction(verb string) console.Handler {
	return func(r *console.Request) error {
		back := r.Query("back")
		if !web.IsLocal(back) {
			back = runsPath
		}
		var out Billed
		switch err := r.Post(web.Path("/v1/billing/drafts", r.Param("id"), verb), nil, &out); {
		case err != nil:
			return r.RedirectWith(back, web.Bad, r.Explain(err))
		case out.ID == "":
			return r.Redirect(back, web.T(r, "The draft is deleted. Its charges go on the account's next invoice."))
		case out.Number == "":
			return r.RedirectWith(back, web.Warn, web.T(r, "Late charges have changed the total. Check the draft, and release it again."))
		}
		return r.Redirect(back, web.T(r, "{number} is issued.", out.Number))
	}
}

// wholeNumber reads a field, and records an error if it is not a number.
func wholeNumber(r *console.Request, name string) *int {
	n, err := strconv.Atoi(r.Form.Decimal(name))
	if err != nil || n < 0 {
		r.Form.Fail(name, web.T(r, "Enter a whole number."))
	}
	return &n
}

func settingsPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Billing settings")
	if r.Submitted() {
		in := BillingSettingsChange{Scheduled: new(f.Checked("scheduled")), WaitDays: wholeNumber(r, "wait_days"), TermDays: wholeNumber(r, "term_days"),
			OutlierFactor: wholeNumber(r, "outlier_factor"), OutlierMinimum: new(f.Decimal("outlier_minimum"))}
		if f.Decimal("isolation_days") != "" {
			in.IsolationDays = wholeNumber(r, "isolation_days")
		}
		if r.Submit("/v1/billing/settings", in, nil) {
			return r.Redirect(runsPath, web.T(r, "The settings are saved."))
		}
	} else {
		var now Settings
		if err := r.Get("/v1/billing/settings", &now); err != nil {
			return err
		}
		f.Fill(now)
	}
	return r.Render(title, runsHeader(r, title), missingTaxNotice(r), formCard(f.Post(""),
		f.Checkbox(web.Field{Name: "scheduled", Label: web.T(r, "Bill on schedule"),
			Hint: web.T(r, "Each account is billed when its cycle ends. Cycles that have already ended are billed at once, so run a preview first.")}),
		f.Input(web.Field{Name: "wait_days", Label: web.T(r, "Days to wait for an offline region"), Type: "numeric", Required: true}),
		f.Input(web.Field{Name: "term_days", Label: web.T(r, "Payment term in days"), Type: "numeric", Required: true}),
		f.Input(web.Field{Name: "isolation_days", Type: "numeric",
			Label: web.T(r, "Days for which an offline region assumes that invoices are paid"),
			Hint:  web.T(r, "After that, a limit on usage leaves out only the fees of two periods.")}),
		f.Input(web.Field{Name: "outlier_factor",
			Label: web.T(r, "Hold an invoice that differs from the previous cycle this many times"), Type: "numeric",
			Required: true,
			Hint:     web.T(r, "0 holds none.")}),
		f.Input(web.Field{Name: "outlier_minimum", Label: web.T(r, "Smallest difference that is held"), Type: "decimal", Required: true}),
		web.Submit(web.T(r, "Save"), runsPath)))
}
