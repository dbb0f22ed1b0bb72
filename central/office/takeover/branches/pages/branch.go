package pages

import (
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/internal/web"
)

func listPage(r *console.Request) error {
	type row = branches.Branch
	return console.List[row]{Title: web.T(r, "Acquired branches"), Path: "/v1/branches",
		Empty:   web.T(r, "Add a branch to move its subscribers from another billing system."),
		Actions: []web.Action{{Label: web.T(r, "Add branch"), Href: "/console/new-branch", Primary: true, Hide: !mayMigrate(r)}},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Name"), Cell: func(b row) web.Cell { return web.Link(b.Name, web.Path(listPath, b.ID)).WithNote(b.ID) }},
			{Title: web.T(r, "Region"), Cell: func(b row) web.Cell { return web.Text(b.Region) }},
			{Title: web.T(r, "Accounts"), Numeric: true, Cell: func(b row) web.Cell {
				v := &view{Request: r, branch: b}
				return v.count(v.latest(branches.KindMap).Result.Counts["accounts"])
			}},
			{Title: web.T(r, "Moved"), Numeric: true, Cell: func(b row) web.Cell { return (&view{Request: r}).count(b.Moved) }},
			{Title: web.T(r, "Added"), Cell: func(b row) web.Cell { return web.TimeCell(r, b.CreatedAt) }},
		}}.Serve(r)
}

func newPage(r *console.Request) error {
	in := web.Bind(r, r.Form, branches.NewBranch{})
	if r.Submitted() && r.Submit("/v1/branches", in, nil) {
		return r.Redirect(web.Path(listPath, in.ID, extractStep), "")
	}
	region, err := regionField(r)
	if err != nil {
		return err
	}
	title := web.T(r, "Add branch")
	return r.Render(title, web.Header(web.Head{Title: title}), narrow(fields(r.Form, nil, title, listPath,
		web.Field{Name: "name", Label: web.T(r, "Name"), Required: true, Autofocus: true},
		web.Field{
			Name: "id", Label: web.T(r, "Short id"), Required: true, Code: true,
			Hint: web.T(r, "Up to 20 small Latin letters, digits and hyphens. It is added to logins that are already taken."),
		},
		region)))
}

func regionField(r *console.Request) (web.Field, error) {
	var known struct{ Regions []struct{ Name string } }
	err := r.Get("/v1/regions", &known)
	field := web.Field{Name: "region", Label: web.T(r, "Region"), Required: true, Options: []web.Option{}}
	for _, region := range known.Regions {
		field.Options = append(field.Options, web.Options(region.Name)...)
	}
	return field, err
}

func (v *view) region() error {
	if !v.Submitted() {
		v.Form.Set("region", v.branch.Region)
	} else if v.Submit(v.route+"/region", map[string]string{"region": v.Form.Get("region")}, nil) {
		return v.Redirect(v.page, web.T(v, "The settings were saved."))
	}
	field, err := regionField(v.Request)
	if err != nil {
		return err
	}
	return v.form(web.T(v, "Change the region"), "", fields(v.Form, nil, web.T(v, "Save"), v.page, field))
}

func (v *view) remove() error {
	if v.Form.Confirmed() && v.Submit(v.route+"/delete", nil, nil) {
		return v.Redirect(listPath, web.T(v, "The branch was deleted."))
	}
	title := web.T(v, "Delete the branch")
	return v.form(title, "", confirm(v.Form, web.Confirmation{Label: title, Danger: true, Cancel: v.page},
		web.T(v, "Its packages, decisions and unused plans will be deleted. Its NAS stay registered."), nil))
}

func (v *view) settings() error {
	const hours, accounts, amount = "roll_back_hours", "max_unexplained_accounts_percent", "max_unexplained_money_percent"
	if !v.Submitted() {
		v.Form.Fill(v.branch.Settings)
	} else if v.Submit(v.route+"/settings", web.Bind(v, v.Form, branches.Settings{}), nil) {
		return v.Redirect(v.page, web.T(v, "The settings were saved."))
	}
	lead := web.Group(links(
		web.Action{Label: web.T(v, "Change the region"), Href: v.page + "/region", Hide: v.branch.Moved > 0},
		web.Action{Label: web.T(v, "Delete the branch"), Href: v.page + "/delete", Hide: v.branch.Moved > 0}),
		web.Text(web.T(v, "A parallel run is judged by the thresholds that were set when it started.")))
	return v.form(web.T(v, "Settings"), "", fields(v.Form, lead, web.T(v, "Save"), v.page,
		web.Field{Name: accounts, Label: web.T(v, "Accounts with an unexplained difference, at most"), Type: "decimal", Unit: "%", Required: true},
		web.Field{Name: amount, Label: web.T(v, "Unexplained share of the old charges, at most"), Type: "decimal", Unit: "%", Required: true},
		web.Field{Name: hours, Label: web.T(v, "Hours in which a wave can be rolled back"), Type: "numeric", Required: true}))
}

func (v *view) deletePackages() error {
	if v.Form.Confirmed() && v.Submit(v.route+"/packages/delete", nil, nil) {
		return v.Redirect(v.page, web.T(v, "The packages were deleted."))
	}
	title := web.T(v, "Delete packages")
	return v.form(title, "", confirm(v.Form, web.Confirmation{Label: title, Danger: true, Cancel: v.page},
		web.T(v, "The uploaded packages and their findings hold passwords and personal data, and will be deleted. Moved accounts keep their history."), nil))
}
