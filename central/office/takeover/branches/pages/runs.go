package pages

import (
	"cmp"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/internal/web"
)

func (v *view) totals(run branches.Run) templ.Component {
	if len(run.Result.Totals) == 0 {
		return nil
	}
	type row = branches.Total
	classes := run.Kind == branches.KindParallel
	marked := func(c web.Cell, differs bool) web.Cell {
		if differs && !classes {
			c.Tone = web.Warn
		}
		return c
	}
	return web.Table([]web.Column[row]{
		{Title: web.T(v, "Total"), Cell: func(t row) web.Cell { return web.Text(v.word(t.Name)) }},
		{Title: web.T(v, "Accounts"), Numeric: true, Hide: !classes, Cell: func(t row) web.Cell { return v.count(t.Old) }},
		{Title: web.T(v, "Count in the old system"), Numeric: true, Hide: classes, Cell: func(t row) web.Cell { return v.count(t.Old) }},
		{Title: web.T(v, "Count in Meridian"), Numeric: true, Hide: classes, Cell: func(t row) web.Cell { return marked(v.count(t.New), t.New != t.Old) }},
		{Title: web.T(v, "Amount in the old system"), Numeric: true, Cell: func(t row) web.Cell { return v.money(t.OldAmount) }},
		{Title: web.T(v, "Amount in Meridian"), Numeric: true, Cell: func(t row) web.Cell { return marked(v.money(t.NewAmount), t.NewAmount != t.OldAmount) }},
	}, run.Result.Totals, "")
}

func (v *view) accountList(run branches.Run, top, above templ.Component) error {
	classes := v.options(branches.Equal, branches.Differs, branches.Blocked)
	type row = branches.AccountLine
	return console.List[row]{Title: v.branch.Name, Header: top, Above: above, Personal: true,
		Path:    web.Path(v.route, "runs", run.Kind, itoa(run.Number), "accounts"),
		Filters: []web.Field{{Name: "class", Label: web.T(v, "Result"), Options: classes}},
		Columns: []web.Column[row]{
			{Title: web.T(v, "Old account"), Cell: func(l row) web.Cell {
				c := web.ID(l.Source)
				if l.Account != "" && run.Kind == branches.KindWave {
					c.Href = web.URL(console.SearchPath, "q", l.Account)
				}
				return c
			}},
			{Title: web.T(v, "Contract number"), Cell: func(l row) web.Cell { return web.ID(l.Number) }},
			{Title: web.T(v, "Amount in the old system"), Numeric: true, Cell: func(l row) web.Cell { return v.money(l.Old) }},
			{Title: web.T(v, "Amount in Meridian"), Numeric: true, Cell: func(l row) web.Cell { return v.money(l.New) }},
			{Title: web.T(v, "Result"), Cell: func(l row) web.Cell { return v.tag(l.Class) }},
			{Title: web.T(v, "Note"), Cell: v.lineNote},
		}}.Serve(v.Request)
}

func (v *view) lineNote(l branches.AccountLine) web.Cell {
	var parts []string
	for cause := range strings.SplitSeq(l.Note, "; ") {
		parts = append(parts, web.T(v, cause))
	}
	for _, t := range l.Totals {
		was, is := v.count(t.Old), v.count(t.New)
		if t.OldAmount != t.NewAmount {
			was, is = v.money(t.OldAmount), v.money(t.NewAmount)
		}
		parts = append(parts, web.T(v, "{what}: {new} instead of {old}", v.word(t.Name), is.Text, was.Text))
	}
	return web.Text(web.Join(v, parts...))
}

func (v *view) problemList(run branches.Run, top, above templ.Component) error {
	type row = branches.Problem
	return console.List[row]{Title: v.branch.Name, Header: top, Above: above, Personal: true, Empty: web.T(v, "There are no problems."),
		Path:    web.Path(v.route, "runs", run.Kind, itoa(run.Number), "problems"),
		Filters: []web.Field{{Name: "severity", Label: web.T(v, "Severity"), Options: v.options(branches.Error, branches.Warning)}},
		Columns: []web.Column[row]{
			{Title: web.T(v, "Severity"), Cell: func(p row) web.Cell { return v.tag(p.Severity) }},
			{Title: web.T(v, "Source row"), Cell: func(p row) web.Cell { return web.ID(p.Row) }},
			{Title: web.T(v, "Old account"), Cell: func(p row) web.Cell { return web.ID(p.Account) }},
			{Title: web.T(v, "Problem"), Cell: func(p row) web.Cell { return web.Text(v.message(p.Message)) }},
			{Title: web.T(v, "What to do"), Cell: func(p row) web.Cell { return web.Text(v.message(p.Remedy)) }},
			{Title: web.T(v, "Amount"), Numeric: true, Cell: func(p row) web.Cell { return v.money(p.Amount) }},
		}}.Serve(v.Request)
}

func (v *view) runTabs(run branches.Run) templ.Component {
	page, counts := v.page+runPage(run), run.Result.Counts
	tabs := []web.NavLink{
		{Label: web.T(v, "Balances"), Href: page},
		{Label: web.T(v, "Problems"), Href: page + "/problems", Count: int(counts["errors"] + counts["warnings"])},
	}
	if run.Kind == branches.KindDryRun {
		tabs = append(tabs, web.NavLink{Label: web.T(v, "Next bills"), Href: v.page + billsPage, Count: int(run.Result.OtherBills)})
		tabs = append(tabs, web.NavLink{Label: web.T(v, "Access"), Href: v.page + accessPage, Count: int(counts[branches.AccessCount])})
	}
	return web.Tabs(web.T(v, "Result"), tabs...)
}

// reconciliation shows a dry run or a wave.
func (v *view) reconciliation(run branches.Run, top templ.Component) error {
	if run.State == "" || run.State == branches.Running {
		return v.pending(run, top)
	}
	if strings.HasSuffix(v.HTTP.URL.Path, billsPage) {
		return v.billList(run, top)
	}
	above := web.Group(v.changesNotice(run), result(v, run, v.totals(run)), v.runTabs(run))
	if strings.HasSuffix(v.HTTP.URL.Path, "/problems") {
		return v.problemList(run, top, above)
	}
	return v.accountList(run, top, above)
}

func (v *view) dryRun() error {
	return v.reconciliation(v.latest(branches.KindDryRun), v.top(branches.KindDryRun, v.starter(branches.KindDryRun)))
}

func (v *view) thresholds(s branches.Settings) string {
	return web.T(v, "For a go, at most {accounts}% of the accounts and {money}% of the money may be unexplained.",
		web.Decimal(v, s.MaxUnexplainedAccounts), web.Decimal(v, s.MaxUnexplainedMoney))
}

// about describes what a run was started with.
func (v *view) about(run branches.Run) string {
	parts := []string{web.DateTime(v, run.CreatedAt), run.CreatedBy, run.Request.Reason}
	if p := run.Request.Parallel; p != nil && p.From != "" {
		first := cmp.Or(run.Result.Replay, &branches.Replay{From: p.From}).From
		parts = append(parts, web.T(v, "From {first} to {last}", web.Day(v, first), web.Day(v, p.To)))
	}
	if s := run.Request.Thresholds; s != nil {
		parts = append(parts, v.thresholds(*s))
	}
	if w := run.Request.Wave; w != nil {
		parts = append([]string{v.waveName(run)}, append(parts, w.Override)...)
	}
	return web.Join(v, parts...)
}
