package dealers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("dealers")

const (
	listPath       = "/console/dealers"
	statementsPath = "/console/dealer-statements"
	maxRules       = 50
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.DealersManage, listPage)
	p.Form(listPath+"/new", access.DealersManage, editPage)
	p.Get(listPath+"/{code}", access.DealersManage, dealerPage)
	p.Form(listPath+"/{code}/edit", access.DealersManage, editPage)
	p.Form(listPath+"/{code}/correct", access.DealersManage, correctPage)
	p.Form(listPath+"/{code}/statements/{month}", access.DealersManage, statementPage)
	p.Get(statementsPath, access.DealersManage, statementsPage)
}

func kindTag(ctx context.Context, d *Dealer) web.Cell {
	switch {
	case d.Disabled:
		return web.Tag(web.Neutral, web.T(ctx, "Disabled"))
	case d.Kind == "affiliate":
		return web.Tag(web.Info, web.T(ctx, "Affiliate"))
	}
	return web.Tag(web.OK, web.T(ctx, "Dealer"))
}

func listPage(r *console.Request) error {
	return console.List[Dealer]{Title: web.T(r, "Dealers"), Path: dealersRoute,
		Empty: web.T(r, "Add a dealer or an affiliate to pay commission on their sales."),
		Actions: []web.Action{
			{Label: web.T(r, "New dealer"), Href: listPath + "/new", Primary: true},
			{Label: web.T(r, "Commission statements"), Href: statementsPath},
		},
		Columns: []web.Column[Dealer]{
			{Title: web.T(r, "Name"), Cell: func(d Dealer) web.Cell { return web.Link(d.Name, web.Path(listPath, d.Code)) }},
			{Title: web.T(r, "Code"), Cell: func(d Dealer) web.Cell { return web.ID(d.Code) }},
			{Title: web.T(r, "Status"), Cell: func(d Dealer) web.Cell { return kindTag(r, &d) }},
			{Title: web.T(r, "Earned this month"), Numeric: true, Cell: func(d Dealer) web.Cell { return web.MoneyCell(r, d.Accrued, string(d.Currency)) }},
			{Title: web.T(r, "To pay"), Numeric: true, Cell: func(d Dealer) web.Cell { return web.MoneyCell(r, d.Unpaid, string(d.Currency)) }},
		}}.Serve(r)
}

func dealerPage(r *console.Request) error {
	var d Dealer
	if err := r.Get(web.Path(dealersRoute, r.Param("code")), &d); err != nil {
		return err
	}
	head := web.Head{Title: d.Name, Tags: []web.Cell{kindTag(r, &d)}, Back: web.Action{Label: web.T(r, "Dealers"), Href: listPath}, Actions: []web.Action{
		{Label: web.T(r, "Commission statements"), Href: web.URL(statementsPath, "dealer", d.Code)},
		{Label: web.T(r, "Leads"), Href: web.URL("/console/leads", "code", d.Code, "state", "all"), Hide: !r.Can(access.SalesRead)},
		{Label: web.T(r, "Correction"), Href: web.Path(listPath, d.Code, "correct")},
		{Label: web.T(r, "Edit"), Href: web.Path(listPath, d.Code, "edit")},
	}}
	link := web.Text(d.Link)
	if d.Link == "" {
		link = web.Text(web.T(r, "A link needs the public form and the setting public_url."))
	}
	facts := []web.Fact{{Label: web.T(r, "Code"), Value: web.ID(d.Code)}, {Label: web.T(r, "Link"), Value: link}}
	for _, rule := range d.Rules {
		text := web.T(r, "{amount} for each activation", web.Money(r, rule.Fixed, string(d.Currency)))
		if rule.Percent != "0" {
			text = web.Join(r, text, web.N(r, rule.Months, "{percent} of payments for {n} month",
				"{percent} of payments for {n} months", web.Decimal(r, rule.Percent)+"%"))
		}
		facts = append(facts, web.Fact{Label: cmp.Or(rule.Offering, web.T(r, "Any plan")), Value: web.Text(text)})
	}
	return console.List[Commission]{Title: d.Name, Path: web.Path(dealersRoute, d.Code, "commissions"), Header: web.Header(head), Above: dealerView(&d, facts),
		Columns: commissionColumns(r), Empty: web.T(r, "Nothing was earned this month. Commission starts when an order with this code is activated.")}.Serve(r)
}

func ruleField(i int, name string) string { return fmt.Sprintf("rules[%d].%s", i, name) }

func setRules(f *web.Form, rules []Rule) {
	for i, rule := range append(slices.Clone(rules), Rule{}) {
		f.Set(ruleField(i, "offering"), rule.Offering)
		f.Set(ruleField(i, "fixed"), rule.Fixed)
		f.Set(ruleField(i, "percent"), rule.Percent)
		f.Set(ruleField(i, "months"), strings.TrimPrefix(strconv.Itoa(rule.Months), "0"))
	}
}

// readRules drops the empty rows, and renumbers the others to match the API's errors.
func readRules(r *console.Request) (rules []Rule) {
	f := r.Form
	for i := range maxRules + 1 {
		rule := Rule{Offering: f.Get(ruleField(i, "offering")), Fixed: f.Decimal(ruleField(i, "fixed")), Percent: f.Decimal(ruleField(i, "percent"))}
		if rule.Fixed+rule.Percent != "" {
			rule.Months, _ = strconv.Atoi(f.Decimal(ruleField(i, "months"))) // the API refuses zero where months matter
			rules = append(rules, rule)
		}
	}
	setRules(f, rules)
	return rules
}

// planOptions offers the plans on sale, and those that have a rule.
func planOptions(r *console.Request, rules []Rule) (options []web.Option, err error) {
	var plans api.List[offerings.Offering]
	if r.Can(access.CatalogRead) {
		err = r.Get("/v1/catalog/offerings?state=on_sale&limit=1000", &plans)
	}
	options = []web.Option{{Label: web.T(r, "Any plan")}}
	for _, o := range plans.Items {
		options = append(options, web.Option{Value: o.ID, Label: o.Name})
	}
	for _, rule := range rules {
		if !slices.ContainsFunc(options, func(o web.Option) bool { return o.Value == rule.Offering }) {
			options = append(options, web.Options(rule.Offering)...)
		}
	}
	return options, err
}

func editPage(r *console.Request) error {
	f, code, title, route := r.Form, r.Param("code"), web.T(r, "New dealer"), dealersRoute
	var d Dealer
	if code != "" {
		route = web.Path(dealersRoute, code)
		if err := r.Get(route, &d); err != nil {
			return err
		}
		title = d.Name
	}
	if r.Submitted() {
		d.Terms = Terms{Name: f.Get("name"), Kind: f.Get("kind"), Disabled: f.Checked("disabled"), Rules: readRules(r)}
		var in any = d.Terms
		if code == "" {
			in = NewDealer{Code: f.Get("code"), Currency: money.Currency(strings.ToUpper(f.Get("currency"))), Terms: d.Terms}
		}
		if f.Get("more") == "" && r.Submit(route, in, &d) {
			return r.Redirect(web.Path(listPath, d.Code), web.T(r, "Saved."))
		}
	} else {
		var installation api.Installation
		if err := r.Get("/v1/installation", &installation); err != nil {
			return err
		}
		f.Values = web.NewForm("name", d.Name, "kind", d.Kind, "disabled", strconv.FormatBool(d.Disabled), "currency", string(installation.Currency)).Values
		setRules(f, d.Rules)
	}
	plans, err := planOptions(r, d.Rules)
	if err != nil {
		return err
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Dealers"), Href: listPath}}),
		dealerForm(f, code == "", len(d.Rules)+1, plans))
}

func correctPage(r *console.Request) error {
	var d Dealer
	if err := r.Get(web.Path(dealersRoute, r.Param("code")), &d); err != nil {
		return err
	}
	f, title, back := r.Form, web.T(r, "Correction"), web.Path(listPath, d.Code)
	if r.Submitted() && r.Submit(web.Path(dealersRoute, d.Code, "corrections"), web.Bind(r, f, correction{}), nil) {
		return r.Redirect(back, web.T(r, "Saved."))
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: d.Name, Href: back}}), correctionForm(f, string(d.Currency), back))
}
