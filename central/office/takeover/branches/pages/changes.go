package pages

import (
	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/mass"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/web"
)

func (v *view) waveTabs() templ.Component {
	if v.branch.Moved == 0 {
		return web.Group()
	}
	return web.Tabs(web.T(v, "Cut over"),
		web.NavLink{Label: web.T(v, "Waves"), Href: v.page + "/wave"},
		web.NavLink{Label: web.T(v, "Changes in the old system"), Href: v.page + "/wave/changes"},
		web.NavLink{Label: web.T(v, "Bars to convert"), Href: v.page + "/wave/bars"})
}

// changesNotice leads from a run that has found changes to their list.
func (v *view) changesNotice(run branches.Run) templ.Component {
	if run.Result.Counts[changes.Count] == 0 {
		return web.Group()
	}
	return web.Notice(web.Warn, "", web.T(v, "The old system has changed accounts that have moved."),
		web.Action{Label: web.T(v, "Changes in the old system"), Href: v.page + "/wave/changes"})
}

func (v *view) movedChanges() error {
	return v.taskList("/changes", mass.CatchUp, web.T(v, "No change is open. To look for new ones, upload a later extract and do a dry run."))
}

func (v *view) movedBars() error {
	return v.taskList("/bars", mass.ConvertBars, web.T(v, "No bar stands for a pause or an end."))
}

func (v *view) taskList(path, action, empty string) error {
	type row = changes.MovedChange
	apply := web.Action{Label: web.T(v, "New mass change"), Primary: true, Hide: v.readOnly || !v.Can(access.ServicesWrite),
		Href: web.URL("/console/mass-changes/new", "action", action, "branch", v.branch.ID, "only", v.Query("only"))}
	kinds := []web.Option{
		{Value: changes.End, Label: web.T(v, "Termination")}, {Value: changes.Status, Label: web.T(v, "Status")},
	}
	if action == mass.CatchUp {
		kinds = append(kinds, web.Option{Value: changes.Plan, Label: web.T(v, "Plan")},
			web.Option{Value: changes.Discount, Label: web.T(v, "Discount")},
			web.Option{Value: changes.Credit, Label: web.T(v, "Credit limit")})
	}
	return console.List[row]{Title: v.branch.Name, Header: v.top(branches.KindWave, apply), Above: v.waveTabs(),
		Path: v.route + path, Personal: true, Empty: empty,
		Filters: []web.Field{{Name: "only", Label: web.T(v, "Kind"), Options: kinds}},
		Columns: []web.Column[row]{
			{Title: web.T(v, "Old account"), Cell: func(c row) web.Cell { return web.Link(c.Source, frame.Link(c.Customer, "")) }},
			{Title: web.T(v, "Problem"), Cell: func(c row) web.Cell { return web.Text(v.message(c.Message)) }},
			{Title: web.T(v, "Value"), Cell: v.changedValue},
			{Title: web.T(v, "What to do"), Cell: func(c row) web.Cell { return web.Text(v.message(c.Remedy)) }},
		}}.Serve(v.Request)
}

func (v *view) changedValue(c changes.MovedChange) web.Cell {
	text := c.Value
	switch {
	case c.Kind == changes.Status:
		text = ""
	case c.Kind == changes.End:
		text = web.Day(v, c.Value)
	case c.Value == changes.Unlimited:
		text = web.T(v, "On usage only")
	}
	if c.Until != "" {
		text = web.Join(v, text, web.T(v, "Until {date}", web.Day(v, c.Until)))
	}
	return web.Text(text)
}
