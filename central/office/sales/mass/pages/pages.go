// Package pages is the console's side of mass changes and of forecasts.
package pages

import (
	"cmp"
	"context"
	"io"
	"net/url"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/records/selection"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/events"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/mass/retire"
	"meridian/internal/web"
)

const textContext = web.Context("mass/pages")

const (
	listPath  = "/console/mass-changes"
	newPath   = listPath + "/new"
	rulesPath = "/console/mass-change-rules"

	forecastsPath = "/console/plan-forecasts"
)

// Register adds the pages, and the bar above the lists of customers, accounts and services.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.CustomersRead, listPage)
	p.Form(newPath, access.CustomersRead, newPage)
	p.Get(listPath+"/{id}", access.CustomersRead, changePage)
	for _, step := range []string{"start", "pause", "resume", "cancel"} {
		p.Post(listPath+"/{id}/"+step, access.CustomersRead, func(r *console.Request) error {
			if err := r.Post(web.Path(mass.Route, r.Param("id"), step), nil, nil); err != nil {
				return err
			}
			return r.Redirect(web.Path(listPath, r.Param("id")), "")
		})
	}
	p.Form(rulesPath, access.StaffManage, rulesPage)
	p.Get(forecastsPath, access.MoneyRead, forecastsPage)
	p.Form(forecastsPath+"/new", access.MoneyRead, func(r *console.Request) error {
		return termsPage(r, retire.Retirement)
	})
	p.Form(forecastsPath+"/what-if", access.MoneyRead, func(r *console.Request) error {
		return termsPage(r, retire.WhatIf)
	})
	p.Form(forecastsPath+"/{id}", access.MoneyRead, forecastPage)
	p.Get(forecastsPath+"/{id}/services", access.MoneyRead, servicesPage)
	p.Form(forecastsPath+"/{id}/overrule", access.CatalogWrite, overrulePage)
	console.Extend[selection.Bar](p, bar)
	console.Extend[care.EventText](p, func(ctx context.Context, e *care.HistoryEntry) string {
		switch events.Kind(e.Kind) {
		case mass.EventApplied:
			return web.T(ctx, "Included in a mass change")
		case mass.EventRetiring:
			return web.T(ctx, "Notice: the plan changes to {plan} on {date}", e.Plan, web.Day(ctx, e.Date))
		case mass.EventKept:
			return web.T(ctx, "Notice: the plan change was withdrawn")
		}
		return ""
	})
}

// allowed lists the actions that the user may take.
func allowed(r *console.Request) []mass.Action {
	return slices.DeleteFunc(mass.Actions(), func(a mass.Action) bool { return !r.Can(a.Permission) })
}

func bar(ctx context.Context, r *console.Request, list string, filter url.Values) templ.Component {
	if len(allowed(r)) == 0 {
		return nil
	}
	var usual []web.Option
	for _, a := range allowed(r) {
		if slices.Contains([]string{"change_plan", "credit", "tag", "message"}, a.Name) {
			usual = append(usual, web.Option{Value: a.Name, Label: actionName(ctx, a.Name)})
		}
	}
	form := selectionBar(web.NewForm("list", list, "filter", filter.Encode()), usual)
	return templ.ComponentFunc(func(page context.Context, w io.Writer) error {
		return form.Render(web.WithLocale(page, web.LocaleOf(ctx)), w)
	})
}

func listPage(r *console.Request) error {
	type row = mass.MassChange
	return console.List[row]{
		Title: web.T(r, "Mass changes"), Path: mass.Route,
		Actions: []web.Action{{Label: web.T(r, "Start from a file"), Href: newPath, Primary: true, Hide: len(allowed(r)) == 0}},
		Empty:   web.T(r, "Select rows in the list of customers, accounts or services, or start from a file."),
		Columns: []web.Column[row]{
			{Title: web.T(r, "Mass change"), Cell: func(c row) web.Cell {
				return web.Link(titleOf(r, &c), web.Path(listPath, c.ID)).WithNote(c.Terms.Reason)
			}},
			{Title: web.T(r, "Status"), Cell: func(c row) web.Cell { return stateTag(r, c.State) }},
			{Title: web.T(r, "Customers"), Numeric: true, Cell: func(c row) web.Cell { return countCell(r, c.Customers) }},
			{Title: web.T(r, "Created"), Cell: func(c row) web.Cell {
				return web.TimeCell(r, c.CreatedAt).WithNote(c.CreatedBy)
			}},
		},
	}.Serve(r)
}

func countCell(ctx context.Context, n int64) web.Cell {
	return web.Cell{Text: web.Number(ctx, n), Export: strconv.FormatInt(n, 10)}
}

func rulesPage(r *console.Request) error {
	const route = mass.Route + "/settings"
	if !r.Submitted() {
		var rules mass.MassSettings
		if err := r.Get(route, &rules); err != nil {
			return err
		}
		r.Form.Fill(rules)
	} else if r.Form.Require(r, "approval_above") && r.Submit(route, boundRules(r), nil) {
		return r.Redirect(rulesPath, web.T(r, "The settings were saved."))
	}
	title := web.T(r, "Rules for approval")
	return r.Render(title, web.Header(web.Head{Title: title}), rulesForm(r.Form))
}

func boundRules(r *console.Request) mass.MassSettings {
	rules := web.Bind(r, r.Form, mass.MassSettings{})
	rules.LargeDiscounts = new(r.Form.Checked("approve_large_discounts"))
	rules.Backdating = new(r.Form.Checked("approve_backdating"))
	rules.LateOutages = new(r.Form.Checked("approve_late_outages"))
	return rules
}

type plan = offerings.Offering

// loadPlans returns none to a user who may not read the catalog.
func loadPlans(r *console.Request, query ...string) ([]plan, error) {
	if !r.Can(access.CatalogRead) {
		return nil, nil
	}
	var list api.List[plan]
	err := r.Get(web.URL("/v1/catalog/offerings", append(query, "limit", "1000")...), &list)
	return list.Items, err
}

func planName(plans []plan, id string) string {
	if i := slices.IndexFunc(plans, func(p plan) bool { return p.ID == id }); i >= 0 {
		return cmp.Or(plans[i].Name, id)
	}
	return id
}
