package entities

import (
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// textField is an input, and the text of an entity that it edits.
type textField struct {
	web.Field
	value *string
}

type fieldGroup struct {
	title  string
	fields []textField
}

func (d *EntityDetails) fields(r *console.Request) []fieldGroup {
	text := func(name, label, hint string, value *string) textField {
		return textField{web.Field{Name: name, Label: label, Hint: hint, Required: name == "name"}, value}
	}
	code := func(name, label, hint string, value *string) textField {
		return textField{web.Field{Name: name, Label: label, Hint: hint, Code: true}, value}
	}
	a, b, russia := &d.Address, &d.Bank, web.T(r, "In Russia.")
	return []fieldGroup{
		{web.T(r, "Company"), []textField{
			text("name", web.T(r, "Registered name"), "", &d.Name),
			text("trading_name", web.T(r, "Trading name"), web.T(r, "A brand, or the name in a second language."), &d.TradingName),
			code("tax_id", web.T(r, "Tax number"), web.T(r, "VAT number with its country prefix, INN or TRN."), &d.TaxID),
			code("registration_id", web.T(r, "Registration number"), web.T(r, "Such as an OGRN or a commercial registration."), &d.RegistrationID),
			code("tax_branch_code", web.T(r, "KPP"), russia, &d.TaxBranchCode),
		}},
		{web.T(r, "Address"), []textField{
			text("address.street", web.T(r, "Street and building"), "", &a.Street), text("address.district", web.T(r, "District"), "", &a.District),
			code("address.postcode", web.T(r, "Postcode"), "", &a.Postcode), text("address.city", web.T(r, "City"), "", &a.City),
			text("address.province", web.T(r, "Province"), "", &a.Province),
			code("address.country", web.T(r, "Country"), web.T(r, "Two letters, such as DE."), &a.Country),
		}},
		{web.T(r, "Contacts"), []textField{
			code("phone", web.T(r, "Phone"), "", &d.Phone), code("email", web.T(r, "E-mail"), "", &d.Email),
			code("website", web.T(r, "Website"), "", &d.Website),
		}},
		{web.T(r, "Bank account"), []textField{
			text("bank.name", web.T(r, "Bank"), "", &b.Name), code("bank.iban", "IBAN", "", &b.IBAN), code("bank.bic", "BIC", "", &b.BIC),
			code("bank.account", web.T(r, "Bank account number"), web.T(r, "Where there is no IBAN."), &b.Account),
			code("bank.bik", web.T(r, "BIK"), russia, &b.BIK),
			code("bank.correspondent_account", web.T(r, "Correspondent account"), russia, &b.CorrespondentAccount),
		}},
	}
}

func regionOptions(r *console.Request) (options []web.Option, err error) {
	var known struct{ Regions []struct{ Name string } }
	err = r.Get("/v1/regions", &known)
	for _, region := range known.Regions {
		options = append(options, web.Options(region.Name)...)
	}
	return options, err
}

// editPage changes the entity in the address, or creates one.
func editPage(r *console.Request) error {
	regions, err := regionOptions(r)
	if err != nil {
		return err
	}
	var e Entity
	head := web.Head{Title: web.T(r, "New legal entity"), Back: web.Action{Label: web.T(r, "Legal entities"), Href: listPath}}
	if r.Param("id") != "" {
		if e, err = readEntity(r); err != nil {
			return err
		}
		head = e.subpage(web.T(r, "Edit the legal entity"))
	}
	d := e.Details()
	groups := d.fields(r)
	for _, group := range groups {
		for _, f := range group.fields {
			if r.Submitted() {
				*f.value = r.Form.Get(f.Name)
			} else {
				r.Form.Set(f.Name, *f.value)
			}
		}
	}
	if r.Submitted() {
		d.Footer, d.Regions = r.Form.Get("footer"), r.Form.List("regions")
		target, in := web.Path("/v1/entities", e.ID), any(d)
		if e.ID == "" {
			target, in = "/v1/entities", newEntity{r.Form.Get("id"), d}
		}
		if r.Submit(target, in, &e) {
			return r.Redirect(e.page(), web.T(r, "The changes were saved."))
		}
	} else {
		r.Form.Set("footer", e.Footer)
		r.Form.Set("regions", e.Regions...)
	}
	return r.Render(head.Title, web.Header(head), editForm(e.ID == "", groups, regions, head.Back.Href, r.Form))
}
