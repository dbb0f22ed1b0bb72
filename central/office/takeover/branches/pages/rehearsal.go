package pages

import (
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/internal/web"
)

func (v *view) rehearse() error {
	if err := v.Post(v.route+"/rehearsal", branches.RehearsalRequest{}, nil); err != nil {
		return v.RedirectWith(v.page+"/rehearsal", web.Bad, v.Explain(err))
	}
	return v.Redirect(v.page+"/rehearsal", "")
}

func (v *view) rehearsal() error {
	var r branches.Rehearsal
	if err := v.Get(v.route+"/rehearsal", &r); err != nil {
		return err
	}
	title := web.T(v, "Rehearsal")
	start := post(v.change(web.T(v, "Move all accounts and advance a month"), "/rehearsal"))
	start.Primary, start.Hide = true, start.Hide || !v.Can(access.JobsManage)
	if r.State == branches.Done {
		start.Label, start.Primary, start.Hide = web.T(v, "Advance another month"), false, v.readOnly || !v.Can(access.JobsManage)
	}
	head := web.Head{Title: title, Back: web.Action{Label: v.branch.Name, Href: v.page + "/wave"}}
	intro := web.T(v, "A rehearsal shows who would be charged, dunned or cut off in the month after the cut-over.")
	switch {
	case !r.Sandbox:
		return v.Render(title, web.Header(head),
			web.Notice(web.Info, intro,
				web.T(v, "It runs in a sandbox. Make one from a backup, and open this page there.")),
			card("", web.Code("meridian backup --dir DIR --to billing.backup\n"+
				"meridian restore --sandbox --dir rehearsal --from billing.backup \\\n"+
				"  --host 127.0.0.2 --api 127.0.0.2 --passphrase-file DIR/keys/backup.passphrase\n"+
				"meridian up --dir rehearsal")))
	case r.State == branches.NotStarted:
		return v.Render(title, web.Header(head),
			web.Notice(web.Info, intro, web.T(v, "Nothing is sent to customers or routers. The sandbox's clock cannot go back."), start), v.caveats(r))
	case r.State == branches.Failed:
		return v.Render(title, web.Header(head), web.Notice(web.Bad, web.T(v, "The accounts could not move."), r.Error, v.waveProblems(r), start))
	case r.State != branches.Done || v.Query("watch") != "":
		return v.watchRehearsal(r, head)
	}
	head.Actions, head.Details = []web.Action{start}, []string{web.T(v, "From {from} to {to}", web.Date(v, r.From), web.Date(v, r.To))}
	return v.outcomes(r, head)
}

// watchRehearsal follows a rehearsal, and offers its result at the end.
func (v *view) watchRehearsal(r branches.Rehearsal, head web.Head) error {
	if v.Query("watch") == "" {
		return v.Redirect(v.page+"/rehearsal?watch=1", "")
	}
	notice := web.Notice(web.Info, "", web.T(v, "The accounts are moving."))
	switch r.State {
	case branches.Advancing:
		notice = web.Notice(web.Info, "", web.T(v, "The clock is advancing to {date}.", web.Date(v, r.To)))
	case branches.Done:
		notice = web.Notice(web.OK, "", web.T(v, "The rehearsal has finished."),
			web.Action{Label: web.T(v, "Result"), Href: v.page + "/rehearsal", Primary: true})
	}
	return v.Render(head.Title, web.Header(head), refreshing(notice))
}

func (v *view) waveProblems(r branches.Rehearsal) web.Action {
	return web.Action{Label: web.T(v, "Problems"), Href: web.Path(v.page, "wave", itoa(r.Wave), "problems")}
}

// caveats names what keeps a rehearsal from showing everybody.
func (v *view) caveats(r branches.Rehearsal) templ.Component {
	var notices []templ.Component
	if r.HeldBack > 0 {
		notices = append(notices,
			web.Notice(web.Warn, "", web.T(v, "Accounts that could not move, and are left out: {count}",
				web.Number(v, r.HeldBack)), v.waveProblems(r)))
	}
	if r.BillingOff {
		notices = append(notices, web.Notice(web.Warn, "", web.T(v, "Scheduled billing is off, so no new invoice falls due.")))
	}
	if r.CollectionsOff {
		notices = append(notices, web.Notice(web.Warn, "", web.T(v, "No collections policy is active, so nobody is dunned.")))
	}
	return web.Group(append(notices,
		web.Notice(web.Neutral, "",
			web.T(v, "Nobody pays or uses traffic in a rehearsal, unless the sandbox invents customers' behaviour.")))...)
}

func (v *view) outcomes(r branches.Rehearsal, head web.Head) error {
	type row = branches.RehearsedAccount
	options := []web.Option{{Value: "charged", Label: web.T(v, "Charged")}, {Value: "dunned", Label: web.T(v, "Dunned")},
		{Value: "cut_off", Label: web.T(v, "Cut off")}, {Value: "untouched", Label: web.T(v, "None of these")}}
	tiles := []web.Tile{{Label: web.T(v, "Accounts"), Value: web.Number(v, r.Accounts), Href: v.page + "/rehearsal"}}
	for i, n := range []int64{r.Charged, r.Dunned, r.CutOff} {
		tiles = append(tiles, web.Tile{Label: options[i].Label, Value: web.Number(v, n), Href: web.URL(v.page+"/rehearsal", "outcome", options[i].Value)})
	}
	words := map[string]string{
		branches.UnpaidFee: web.Mark("Unpaid fee"), "remind": web.Mark("Reminder"), "late_fee": web.Mark("Late fee"), "slow_down": web.Mark("Slowed down"),
		"suspend": web.Mark("Suspended for debt"), "terminate": web.Mark("Terminated for debt"),
		"agency": web.Mark("Handed to an agency"), "write_off": web.Mark("Written off"),
	}
	day := func(at *time.Time) web.Cell {
		if at == nil {
			return web.Cell{}
		}
		cell := web.TimeCell(v, *at)
		cell.Text = web.Date(v, *at)
		return cell
	}
	return console.List[row]{
		Title: head.Title, Path: v.route + "/rehearsal/accounts", Personal: true, Header: web.Header(head), Above: web.Group(v.caveats(r), web.Tiles(tiles...)),
		Filters: []web.Field{{Name: "outcome", Label: web.T(v, "Outcome"), Options: options}},
		Columns: []web.Column[row]{
			{Title: web.T(v, "Customer"), Hide: !v.Can(access.PersonalRead),
				Cell: func(a row) web.Cell { return web.Link(a.Name, frame.Link(a.Customer, "")) }},
			{Title: web.T(v, "Old account"), Cell: func(a row) web.Cell { return web.ID(a.Source).WithNote(a.Number) }},
			{Title: web.T(v, "Opening balance"), Numeric: true, Cell: func(a row) web.Cell { return v.money(a.Opening) }},
			{Title: web.T(v, "Charged"), Numeric: true, Cell: func(a row) web.Cell { return v.money(a.Charged) }},
			{Title: web.T(v, "First charge"), Cell: func(a row) web.Cell { return web.Cell{Text: web.Day(v, a.ChargedOn), Export: a.ChargedOn} }},
			{Title: web.T(v, "Balance"), Numeric: true, Cell: func(a row) web.Cell { return v.money(a.Balance) }},
			{Title: web.T(v, "Dunned"), Cell: func(a row) web.Cell { return day(a.DunnedAt) }},
			{Title: web.T(v, "Latest step"), Cell: func(a row) web.Cell { return web.Text(web.T(v, words[a.Step])) }},
			{Title: web.T(v, "Cut off"), Cell: func(a row) web.Cell { return day(a.CutOffAt) }},
			{Title: web.T(v, "Cause"), Cell: func(a row) web.Cell { return web.Text(web.T(v, words[a.Cause])) }},
		},
	}.Serve(v.Request)
}
