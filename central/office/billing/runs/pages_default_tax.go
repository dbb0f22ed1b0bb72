package runs

import (
	"cmp"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/console"
	"meridian/internal/format/taxdoc"
	"meridian/internal/web"
)

const (
	defaultTaxPath  = taxPath + "/default"
	defaultTaxRoute = "/v1/billing/tax/default"
	sellerRoute     = "/v1/entities/" + entities.DefaultID
)

func setUpTaxAction(r *console.Request) web.Action {
	return web.Action{
		Label: web.T(r, "Set up tax"), Href: defaultTaxPath, Hide: !r.Can(access.BillingConfigure) ||
			!r.Can(access.TaxesWrite) || r.User.Limited(),
	}
}

// missingTaxNotice warns on the pages that issue invoices, until the installation has said which tax it charges, or has issued an invoice.
func missingTaxNotice(r *console.Request) templ.Component {
	var d DefaultTax
	return when(r.Get(defaultTaxRoute, &d) == nil && d.Missing,
		web.Notice(web.Warn, "", web.T(r, "The country and tax rate are not set, so prices without a tax code are invoiced without tax."), setUpTaxAction(r)))
}

func defaultTaxCard(r *console.Request, d DefaultTax) templ.Component {
	action, text := setUpTaxAction(r), web.T(r, "Plans that name no tax code have no default rate.")
	if d.Code != "" {
		action.Hide, text = true, web.T(r, "New plans get the tax code {code}, which is {percent} today.",
			web.LTR(r, d.Code), web.LTR(r, percentCell(r, d.Percent).Text))
	}
	return card(web.T(r, "Default tax"), []web.Action{action}, paragraph(text))
}

// defaultTaxPage asks for what a first invoice needs: the tax and, if it is missing, the seller.
func defaultTaxPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Set up tax")
	var seller entities.Entity
	if err := r.Get(sellerRoute, &seller); err != nil {
		return err
	}
	if !r.Submitted() {
		if err := startDefaultTax(r, seller); err != nil {
			return err
		}
	} else if saveDefaultTax(r, seller) {
		return r.Redirect(taxPath, web.T(r, "The settings are saved."))
	}
	branchCode := taxdoc.Of(f.Get("country")).BranchCode
	withSeller := f.Values.Has("name")
	if withSeller {
		title = web.T(r, "Company and tax")
	}
	return r.Render(title, taxHeader(r, title), formCard(f.Post(""), f.Hidden("new"),
		when(withSeller, web.Group(
			f.Input(web.Field{Name: "name", Label: web.T(r, "Company name"), Required: true, Autofocus: true,
				Hint: web.T(r, "Invoices name it as the seller. Add a logo later, under Legal entities.")}),
			f.Input(web.Field{Name: "tax_id", Label: web.T(r, "Tax number"), Code: true}),
			when(branchCode.Label != "",
				f.Input(web.Field{Name: "tax_branch_code", Label: web.T(r, branchCode.Label), Code: true})),
			f.Input(web.Field{Name: "address.street", Label: web.T(r, "Street and building")}),
			f.Input(web.Field{Name: "address.postcode", Label: web.T(r, "Postcode"), Code: true}),
			f.Input(web.Field{Name: "address.city", Label: web.T(r, "City")}), bankFields(r))),
		f.Input(web.Field{Name: "country", Label: web.T(r, "Country"), Code: true, Required: true, Hint: web.T(r, "Two letters, such as DE.")}),
		f.Input(web.Field{Name: "percent", Label: web.T(r, "Tax rate"), Type: "decimal", Unit: "%", Required: true, Autofocus: !withSeller,
			Hint: web.T(r, "The prices of every new plan include it. Enter 0 if you charge no tax.")}),
		f.Input(web.Field{Name: "code", Label: web.T(r, "Tax code"), Code: true}),
		f.Checkbox(web.Field{
			Name: "existing", Label: web.T(r, "Also tax the published plans that name no tax code"),
			Hint: web.T(r, "Issued invoices never change."),
		}),
		when(f.Checked("new"), f.Checkbox(web.Field{
			Name: "scheduled", Label: web.T(r, "Bill on schedule"),
			Hint: web.T(r, "Every account gets its invoice when the month ends."),
		})),
		web.Submit(web.T(r, "Save"), taxPath)))
}

// bankFields asks for the account that an invoice names under "Please pay".
func bankFields(r *console.Request) templ.Component {
	f := r.Form
	code := func(name, label, hint string) templ.Component {
		return f.Input(web.Field{Name: "bank." + name, Label: label, Hint: hint, Code: true})
	}
	bank, hint := f.Input(web.Field{Name: "bank.name", Label: web.T(r, "Bank")}),
		web.T(r, "Invoices ask customers to pay into this account.")
	if taxdoc.Of(f.Get("country")).DomesticBank {
		return web.Group(bank, code("account", web.T(r, "Bank account number"), hint), code("bik", web.T(r, "BIK"), ""),
			code("correspondent_account", web.T(r, "Correspondent account"), ""), f.Hidden("bank.iban", "bank.bic"))
	}
	return web.Group(bank, code("iban", "IBAN", hint),
		code("account", web.T(r, "Bank account number"), web.T(r, "Where there is no IBAN.")),
		f.Hidden("bank.bic", "bank.bik", "bank.correspondent_account"))
}

// startDefaultTax fills in the form with the defaults of its route.
func startDefaultTax(r *console.Request, seller entities.Entity) error {
	f := r.Form
	var d DefaultTax
	if err := r.Get(defaultTaxRoute, &d); err != nil {
		return err
	}
	f.Set("country", d.Country)
	f.Set("code", usualTaxCode)
	if !d.Invoiced {
		f.Set("existing", "true")
	}
	if seller.Unnamed() {
		f.Fill(seller.Details())
		f.Set("name", "")
	}
	if d.StartsSchedule {
		f.Set("new", "true")
		f.Set("scheduled", "true")
	}
	return nil
}

// saveDefaultTax writes the tax last, because only that write cannot be repeated.
func saveDefaultTax(r *console.Request, seller entities.Entity) bool {
	f := r.Form
	if f.Values.Has("name") {
		f.Require(r, "name")
	}
	if !f.Require(r, "country", "percent") {
		return false
	}
	defer func() { f.Key = web.NewForm().Key }() // a corrected form repeats the earlier writes with other values
	if f.Values.Has("name") {
		d := seller.Details()
		d.Name, d.TaxID = f.Get("name"), f.Get("tax_id")
		d.Address.Street, d.Address.Postcode, d.Address.City = f.Get("address.street"), f.Get("address.postcode"), f.Get("address.city")
		d.TaxBranchCode = cmp.Or(f.Get("tax_branch_code"), d.TaxBranchCode)
		d.Address.Country = taxdoc.CountryCode(f.Get("country")) // it decides how the tax number is checked
		d.Bank = web.Bind(r, f, entities.EntityDetails{}).Bank
		if !r.Submit(sellerRoute, d, nil) {
			return false
		}
	}
	in := defaultTaxRequest{Existing: new(f.Checked("existing"))}
	if f.Checked("new") {
		in.Scheduled = new(f.Checked("scheduled"))
	}
	return r.Submit(defaultTaxRoute, web.Bind(r, f, in), nil)
}
