package billing

import (
	"github.com/a-h/templ"

	"meridian/central/access"
	"meridian/central/office/console"
	"meridian/internal/web"
)

const (
	defaultTaxPath  = taxPath + "/default"
	defaultTaxRoute = "/v1/billing/tax/default"
)

func setUpTaxAction(r *console.Request) web.Action {
	return web.Action{Label: web.T(r, "Set up tax"), Href: defaultTaxPath, Hide: !r.Can(access.BillingConfigure) || !r.Can(access.TaxesWrite) || r.User.Limited()}
}

// missingTaxNotice warns until the installation has said which tax it charges, or has issued an invoice.
func missingTaxNotice(r *console.Request) templ.Component {
	var d DefaultTax
	return when(r.Get(defaultTaxRoute, &d) == nil && d.Missing,
		web.Notice(web.Warn, "", web.T(r, "The country and tax rate are not set, so prices without a tax code are invoiced without tax."), setUpTaxAction(r)))
}

func defaultTaxCard(r *console.Request, d DefaultTax) templ.Component {
	action, text := setUpTaxAction(r), web.T(r, "Offerings that name no tax code have no default rate.")
	if d.Code != "" {
		action.Hide, text = true, web.T(r, "New offerings get the tax code {code}, which is {percent} today.", web.LTR(r, d.Code), web.LTR(r, percentCell(r, d.Percent).Text))
	}
	return card(web.T(r, "Default tax"), []web.Action{action}, paragraph(text))
}

func defaultTaxPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Set up tax")
	if !r.Submitted() {
		var d DefaultTax
		if err := r.Get(defaultTaxRoute, &d); err != nil {
			return err
		}
		f.Set("country", d.Country)
		f.Set("code", usualTaxCode)
		if !d.Invoiced {
			f.Set("existing", "true")
		}
	} else if f.Require(r, "country", "percent") &&
		r.Submit(defaultTaxRoute, defaultTaxRequest{Country: f.Get("country"), Percent: f.Decimal("percent"), Code: f.Get("code"), Existing: f.Checked("existing")}, nil) {
		return r.Redirect(taxPath, web.T(r, "The settings are saved."))
	}
	return r.Render(title, taxHeader(r, title), formCard(f.Post(""),
		f.Input(web.Field{Name: "country", Label: web.T(r, "Country"), Code: true, Required: true, Hint: web.T(r, "Two letters, such as DE.")}),
		f.Input(web.Field{Name: "percent", Label: web.T(r, "Tax rate"), Type: "decimal", Unit: "%", Required: true, Autofocus: true,
			Hint: web.T(r, "The prices of every new offering include it. Enter 0 if you charge no tax.")}),
		f.Input(web.Field{Name: "code", Label: web.T(r, "Tax code"), Code: true}),
		f.Checkbox(web.Field{Name: "existing", Label: web.T(r, "Also tax the published offerings that name no tax code"), Hint: web.T(r, "Issued invoices never change.")}),
		web.Submit(web.T(r, "Save"), taxPath)))
}
