package pages

import (
	"encoding/base64"
	"fmt"
	"io"

	"meridian/central/office/branches"
	"meridian/central/office/console"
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
	var known struct{ Regions []struct{ Name string } }
	if err := r.Get("/v1/regions", &known); err != nil {
		return err
	}
	regions := []web.Option{}
	for _, region := range known.Regions {
		regions = append(regions, web.Options(region.Name)...)
	}
	title := web.T(r, "Add branch")
	return r.Render(title, web.Header(web.Head{Title: title}), narrow(fields(r.Form, nil, title, listPath,
		web.Field{Name: "name", Label: web.T(r, "Name"), Required: true, Autofocus: true},
		web.Field{Name: "id", Label: web.T(r, "Short id"), Required: true, Code: true, Hint: web.T(r, "Up to 20 small Latin letters, digits and hyphens. It is added to logins that are already taken.")},
		web.Field{Name: "region", Label: web.T(r, "Region"), Required: true, Options: regions})))
}

func (v *view) settings() error {
	const hours, accounts, amount = "roll_back_hours", "max_unexplained_accounts_percent", "max_unexplained_money_percent"
	if !v.Submitted() {
		v.Form.Fill(v.branch.Settings)
	} else if v.Submit(v.route+"/settings", web.Bind(v, v.Form, branches.Settings{}), nil) {
		return v.Redirect(v.page, web.T(v, "The settings were saved."))
	}
	return v.form(web.T(v, "Settings"), "", fields(v.Form, web.Text(web.T(v, "A parallel run is judged by the thresholds that were set when it started.")), web.T(v, "Save"), v.page,
		web.Field{Name: accounts, Label: web.T(v, "Accounts with an unexplained difference, at most"), Type: "decimal", Unit: "%", Required: true},
		web.Field{Name: amount, Label: web.T(v, "Unexplained share of the old charges, at most"), Type: "decimal", Unit: "%", Required: true},
		web.Field{Name: hours, Label: web.T(v, "Hours in which a wave can be rolled back"), Type: "numeric", Required: true}))
}

func (v *view) extract() error {
	if v.Submitted() && v.upload() {
		return v.launch("/maps")
	}
	var facts []web.Fact
	if p := v.branch.Package; v.hasPackage() && p.ExtractedAt != nil {
		facts = []web.Fact{
			{Label: web.T(v, "File"), Value: web.ID(p.Name).WithNote(web.Bytes(v, p.Size))},
			{Label: web.T(v, "Old system"), Value: web.Text(p.System)},
			{Label: web.T(v, "Extracted"), Value: web.TimeCell(v, *p.ExtractedAt)},
			{Label: web.T(v, "Uploaded"), Value: web.TimeCell(v, p.CreatedAt).WithNote(p.CreatedBy)},
		}
	}
	command := fmt.Sprintf("meridian branch extract --system SYSTEM --from SOURCE \\\n  --name %s --currency CURRENCY --zone ZONE \\\n  --out %[1]s.zip", v.branch.ID)
	return v.Render(v.branch.Name, v.top(extractStep, v.change(web.T(v, "Delete packages"), "/delete-packages")), extractView(v, command, facts))
}

func (v *view) upload() bool {
	file, header, err := v.HTTP.FormFile("content")
	if err != nil {
		v.Form.Fail("content", web.T(v, "Choose a file."))
		return false
	}
	defer func() { _ = file.Close() }()
	data, err := io.ReadAll(file)
	name := []rune(header.Filename)
	return v.Check(err) && v.Submit(v.route+"/packages", branches.Upload{Name: string(name[:min(len(name), 200)]), Content: base64.StdEncoding.EncodeToString(data)}, nil)
}

func (v *view) deletePackages() error {
	if v.Form.Confirmed() && v.Submit(v.route+"/packages/delete", nil, nil) {
		return v.Redirect(v.page, web.T(v, "The packages were deleted."))
	}
	title := web.T(v, "Delete packages")
	return v.form(title, "", confirm(v.Form, web.Confirmation{Label: title, Danger: true, Cancel: v.page},
		web.T(v, "The uploaded packages and their findings hold passwords and personal data, and will be deleted. Moved accounts keep their history."), nil))
}
