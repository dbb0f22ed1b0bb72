package screening

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("screening")

const (
	searchPath    = "/console/screening"
	blocklistPath = searchPath + "/blocklist"
	policyPath    = searchPath + "/rules"
	checksPath    = "/console/credit-checks"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Form(searchPath, access.SalesRead, searchPage)
	p.Get(blocklistPath, access.SalesRead, blocklistPage)
	p.Form(blocklistPath+"/new", access.AssuranceManage, blockPage)
	p.Form(blocklistPath+"/{id}/remove", access.AssuranceManage, removePage)
	p.Get(checksPath, access.SalesRead, checksPage)
	p.Get(checksPath+"/{id}", access.SalesRead, checkPage)
	p.Post(checksPath+"/{id}", access.CreditWrite, checkPage)
	p.Form(policyPath, access.SalesConfigure, policyPage)
}

func top(r *console.Request, actions ...web.Action) templ.Component {
	title := web.T(r, "Applicant checks")
	tabs := []web.NavLink{{Label: web.T(r, "Search"), Href: searchPath}, {Label: web.T(r, "Credit checks"), Href: checksPath}}
	if !r.User.Limited() {
		tabs = append(tabs, web.NavLink{Label: web.T(r, "Blocklist"), Href: blocklistPath})
	}
	if r.Can(access.SalesConfigure) {
		tabs = append(tabs, web.NavLink{Label: web.T(r, "Credit rules"), Href: policyPath})
	}
	return web.Group(web.Header(web.Head{Title: title, Actions: actions}), web.Tabs(title, tabs...))
}

// searchPage posts its form, so that personal data stays out of addresses.
func searchPage(r *console.Request) error {
	var found Findings
	f, result := r.Form, web.Empty(web.T(r, "Find an applicant's earlier records, debts and blocklist entries."))
	if r.Submitted() && r.Submit(searchRoute, web.Bind(r, f, Applicant{}), &found) {
		result = findingsView(r, &found, r.Can(access.AssuranceManage) && !r.User.Limited())
	}
	return r.Render(web.T(r, "Applicant checks"), top(r), searchForm(f, result))
}

func kindField(ctx context.Context, required bool) web.Field {
	return web.Field{Name: "kind", Label: web.T(ctx, "Kind"), Options: options(ctx, "document", "phone", "email"), Required: required}
}

func reasonField(ctx context.Context, required bool) web.Field {
	return web.Field{Name: "reason", Label: web.T(ctx, "Reason"), Options: options(ctx, "fraud", "debt", "abuse", "legal", "other"), Required: required}
}

func blocklistPage(r *console.Request) error {
	readOnly := !r.Can(access.AssuranceManage)
	return console.List[Block]{
		Title: web.T(r, "Blocklist"), Path: blocklistRoute, Personal: true,
		Empty:   web.T(r, "The blocklist is empty. An applicant on it cannot pass an order's checks."),
		Header:  top(r, web.Action{Label: web.T(r, "Add to the blocklist"), Href: blocklistPath + "/new", Primary: true, Hide: readOnly}),
		Filters: []web.Field{kindField(r, false), reasonField(r, false)},
		Columns: []web.Column[Block]{
			{Title: web.T(r, "Kind"), Cell: func(b Block) web.Cell { return web.Text(word(r, b.Kind)) }},
			{Title: web.T(r, "Value"), Cell: func(b Block) web.Cell { return web.ID(b.Hint) }},
			{Title: web.T(r, "Reason"), Cell: func(b Block) web.Cell { return web.Text(word(r, b.Reason)).WithNote(b.Reference) }},
			{Title: web.T(r, "Date"), Cell: func(b Block) web.Cell { return web.TimeCell(r, b.AddedAt).WithNote(b.AddedBy) }},
			{Hide: readOnly, Cell: func(b Block) web.Cell { return web.Link(web.T(r, "Remove"), web.Path(blocklistPath, b.ID, "remove")) }},
		},
	}.Serve(r)
}

func underBlocklist(r *console.Request, title string, content templ.Component) error {
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Blocklist"), Href: blocklistPath}}), content)
}

func blockPage(r *console.Request) error {
	f := r.Form
	if r.Submitted() && f.Require(r, "kind", "value", "reason") && r.Submit(blocklistRoute, web.Bind(r, f, NewBlock{}), nil) {
		return r.Redirect(blocklistPath, web.T(r, "Saved."))
	}
	return underBlocklist(r, web.T(r, "Add to the blocklist"), blockForm(f))
}

func removePage(r *console.Request) error {
	if r.Form.Confirmed() && r.Submit(web.Path(blocklistRoute, r.Param("id"), "remove"), nil, nil) {
		return r.Redirect(blocklistPath, web.T(r, "Saved."))
	}
	return underBlocklist(r, web.T(r, "Remove from the blocklist"), removeForm(r.Form))
}
