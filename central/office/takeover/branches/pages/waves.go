package pages

import (
	"maps"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/staff/inbox"
	"meridian/central/office/takeover/branches"
	"meridian/internal/web"
)

func (v *view) waveName(run branches.Run) string {
	name := web.T(v, "Wave {number}", itoa(run.Number))
	if w := run.Request.Wave; w != nil {
		return web.Join(v, name, w.Name)
	}
	return name
}

func (v *view) waveTable(waves []branches.Run, undo bool) templ.Component {
	type row = branches.Run
	return web.Table([]web.Column[row]{
		{Title: web.T(v, "Wave"), Cell: func(w row) web.Cell { return web.Link(v.waveName(w), v.page+runPage(w)) }},
		{Title: web.T(v, "Started"), Cell: func(w row) web.Cell { return web.TimeCell(v, w.CreatedAt).WithNote(w.CreatedBy) }},
		{Title: web.T(v, "Moved"), Numeric: true, Cell: func(w row) web.Cell {
			return v.count(w.Result.Counts[branches.Equal] + w.Result.Counts[branches.Differs])
		}},
		{Title: web.T(v, "Held back"), Numeric: true, Cell: func(w row) web.Cell { return v.count(w.Result.Counts[branches.Blocked]) }},
		{Title: web.T(v, "Status"), Cell: v.verdict},
		{Title: web.T(v, "Roll back"), Hide: !undo, Cell: func(w row) web.Cell {
			page := web.Path(v.page, branches.KindRollBack, itoa(w.Number))
			switch {
			case w.State == branches.RolledBack:
				return web.Link(web.T(v, "Result"), page)
			case w.RollBackUntil == nil:
				return web.Text(web.T(v, "Not possible"))
			}
			button := web.TextButton(web.Action{Label: web.T(v, "Roll back this wave"), Href: page + "/start", Hide: v.readOnly})
			return web.Custom(button).WithNote(web.T(v, "Until {date}", web.DateTime(v, *w.RollBackUntil)))
		}},
	}, waves, web.T(v, "No wave has started yet."))
}

func (v *view) waves() error {
	return v.Render(v.branch.Name, v.top(branches.KindWave, web.Action{Label: web.T(v, "Rehearsal"), Href: v.page + "/rehearsal"},
		v.change(web.T(v, "New wave"), "/new-wave")), v.waveTabs(), card("", v.waveTable(v.branch.Waves, false)))
}

func (v *view) wave() error {
	run, err := v.run(branches.KindWave, v.Param("number"))
	if err != nil {
		return err
	}
	resume := post(v.change(web.T(v, "Continue the wave"), runPage(run)+"/resume"))
	resume.Hide = resume.Hide || run.State != branches.Failed
	another := web.Action{Label: web.T(v, "New wave"), Href: v.page + "/new-wave", Hide: resume.Hide}
	top := v.top(branches.KindWave, resume, another)
	if run.State == branches.Done && run.RollBackUntil != nil {
		top = web.Group(top,
			web.Notice(web.Neutral, "",
				web.T(v, "Send these subscribers' RADIUS requests to region {region}, and stop billing them in the old system.", v.branch.Region)))
	}
	return v.reconciliation(run, top)
}

func (v *view) resume() error { return v.launch(web.Path("/waves", v.Param("number"), "resume"), nil) }

func (v *view) newWave() error {
	f, title := v.Form, web.T(v, "New wave")
	in := web.Bind(v, f, branches.WaveRequest{Plans: []string{}}) // the confirmation would not show plans
	if v.Submitted() && !in.Rest && len(in.Groups)+len(in.Accounts)+in.Count == 0 {
		f.Fail("", web.T(v, "Choose which accounts move."))
	}
	var run branches.Run
	var size inbox.WaveSize
	switch {
	case !v.hasPackage():
		return v.Redirect(v.page+"/extract", "")
	case f.Confirmed() && v.Submit(v.route+"/waves", in, &run):
		return v.follow(run)
	case v.Submitted() && !f.WentBack() && v.Submit(v.route+"/waves/preview", in, &size):
		return v.form(title, "/wave", confirm(f, web.Confirmation{Label: web.T(v, "Move the accounts"), Back: true, Cancel: v.page + "/wave"},
			web.T(v, "Meridian will serve and bill these accounts, with the balances of the extract. Nobody pays again for a period that is already paid."),
			v.waveFacts(in, size)))
	}
	sizes := v.latest(branches.KindMap).Result.Groups
	var groups []web.Option
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if name != "" {
			groups = append(groups, web.Option{Value: name, Label: name, Hint: web.N(v, int(sizes[name]), "{n} account", "{n} accounts")})
		}
	}
	return v.form(title, "/wave", waveForm(v, groups))
}

func (v *view) waveFacts(in branches.WaveRequest, size inbox.WaveSize) templ.Component {
	extracted := *v.branch.Package.ExtractedAt
	return web.Facts(append(size.Facts(v),
		web.Fact{Label: web.T(v, "Accounts"), Value: web.Text(web.T(v, "All accounts that have not moved")), Hide: !in.Rest},
		web.Fact{Label: web.T(v, "Groups"), Value: web.Text(web.Join(v, in.Groups...)), Hide: len(in.Groups) == 0},
		web.Fact{Label: web.T(v, "Only these accounts"), Value: web.Text(few(in.Accounts)), Hide: len(in.Accounts) == 0},
		web.Fact{Label: web.T(v, "At most this many accounts"), Value: v.count(int64(in.Count)), Hide: in.Count == 0},
		web.Fact{Label: web.T(v, "Send each customer a letter"), Value: web.Text(web.T(v, "Yes")), Hide: !in.Letters},
		web.Fact{Label: web.T(v, "Extracted"), Value: web.TimeCell(v, extracted).WithNote(web.Ago(v, extracted))},
		web.Fact{Label: web.T(v, "Parallel run"), Value: v.stepState(step{kind: branches.KindParallel}).WithNote(in.Override)},
		web.Fact{Label: web.T(v, "Hours in which a wave can be rolled back"), Value: v.count(int64(v.branch.Settings.RollBackHours))})...)
}

func (v *view) rollBacks() error {
	return v.Render(v.branch.Name, v.top(branches.KindRollBack), card("", v.waveTable(v.branch.Waves, true)))
}

func (v *view) rollBack() error {
	wave, err := v.run(branches.KindWave, v.Param("number"))
	if err != nil {
		return err
	}
	var run branches.Run
	if v.Submitted() && v.Submit(web.Path(v.route, "waves", itoa(wave.Number), "roll-back"), branches.RollBackRequest{Reason: v.Form.Get("reason")}, &run) {
		return v.follow(run)
	}
	title := web.T(v, "Roll back this wave")
	effect := web.Group(v.waveTable([]branches.Run{wave}, false), web.Notice(web.Warn,
		web.T(v, "Without shadow mode, first send these subscribers back to the old RADIUS server."),
		web.T(v, "Their service in Meridian ends, and their opening balances are reversed. You get a file of their payments and charges since the cut-over.")))
	return v.form(title, "/roll-back", fields(v.Form, effect, title, v.page+"/roll-back", web.Field{Name: "reason", Label: web.T(v, "Reason"), Required: true}))
}

func (v *view) rolledBack() error {
	run, err := v.run(branches.KindRollBack, v.Param("number"))
	switch {
	case err != nil:
		return err
	case v.Query("format") == "csv":
		return v.Relay(web.Path(v.route, "waves", itoa(run.Number), "export"))
	case run.State != branches.Done:
		return v.pending(run, v.top(run.Kind, web.Action{Label: web.T(v, "Roll back this wave"), Href: v.page + runPage(run) + "/start", Hide: v.readOnly}))
	}
	file := web.Notice(web.Info, v.waveName(run),
		web.T(v, "Book the payments and charges since the cut-over in the old system, and enter the changes. The file holds new passwords."),
		web.Action{Label: web.T(v, "Download as CSV"), Href: v.page + runPage(run) + "?format=csv", Primary: true})
	return v.Render(v.branch.Name, v.top(run.Kind), file, result(v, run, v.totals(run)))
}
