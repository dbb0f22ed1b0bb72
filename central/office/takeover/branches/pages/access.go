package pages

import (
	"fmt"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/web"
)

const accessPage = "/dry-run/access"

// accessWord translates the sources of old answers, and the values of a difference that are words.
func (v *view) accessWord(name string) string {
	return map[string]string{
		parity.Rules: web.T(v, "The old system's rules"), parity.Log: web.T(v, "The old server's log"),
		parity.Asked: web.T(v, "Asking the old server"), parity.Shadow: web.T(v, "Shadow mode"),
		parity.Accept: web.T(v, "Accepted"), parity.Reject: web.T(v, "Refused"), parity.Never: web.T(v, "No end"),
		parity.Unlimited: web.T(v, "No speed limit"), parity.Unknown: web.T(v, "Speed not known"),
	}[name]
}

func (v *view) answer(cause, value string) web.Cell {
	at, err := time.Parse(time.RFC3339, value)
	switch word := v.accessWord(value); {
	case cause == parity.Reply || cause == parity.Timers:
		return web.Text(value)
	case (cause == parity.Sessions || cause == parity.OneSession) && value == parity.Unlimited:
		return web.Text(web.T(v, "No limit"))
	case word != "":
		return web.Text(word)
	case err == nil:
		return web.TimeCell(v, at)
	case cause == parity.Speed || cause == parity.SpeedUnknown:
		return web.Text(web.T(v, "{speed} kbit/s", web.Isolate(v, value)))
	}
	return web.ID(value)
}

func (v *view) causeTable(causes []branches.Cause, empty string, actions bool) templ.Component {
	type row = branches.Cause
	return web.Table([]web.Column[row]{
		{Title: web.T(v, "Difference"), Cell: func(c row) web.Cell {
			return web.Link(web.T(v, c.Title), web.URL(v.page+accessPage, "cause", c.Cause)).WithNote(web.T(v, c.Fix))
		}},
		{Title: web.T(v, "Logins"), Numeric: true, Cell: func(c row) web.Cell { return v.count(c.Logins) }},
		{Title: web.T(v, "Status"), Cell: func(c row) web.Cell {
			switch {
			case c.Expected:
				return web.Tag(web.Info, web.T(v, "Expected"))
			case c.Unexplained == 0:
				return web.Tag(web.OK, web.T(v, "Waived"))
			case c.Unexplained < c.Logins:
				return v.tag("unexplained").WithNote(web.Number(v, c.Unexplained))
			}
			return v.tag("unexplained")
		}},
		{Title: web.T(v, "Waiver"), Hide: v.readOnly || !actions, Cell: func(c row) web.Cell {
			label := web.T(v, "Waive")
			if c.Unexplained == 0 {
				label = web.T(v, "Withdraw the waiver")
			}
			return web.Custom(web.TextButton(web.Action{Label: label, Href: web.URL(v.page+accessPage+"/waive", "cause", c.Cause), Hide: c.Expected}))
		}},
	}, causes, empty)
}

// access shows the dry run's access differences by cause, or the logins of one cause.
func (v *view) access() error {
	run, top := v.latest(branches.KindDryRun), v.top(branches.KindDryRun, v.starter(branches.KindDryRun))
	if run.State != branches.Done {
		return v.pending(run, top)
	}
	var found branches.Access
	if err := v.Get(v.route+"/access", &found); err != nil {
		return err
	}
	head := web.Group(result(v, run, nil), v.runTabs(run))
	if cause := v.Query("cause"); cause != "" {
		group := slices.DeleteFunc(found.Causes, func(c branches.Cause) bool { return c.Cause != cause })
		return v.differences(cause, top, web.Group(head, card("", web.Group(v.causeTable(group, "", true),
			links(web.Action{Label: web.T(v, "All differences"), Href: v.page + accessPage})))))
	}
	empty := web.T(v, "No difference was found. Meridian adds its own Class and interim interval to each reply.")
	if found.Compared == 0 {
		empty = web.T(v, "No login was compared. Add the old server's answers, and repeat the dry run.")
	}
	return v.Render(v.branch.Name, top, head, web.Tiles(
		web.Tile{Label: web.T(v, "Logins compared"), Value: web.Number(v, found.Compared)},
		web.Tile{Label: web.T(v, "Logins without an old answer"), Value: web.Number(v, found.Uncompared)},
		web.Tile{Label: web.T(v, "Unexplained differences"), Value: web.Number(v, found.Unexplained)}),
		card("", v.causeTable(found.Causes, empty, true)), v.answerSources(&found))
}

func (v *view) answerSources(found *branches.Access) templ.Component {
	var facts []web.Fact
	for _, source := range []string{parity.Shadow, parity.Log, parity.Asked} {
		facts = append(facts, web.Fact{Label: v.accessWord(source), Value: v.count(found.Answers[source])})
	}
	return answersView(found, facts,
		fmt.Sprintf("meridian ctl branch answers %[1]s --log radius.log --zone ZONE\nmeridian ctl branch answers %[1]s --ask SERVER --package %[1]s.zip",
			v.branch.ID))
}

func (v *view) differences(cause string, top, above templ.Component) error {
	type row = branches.Difference
	return console.List[row]{Title: v.branch.Name, Header: top, Above: above, Personal: true, Path: web.URL(v.route+"/differences", "cause", cause),
		Columns: []web.Column[row]{
			{Title: web.T(v, "Login"), Cell: func(d row) web.Cell { return web.ID(d.Login) }},
			{Title: web.T(v, "Old account"), Cell: func(d row) web.Cell { return web.ID(d.Account) }},
			{Title: web.T(v, "In the old system"), Cell: func(d row) web.Cell { return v.answer(d.Cause, d.Old).WithNote(d.Reason) }},
			{Title: web.T(v, "In Meridian"),
				Cell: func(d row) web.Cell { return v.answer(d.Cause, d.New).WithNote(web.Join(v, d.NAS...)) }},
			{Title: web.T(v, "Known from"), Cell: func(d row) web.Cell {
				var words []string
				for _, source := range d.Sources {
					words = append(words, v.accessWord(source))
				}
				return web.Text(web.Join(v, words...))
			}},
			{Title: web.T(v, "Waiver"), Cell: func(d row) web.Cell {
				if d.Waiver == nil {
					return web.Cell{}
				}
				return web.Text(d.Waiver.Reason).WithNote(web.Join(v, d.Waiver.By, web.Date(v, d.Waiver.At)))
			}},
		}}.Serve(v.Request)
}

// waiveAccess accepts a group of differences, or withdraws its waiver.
func (v *view) waiveAccess() error {
	var found branches.Access
	cause := v.Query("cause")
	err := v.Get(v.route+"/access", &found)
	group := slices.DeleteFunc(found.Causes, func(c branches.Cause) bool { return c.Cause != cause || c.Expected })
	if err != nil {
		return err
	}
	if len(group) == 0 {
		return fault.Missing("cause", cause, "the group of differences", "choose it from the list")
	}
	return v.waiverForm(cause, accessPage, group[0].Unexplained == 0, v.causeTable(group, "", false))
}

// waiverForm waives the differences of a key or a cause, or withdraws their waiver. page is that of their list.
func (v *view) waiverForm(key, page string, waived bool, table templ.Component) error {
	back, title := v.page+page, web.T(v, "Waiver")
	in := branches.WaiveRequest{Keys: []string{key}, Reason: v.Form.Get("reason"), Withdraw: v.Form.Confirmed()}
	if v.Submitted() && v.Submit(v.route+"/waivers", in, nil) {
		return v.Redirect(back, web.T(v, "The decision was saved."))
	}
	if waived {
		withdraw := web.Confirmation{Label: web.T(v, "Withdraw the waiver"), Cancel: back}
		return v.form(title, page, confirm(v.Form, withdraw, "", table))
	}
	return v.form(title, page, fields(v.Form, table, web.T(v, "Waive"), back,
		web.Field{Name: "reason", Label: web.T(v, "Reason"), Required: true, Autofocus: true,
			Hint: web.T(v, "The waiver covers the differences that are listed now. Your name is stored with the reason.")}))
}
