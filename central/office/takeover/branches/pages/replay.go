package pages

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/web"
)

const parallelPage = "/parallel"

// way says a way of charging in words.
func (v *view) way(name string) string {
	words := map[string]string{
		parallel.Anniversary: web.T(v, "from each customer's own day"),
		"calendar":           web.T(v, "from the 1st"),
		"daily":              web.T(v, "in daily shares"),
		"arrears":            web.T(v, "in arrears"),
		"debt":               web.T(v, "also into debt"),
		"debt-once":          web.T(v, "into debt once"),
		"whole-months":       web.T(v, "whole periods around a pause"),
	}
	var parts []string
	for rule := range strings.SplitSeq(name, "+") {
		parts = append(parts, words[rule])
	}
	return web.Join(v, parts...)
}

func (v *view) replayedPath(run branches.Run) string {
	return web.Path(v.route, "runs", run.Kind, itoa(run.Number), "accounts")
}

// firstReplayed returns the first account of the latest parallel run that a filter finds.
func (v *view) firstReplayed(filter, value string) (l branches.AccountLine, _ error) {
	var page api.List[branches.AccountLine]
	err := v.Get(web.URL(v.replayedPath(v.latest(branches.KindParallel)), filter, value, "limit", "1"), &page)
	if err != nil {
		return l, err
	}
	if value == "" || len(page.Items) == 0 {
		return l, fault.Missing(filter, value, "the difference", "choose it from the list")
	}
	return page.Items[0], nil
}

// parallel shows the latest run's causes and accounts, or one cause with an example.
func (v *view) parallel() error {
	run := v.latest(branches.KindParallel)
	top := v.top(branches.KindParallel, v.change(web.T(v, "New parallel run"), "/new-parallel-run"))
	if run.State != branches.Done {
		return v.pending(run, top)
	}
	found, cause := cmp.Or(run.Result.Replay, &branches.Replay{}), v.Query("cause")
	if cause == "" {
		above := web.Group(result(v, run, web.Group(v.totals(run), v.monthsCompared(run))), v.wayTable(found.Ways))
		if len(found.Causes) > 0 {
			above = web.Group(above, card(web.T(v, "Differences by cause"), v.replayCauses(found.Causes, !run.Stale)))
		}
		return v.replayedAccounts(v.replayedPath(run), top, above)
	}
	example, err := v.firstReplayed("cause", cause)
	if err != nil {
		return err
	}
	back := links(web.Action{Label: web.T(v, "All differences"), Href: v.page + parallelPage})
	above := card("", web.Group(v.replayCauses(v.causeGroup(cause), !run.Stale), back))
	if cause == parallel.CauseWay {
		above = web.Group(above, v.wayTable(found.Ways))
	}
	return v.replayedAccounts(web.URL(v.replayedPath(run), "cause", cause), top, web.Group(above, v.balances(&example)))
}

func (v *view) causeGroup(cause string) []branches.ReplayCause {
	all := cmp.Or(v.latest(branches.KindParallel).Result.Replay, &branches.Replay{}).Causes
	return slices.DeleteFunc(slices.Clone(all), func(c branches.ReplayCause) bool { return c.Cause != cause })
}

func (v *view) monthsCompared(run branches.Run) templ.Component {
	var accounts int64
	for _, t := range run.Result.Totals {
		accounts += t.Old
	}
	if run.Result.Replay == nil || accounts == 0 {
		return nil
	}
	average := strconv.FormatFloat(float64(run.Result.Replay.Months)/float64(accounts), 'f', 1, 64)
	return web.Facts(web.Fact{Label: web.T(v, "Months compared for each account"), Value: web.Text(web.Decimal(v, average))})
}

func (v *view) wayTable(ways []branches.WayProposal) templ.Component {
	if len(ways) == 0 {
		return nil
	}
	type row = branches.WayProposal
	take := func(p row) web.Cell {
		return web.Custom(links(post(v.change(web.T(v, "Charge it this way"),
			web.URL(parallelPage+"/way", "plan", p.Plan, "way", p.Way)))))
	}
	return card(web.T(v, "Another way of charging fits"), web.Table([]web.Column[row]{
		{Title: web.T(v, "Old plan"), Cell: func(p row) web.Cell { return web.Text(p.Name) }},
		{Title: web.T(v, "Charged now"), Cell: func(p row) web.Cell { return web.Text(v.way(p.Present)) }},
		{Title: web.T(v, "Fits better"), Cell: func(p row) web.Cell { return web.Text(v.way(p.Way)) }},
		{Title: web.T(v, "More accounts agree"), Numeric: true, Cell: func(p row) web.Cell { return v.count(p.Accounts) }},
		{Title: web.T(v, "Keep the old prices"), Hide: v.readOnly, Cell: take},
	}, ways, ""))
}

// takeWay grandfathers a plan in another way, and repeats the run.
func (v *view) takeWay() error {
	var out branches.Decided
	in := branches.GrandfatherRequest{Plans: []string{v.Query("plan")}, Way: v.Query("way")}
	if err := v.Post(v.route+"/plans/grandfather", in, &out); err != nil {
		return v.RedirectWith(v.page+parallelPage, web.Bad, v.Explain(err))
	}
	if len(out.Proposals) > 0 {
		return v.awaitApproval()
	}
	return v.launch("/parallel-runs", v.latest(branches.KindParallel).Request.Parallel)
}

func (v *view) acceptLink(key string, accepted bool) web.Cell {
	label := web.T(v, "Waive")
	if accepted {
		label = web.T(v, "Withdraw the waiver")
	}
	return web.Custom(web.TextButton(web.Action{Label: label, Href: web.URL(v.page+parallelPage+"/waive", "key", key)}))
}

func (v *view) replayCauses(causes []branches.ReplayCause, actions bool) templ.Component {
	type row = branches.ReplayCause
	return web.Table([]web.Column[row]{
		{Title: web.T(v, "Difference"), Cell: func(c row) web.Cell {
			return web.Link(web.T(v, c.Title), web.URL(v.page+parallelPage, "cause", c.Cause)).WithNote(web.T(v, c.Fix))
		}},
		{Title: web.T(v, "Accounts"), Numeric: true, Cell: func(c row) web.Cell { return v.count(c.Accounts) }},
		{Title: web.T(v, "Status"), Cell: func(c row) web.Cell {
			switch {
			case c.Explained:
				return v.tag(parallel.Explained)
			case c.Accepted == c.Accounts:
				return web.Tag(web.OK, web.T(v, "Waived"))
			case c.Accepted > 0:
				return v.tag(parallel.Unexplained).WithNote(web.Number(v, c.Accounts-c.Accepted))
			}
			return v.tag(parallel.Unexplained)
		}},
		{Title: web.T(v, "Waiver"), Hide: v.readOnly || !actions, Cell: func(c row) web.Cell {
			if c.Explained {
				return web.Cell{}
			}
			return v.acceptLink(c.Cause, c.Accepted == c.Accounts)
		}},
	}, causes, "")
}

func (v *view) replayedColumns() []web.Column[branches.AccountLine] {
	type row = branches.AccountLine
	return []web.Column[row]{
		{Title: web.T(v, "Old account"), Cell: func(l row) web.Cell {
			c := web.ID(l.Source)
			if l.Key != "" {
				c.Href = web.URL(v.page+parallelPage+"/account", "key", l.Key)
			}
			return c
		}},
		{Title: web.T(v, "Contract number"), Cell: func(l row) web.Cell { return web.ID(l.Number) }},
		{Title: web.T(v, "Months"), Numeric: true, Cell: func(l row) web.Cell { return v.count(int64(l.Months)) }},
		{Title: web.T(v, "Amount in the old system"), Numeric: true, Cell: func(l row) web.Cell { return v.money(l.Old) }},
		{Title: web.T(v, "Amount in Meridian"), Numeric: true, Cell: func(l row) web.Cell { return v.money(l.New) }},
		{Title: web.T(v, "Days online that differ"), Numeric: true, Cell: func(l row) web.Cell {
			return v.count(int64(l.CutOff + l.Served))
		}},
		{Title: web.T(v, "Result"), Cell: func(l row) web.Cell {
			if w := l.Waiver; w != nil {
				return web.Tag(web.OK, web.T(v, "Waived")).WithNote(web.Join(v, w.Reason, w.By))
			}
			return v.tag(l.Class)
		}},
		{Title: web.T(v, "Note"), Cell: v.lineNote},
	}
}

func (v *view) replayedAccounts(path string, top, above templ.Component) error {
	classes := v.options(parallel.Equal, parallel.Rounding, parallel.Explained, parallel.Unexplained)
	list := console.List[branches.AccountLine]{
		Title: v.branch.Name, Header: top, Above: above, Personal: true, Path: path, Columns: v.replayedColumns(),
	}
	if v.Query("cause") == "" {
		list.Filters = []web.Field{{Name: "class", Label: web.T(v, "Result"), Options: classes}}
	}
	return list.Serve(v.Request)
}

// balances draws an account's balance in both systems, if its line has them.
func (v *view) balances(l *branches.AccountLine) templ.Component {
	if len(l.Balances) == 0 {
		return nil
	}
	title := web.T(v, "Balance of account {account}", web.Isolate(v, cmp.Or(l.Number, l.Source)))
	chart := web.Chart{Title: title, Axis: web.T(v, "Day"), Series: []web.Series{
		{Name: web.T(v, "In the old system"), Tone: web.Info},
		{Name: web.T(v, "In Meridian"), Tone: "magenta"},
	}}
	for _, day := range l.Balances {
		chart.Labels = append(chart.Labels, web.Day(v, day.Day))
		for i, amount := range []string{day.Old, day.New} {
			s := &chart.Series[i]
			height, _ := strconv.ParseFloat(amount, 64) // it only places the mark
			s.Values, s.Texts = append(s.Values, height), append(s.Texts, v.money(amount).Text)
		}
	}
	return card(title, web.LineChart(chart))
}

// replayedAccount shows one account's months.
func (v *view) replayedAccount() error {
	l, err := v.firstReplayed("key", v.Query("key"))
	if err != nil {
		return err
	}
	columns := append(v.replayedColumns(), web.Column[branches.AccountLine]{
		Title: web.T(v, "Waiver"), Hide: v.readOnly || l.Class != parallel.Unexplained,
		Cell: func(l branches.AccountLine) web.Cell { return v.acceptLink(l.Key, l.Waiver != nil) },
	})
	type row = branches.DayAmounts
	months := web.Table([]web.Column[row]{
		{Title: web.T(v, "Month"), Cell: func(m row) web.Cell {
			first, _ := time.Parse(time.DateOnly, m.Day) // the centre has written it
			return web.Text(web.Month(v, first.AddDate(0, 0, 14-first.Day())))
		}},
		{Title: web.T(v, "Amount in the old system"), Numeric: true, Cell: func(m row) web.Cell { return v.money(m.Old) }},
		{Title: web.T(v, "Amount in Meridian"), Numeric: true, Cell: func(m row) web.Cell {
			c := v.money(m.New)
			if m.New != m.Old {
				c.Tone = web.Warn
			}
			return c
		}},
	}, l.ByMonth, web.T(v, "No month could be compared"))
	return v.Render(v.branch.Name, v.top(branches.KindParallel),
		card("", web.Table(columns, []branches.AccountLine{l}, "")), v.balances(&l), card(web.T(v, "Charges"), months))
}

// waiveReplayed accepts a cause or an account, or withdraws its waiver.
func (v *view) waiveReplayed() error {
	key := v.Query("key")
	if group := v.causeGroup(key); len(group) > 0 {
		return v.waiverForm(key, parallelPage, group[0].Accepted == group[0].Accounts, v.replayCauses(group, false))
	}
	l, err := v.firstReplayed("key", key)
	if err != nil {
		return err
	}
	return v.waiverForm(key, parallelPage, l.Waiver != nil, web.Table(v.replayedColumns(), []branches.AccountLine{l}, ""))
}

func (v *view) newParallel() error {
	var run branches.Run
	if v.Submitted() && v.Submit(v.route+"/parallel-runs", web.Bind(v, v.Form, branches.ParallelRequest{}), &run) {
		return v.follow(run)
	}
	settings := web.Action{Label: web.T(v, "Settings"), Href: v.page + "/settings"}
	limits := web.Notice(web.Info, "", v.thresholds(v.branch.Settings), settings)
	hint := web.T(v, "Leave both days empty for the last twelve whole months before the extract.")
	return v.form(web.T(v, "New parallel run"), parallelPage,
		fields(v.Form, limits, web.T(v, "Compare charges"), v.page+parallelPage,
			web.Field{Name: "from", Label: web.T(v, "First day"), Type: "date", Hint: hint},
			web.Field{Name: "to", Label: web.T(v, "Last day"), Type: "date"}))
}
