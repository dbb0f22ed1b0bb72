package pages

import (
	"cmp"
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/statements/revenue"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/termination"
	"meridian/internal/web"
)

// onDay is the choice of the field when that leaves the day to the field day.
const onDay = "day"

// newPage asks for an action's terms. The address has the selection; without one, the form asks for a file.
func newPage(r *console.Request) error {
	title, actions := web.T(r, "New mass change"), allowed(r)
	head := web.Head{Title: title, Back: web.Action{Label: web.T(r, "Mass changes"), Href: listPath}}
	in := mass.MassRequest{MassSelection: web.Bind(r, &web.Form{Values: r.HTTP.URL.Query()}, mass.MassSelection{})}
	selectsItself := slices.Contains([]string{mass.CatchUp, mass.ConvertBars, mass.MoveRouter}, r.Query("action"))
	if selectsItself {
		actions = []mass.Action{*mass.ActionNamed(r.Query("action"))}
	}
	switch {
	case len(actions) == 0:
		return r.Render(title, web.Header(head), web.Empty(web.T(r, "Your role cannot change customers.")))
	case in.All:
		in.IDs, head.Details = nil, []string{web.T(r, "All that match the filters")}
	case len(in.IDs) > 0:
		head.Details = []string{web.T(r, "Ticked rows: {count}", web.Number(r, len(in.IDs)))}
	case in.List != "":
		return r.Render(title, web.Header(head), web.Empty(web.T(r, "No row is ticked. Go back, and tick some or choose all.")))
	case in.RowsOf != "":
		head.Details = []string{web.T(r, "The rows that the earlier mass change has changed")}
	}
	action := actions[max(slices.IndexFunc(actions, func(a mass.Action) bool { return a.Name == r.Query("action") }), 0)]
	fromFile := in.List == "" && in.RowsOf == "" && !selectsItself
	if r.Submitted() {
		if in.MassTerms = readTerms(r, action.Name); fromFile {
			in.File, in.Encoding = idfile.Uploaded(r)
		}
		var made mass.MassChange
		if r.Submit(mass.Route, in, &made) {
			return r.Redirect(web.Path(listPath, made.ID), "")
		}
	}
	inputs, err := termInputs(r, &action, in.RowsOf)
	if err != nil {
		return err
	}
	views := make([]web.NavLink, len(actions))
	for i, a := range actions {
		views[i] = web.NavLink{Label: actionName(r, a.Name), Href: web.Here(r, "action", a.Name),
			Current: a.Name == action.Name}
	}
	return r.Render(title, web.Header(head), web.Views(web.T(r, "Action"), views...),
		termsForm(r.Form, &action, fromFile, inputs))
}

func readTerms(r *console.Request, action string) mass.MassTerms {
	t := web.Bind(r, r.Form, mass.MassTerms{Action: action})
	switch day := r.Form.Get("day"); {
	case t.When == onDay && r.Form.Require(r, "day"):
		t.When = day
	case t.When != onDay && day != "":
		r.Form.Fail("day", web.T(r, "Choose “On a day” above, or clear this field."))
	}
	return t
}

// termInputs returns the inputs of an action's own fields. The form opens with the values of an earlier change, if any.
func termInputs(r *console.Request, a *mass.Action, earlier string) (inputs []templ.Component, _ error) {
	var before mass.MassChange
	if earlier != "" {
		if err := r.Get(web.Path(mass.Route, earlier), &before); err != nil {
			return nil, err
		}
	}
	plans, err := planOptions(r, before.Terms.Action == "change_plan")
	if err != nil {
		return nil, err
	}
	taxes, err := invoices.LoadTaxCodes(r)
	if err != nil {
		return nil, err
	}
	f := r.Form
	if t := before.Terms; !r.Submitted() {
		if t.TaxCode != nil && *t.TaxCode == "" && taxes.Default != "" {
			t.TaxCode = new(revenue.NoTax)
		}
		f.Fill(mass.MassTerms{When: mass.Now, Cause: "other", Amount: t.Amount, Currency: t.Currency, Tag: t.Tag,
			TaxCode: cmp.Or(t.TaxCode, &taxes.Default), Branch: r.Query("branch"), Only: r.Query("only"),
			NAS: r.Query("nas")})
	}
	for _, field := range termFields(r, a.Name, plans) {
		switch field.Required = a.Requires(field.Name) || field.Name == "caused_by"; {
		case !a.Takes(field.Name):
		case field.Name == "to":
			if field.Options, err = regionOptions(r); err != nil {
				return nil, err
			}
			inputs = append(inputs, f.Select(field))
		case field.Name == "tax_code":
			if f.Get("tax_code") != "" || taxes.Default != "" { // otherwise the API applies the default tax
				inputs = append(inputs, taxes.Field(f, field))
			}
		case field.Options != nil:
			inputs = append(inputs, f.Select(field))
		case field.Type == "checkbox":
			inputs = append(inputs, f.Checkbox(field))
		case field.Rows > 0:
			inputs = append(inputs, f.TextArea(field))
		default:
			inputs = append(inputs, f.Input(field))
		}
	}
	return inputs, nil
}

func regionOptions(r *console.Request) ([]web.Option, error) {
	var regions api.List[struct{ Name string }]
	err := r.Get("/v1/network/regions", &regions)
	options := []web.Option{{Label: web.None}}
	for _, region := range regions.Items {
		options = append(options, web.Option{Value: region.Name, Label: region.Name})
	}
	return options, err
}

func planOptions(r *console.Request, canGoBack bool) ([]web.Option, error) {
	plans, err := loadPlans(r)
	if len(plans) == 0 {
		return nil, err
	}
	options := []web.Option{{Label: web.None}}
	if canGoBack {
		options[0].Label = web.T(r, "Each service's plan before")
	}
	for _, p := range plans {
		if p.State == "on_sale" {
			options = append(options, web.Option{Value: p.ID, Label: cmp.Or(p.Name, p.ID)})
		}
	}
	return options, nil
}

func termFields(ctx context.Context, action string, plans []web.Option) []web.Field {
	amount := web.T(ctx, "Amount for each account")
	if action == "discount" {
		amount = web.T(ctx, "Or an amount off each period")
	}
	force := web.Field{Name: "force", Label: web.T(ctx, "Include rows with a warning"), Type: "checkbox",
		Hint: web.T(ctx, "Such as a minimum term, too little money for the new plan, or a customer who has left.")}
	if action == mass.MoveRouter {
		force.Label = web.T(ctx, "Go on although some accounts stay")
		force.Hint = web.T(ctx, "They cannot log in at the router until they have moved too.")
	}
	return []web.Field{
		{Name: "nas", Label: web.T(ctx, "Routers"), Code: true,
			Hint: web.T(ctx, "Separated by commas.")},
		{Name: "to", Label: web.T(ctx, "New region")},
		{Name: "offering", Label: web.T(ctx, "New plan"), Options: plans},
		{Name: "percent", Label: web.T(ctx, "Percentage off"), Type: "decimal", Unit: "%"},
		{Name: "amount", Label: amount, Type: "decimal"},
		{Name: "currency", Label: web.T(ctx, "Currency"), Code: true,
			Hint: web.T(ctx, "Leave it empty for your main currency.")},
		{Name: "kind", Label: web.T(ctx, "Kind of limit"), Options: []web.Option{
			{Label: web.None}, {Value: "usage", Label: web.T(ctx, "On usage only")}, {Value: "fixed", Label: web.T(ctx, "Fixed")},
		}, Hint: web.T(ctx, "Leave the amount or the kind empty to keep each account's own.")},
		{Name: "branch", Label: web.T(ctx, "Acquired branch"), Code: true},
		{Name: "only", Label: web.T(ctx, "Only these rows"), Code: true,
			Hint: web.T(ctx, "Old account ids or kinds of changes, separated by commas.")},
		{Name: "tax_code", Label: web.T(ctx, "Tax code")},
		{Name: "until", Label: untilLabel(ctx, action), Type: "date"},
		{Name: "tag", Label: web.T(ctx, "Tag")},
		{Name: "channel", Label: web.T(ctx, "Channel"), Options: channelOptions(ctx)},
		{Name: "subject", Label: web.T(ctx, "Subject of an e-mail")},
		{Name: "text", Label: web.T(ctx, "Message"), Rows: 8,
			Hint: web.T(ctx, "Write {field} for the customer's name. For advertising, use a campaign.",
				web.LTR(ctx, "{name}"))},
		{Name: "caused_by", Label: web.T(ctx, "Who ends the services"), Options: causeOptions(ctx)},
		{Name: "cause", Label: web.T(ctx, "Why they leave"), Options: termination.ReasonOptions(ctx)},
		{Name: "from_today", Label: web.T(ctx, "Apply undated changes from today"), Type: "checkbox",
			Hint: web.T(ctx, "For a change of plan, status or discount. Earlier fees stay as they are.")},
		force,
	}
}

func whenOptions(ctx context.Context, a *mass.Action) []web.Option {
	options := []web.Option{{Value: mass.Now, Label: whenText(ctx, mass.Now)}}
	if a.PerService() {
		options = append(options, web.Option{Value: mass.PeriodEnd, Label: whenText(ctx, mass.PeriodEnd)})
	}
	return append(options, web.Option{Value: onDay, Label: web.T(ctx, "On a day")})
}
