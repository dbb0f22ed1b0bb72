package pages

import (
	"cmp"
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/mass/retire"
	"meridian/internal/web"
)

func mayForecast(r *console.Request) bool {
	return r.Can(access.CatalogWrite) || r.Can(access.ReportsManage)
}

func forecastsPage(r *console.Request) error {
	type row = retire.PlanForecast
	return console.List[row]{
		Title: web.T(r, "Catalog"), Path: retire.Route, Above: offerings.Tabs(r, forecastsPath),
		Empty: web.T(r, "Move the subscribers of old plans to new ones, or see what another price would bring."),
		Actions: []web.Action{
			{Label: web.T(r, "Try another price"), Href: forecastsPath + "/what-if", Hide: !mayForecast(r)},
			{Label: web.T(r, "Retire plans"), Href: forecastsPath + "/new", Primary: true, Hide: !mayForecast(r)},
		},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Forecast"), Cell: func(f row) web.Cell {
				return web.Link(f.Terms.Name, web.Path(forecastsPath, f.ID)).WithNote(web.Join(r, ruleTexts(r, &f.Terms)...))
			}},
			{Title: web.T(r, "Plans"), Numeric: true, Cell: func(f row) web.Cell {
				return countCell(r, int64(len(f.Terms.Plans)))
			}},
			{Title: web.T(r, "Waves"), Numeric: true, Cell: func(f row) web.Cell {
				return countCell(r, int64(len(f.Waves)))
			}},
			{Title: web.T(r, "Date"), Cell: func(f row) web.Cell {
				return web.TimeCell(r, f.ForecastAt).WithNote(f.CreatedBy)
			}},
		},
	}.Serve(r)
}

// termsView is the form of a new forecast, or of one that is made again.
type termsView struct {
	r              *console.Request
	kind, route    string
	terms          retire.ForecastTerms // with which it opens
	branches       web.Field
	plans, targets []web.Option
}

func termsPage(r *console.Request, kind string) error {
	v := &termsView{r: r, kind: kind, route: retire.Route, branches: console.BranchFilter(r, web.T(r, "Branch"))}
	plans, err := loadPlans(r, "subscribers", "true")
	if err != nil {
		return err
	}
	if err := v.open(plans); err != nil {
		return err
	}
	var made retire.PlanForecast
	if !r.Submitted() {
		r.Form.Fill(v.terms)
		r.Form.Set("table", strings.Join(v.terms.Table, "\n"))
	} else if v.complete() && r.Submit(v.route, web.Bind(r, r.Form, retire.ForecastTerms{YAML: v.terms.YAML}), &made) {
		return r.Redirect(web.Path(forecastsPath, made.ID), "")
	}
	for i := range plans {
		p := &plans[i]
		option := web.Option{Value: p.ID, Label: cmp.Or(p.Name, p.ID),
			Hint: web.Join(r, p.ID, web.T(r, "Subscribers: {count}", web.Number(r, *p.Subscribers)))}
		if *p.Subscribers > 0 || slices.Contains(v.terms.Plans, p.ID) {
			v.plans = append(v.plans, option)
		}
		if p.State == offerings.OnSale {
			v.targets = append(v.targets, option)
		}
	}
	head := web.Head{Title: kindTitle(r, kind), Back: web.Action{Label: web.T(r, "Forecasts"), Href: forecastsPath}}
	return r.Render(head.Title, web.Header(head), forecastForm(v, r.Form))
}

// complete checks the field that makes the kind of forecast. A plan that is ticked as old is no target.
func (v *termsView) complete() bool {
	f := v.r.Form
	if v.kind == retire.WhatIf {
		return v.terms.YAML != "" || f.Require(v.r, "fee_change")
	}
	old := func(id string) bool { return slices.Contains(f.Values["plans"], id) }
	f.Values["targets"] = slices.DeleteFunc(f.Values["targets"], old)
	return f.Require(v.r, "targets")
}

func (v *termsView) open(plans []plan) error {
	r := v.r
	v.terms = retire.ForecastTerms{Name: kindTitle(r, v.kind), Months: 3, Plans: r.HTTP.URL.Query()["plans"]}
	switch {
	case r.Query("again") != "":
		var f retire.ForecastReport
		v.route, v.branches.Options = web.Path(retire.Route, r.Query("again")), nil
		err := r.Get(v.route, &f)
		if v.terms = f.Terms; f.Outdated || f.Kind == retire.WhatIf {
			v.terms.Day = ""
		}
		return err
	case v.kind == retire.Retirement:
		v.propose(plans)
	case r.Query("draft") != "":
		var d offerings.Draft
		if err := r.Get(web.Path("/v1/catalog/drafts", r.Query("draft")), &d); err != nil {
			return err
		}
		if v.terms.Name, v.terms.YAML = d.Name, d.Content.YAML; d.Content.Form != nil {
			v.terms.YAML = d.Content.Form.YAML()
		}
	}
	return nil
}

// propose ticks the withdrawn plans that have subscribers, and the plans on sale in their currency.
func (v *termsView) propose(plans []plan) {
	t, branch, currency := &v.terms, v.r.Query("branch"), ""
	t.Prefer, t.MaxRise, t.TaperMonths, t.NoticeDays = "closest", "10", 3, 30
	for i := range plans {
		p := &plans[i]
		wanted := (branch == "" || v.branchOf(p.ID).Value == branch) && cmp.Or(currency, p.Currency) == p.Currency
		if wanted && p.State == offerings.Withdrawn && !p.Retired {
			t.Plans, currency = append(t.Plans, p.ID), p.Currency
		}
	}
	for i := range plans {
		if p := &plans[i]; p.State == offerings.OnSale && cmp.Or(currency, p.Currency) == p.Currency {
			t.Targets = append(t.Targets, p.ID)
		}
	}
	if branch != "" {
		t.Name = web.Plain(web.T(v.r, "Retire the plans of {branch}", v.branchOf(branch+"-").Label))
	}
}

// branchOf returns the branch that has published a plan. Its id begins the plan's.
func (v *termsView) branchOf(plan string) (found web.Option) {
	for _, b := range v.branches.Options {
		if strings.HasPrefix(plan, b.Value+"-") && len(b.Value) > len(found.Value) {
			found = b
		}
	}
	return found
}

func (v *termsView) branchLinks() []web.NavLink {
	all := append([]web.Option{{Label: web.T(v.r, "All withdrawn plans")}}, v.branches.Options...)
	return db.Column(all, func(b web.Option) web.NavLink {
		return web.NavLink{Label: b.Label, Href: web.Here(v.r, "branch", b.Value), Current: b.Value == v.r.Query("branch")}
	})
}
