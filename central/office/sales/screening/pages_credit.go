package screening

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// declineOption stands for a refusal in a list of classes. No class has such an id.
const declineOption = "-"

func decisionOptions(ctx context.Context, classes []web.Option) []web.Option {
	return append(slices.Clone(classes), web.Option{Value: declineOption, Label: web.T(ctx, "Decline the applicant")})
}

func decisionOf(option string) Decision {
	if option == declineOption {
		return Decision{Decline: true}
	}
	return Decision{Class: option}
}

func checksPage(r *console.Request) error {
	classes := classOptions(r)
	states := db.Column([]string{Pending, Manual, Decided, Declined}, func(s string) web.Option { return web.Option{Value: s, Label: stateTag(r, s).Text} })
	return console.List[Listed]{
		Title: web.T(r, "Credit checks"), Path: checksRoute, Header: top(r), Personal: true,
		Empty:   web.T(r, "There are no credit checks yet. Orders start them."),
		Filters: []web.Field{{Name: "state", Label: web.T(r, "Status"), Options: states}},
		Columns: []web.Column[Listed]{
			{Title: web.T(r, "Customer"), Cell: func(k Listed) web.Cell {
				return web.Link(cmp.Or(k.CustomerName, k.Customer), web.Path(checksPath, k.ID))
			}},
			{Title: web.T(r, "Date"), Cell: func(k Listed) web.Cell { return web.TimeCell(r, k.CreatedAt) }},
			{Title: web.T(r, "Status"), Cell: func(k Listed) web.Cell { return stateTag(r, k.State) }},
			{Title: web.T(r, "Credit class"), Cell: func(k Listed) web.Cell { return className(classes, k.Class) }},
			{Title: web.T(r, "Based on"), Cell: func(k Listed) web.Cell { return basis(r, &k.CreditCheck) }},
		},
	}.Serve(r)
}

func checkPage(r *console.Request) error {
	var k Listed
	target := web.Path(checksRoute, r.Param("id"))
	if err := r.Get(target, &k); err != nil {
		return err
	}
	if r.Submitted() && r.Submit(target+"/decide", decisionOf(r.Form.Get("class")), nil) {
		return r.Redirect(web.Path(checksPath, k.ID), web.T(r, "Saved."))
	}
	var findings templ.Component
	if found := (Findings{}); r.Post(searchRoute, Applicant{Customer: k.Customer}, &found) == nil { // it needs more permissions
		findings = FindingsView(r, found)
	}
	head := web.Head{Title: web.T(r, "Credit check"), Details: []string{k.CustomerName, web.DateTime(r, k.CreatedAt)},
		Back: web.Action{Label: web.T(r, "Credit checks"), Href: checksPath}, Actions: []web.Action{
			{Label: web.T(r, "Open the order"), Href: web.Path("/console/sales-orders", k.Order), Hide: k.Order == ""},
			{Label: web.T(r, "Customer page"), Href: frame.Link(k.Customer, "")},
		}}
	return r.Render(head.Title, web.Header(head), checkView(r, &k.CreditCheck, web.Group(findings, CreditView(r, k.CreditCheck))))
}

func policyPage(r *console.Request) error {
	var p Policy
	if r.Submitted() {
		if p = policyOf(r.Form); r.Submit(policyRoute, p, nil) {
			return r.Redirect(policyPath, web.T(r, "Saved."))
		}
	} else if err := r.Get(policyRoute, &p); err != nil {
		return err
	}
	// The rows are numbered again without the empty ones, as the errors are.
	f := r.Form
	f.Values = web.NewForm("otherwise", p.Otherwise, "url", p.URL, "wait_when_down", strconv.FormatBool(p.Wait)).Values
	for i, rule := range p.Rules {
		f.Set(ruleField(i, "when"), rule.When)
		f.Set(ruleField(i, "at_least"), rule.AtLeast)
		f.Set(ruleField(i, "class"), cmp.Or(rule.Class, declineOption))
	}
	return r.Render(web.T(r, "Credit rules"), top(r), policyForm(f, min(len(p.Rules)+1, maxRules), classOptions(r)))
}

func policyOf(f *web.Form) Policy {
	p := Policy{Rules: []Rule{}, Otherwise: f.Get("otherwise"), URL: f.Get("url"), Secret: f.Get("secret"), Wait: f.Checked("wait_when_down")}
	for i := range maxRules {
		if when := f.Get(ruleField(i, "when")); when != "" {
			p.Rules = append(p.Rules, Rule{when, f.Decimal(ruleField(i, "at_least")), decisionOf(f.Get(ruleField(i, "class")))})
		}
	}
	return p
}

func conditionOptions(ctx context.Context) []web.Option {
	return append([]web.Option{{Label: "—"}}, options(ctx, whenDebt, whenWrittenOff, whenNoDocument, whenCompany, whenTenure)...)
}
