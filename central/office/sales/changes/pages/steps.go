package pages

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/screening"
	"meridian/internal/web"
)

// stepRequest turns a step's form into the request of its route.
func stepRequest(r *console.Request, step changes.Step) any {
	switch f := r.Form; step {
	case changes.Application:
		return web.Bind(r, f, changes.ApplicationRequest{})
	case changes.Identity:
		return web.Bind(r, f, changes.IdentityRequest{})
	case changes.Offer:
		return web.Bind(r, f, changes.OfferRequest{})
	case changes.Contract:
		return web.Bind(r, f, changes.ContractRequest{ExitFee: f.Decimal("exit_fee")})
	case changes.Installation:
		return web.Bind(r, f, changes.InstallationRequest{Equipment: new(f.List("equipment"))})
	case changes.Provisioning:
		return web.Bind(r, f, changes.ProvisioningRequest{})
	case changes.Activation:
		return changes.ActivationRequest{Ref: seen(r), Date: dateOf(f)}
	default:
		return seen(r)
	}
}

// stepForm is the form of the order's current step.
func stepForm(r *console.Request, o *changes.Detail) (templ.Component, error) {
	switch o.Step {
	case changes.Application:
		return applicationForm(r, o)
	case changes.Identity:
		return identityForm(r, o)
	case changes.Credit:
		return creditForm(r, o), nil
	case changes.Offer:
		return offerForm(r, o)
	case changes.Contract:
		return contractForm(r, o), nil
	case changes.Installation:
		return installationForm(r, o), nil
	case changes.Provisioning:
		return provisioningForm(r, o), nil
	case changes.Activation:
		return activationForm(r, o), nil
	default:
		return welcomeForm(r, o), nil
	}
}

func next(r *console.Request) templ.Component { return web.Submit(web.T(r, "Continue"), "") }

func applicationForm(r *console.Request, o *changes.Detail) (templ.Component, error) {
	known, err := readCustomer(r, o.Customer)
	prefill(r, "region", o.Region, "address.street", o.Address.Street, "address.city", o.Address.City, "address.postcode", o.Address.Postcode,
		"code", o.Code, "reason", o.Reason, "note", o.Note)
	return form(r, o, applicationFields(r, o.Process, o.Rule, known), next(r)), err
}

func identityForm(r *console.Request, o *changes.Detail) (templ.Component, error) {
	known, err := readCustomer(r, o.Customer)
	if err != nil {
		return nil, err
	}
	f, company := r.Form, known.Kind == "company"
	var found screening.Findings
	err = r.Post("/v1/screenings", screening.Applicant{Customer: o.Customer, Document: f.Get("document.number"), TaxNumber: f.Get("tax_number")}, &found)
	if err != nil && !f.Failed() {
		return nil, err
	}
	kinds := []web.Option{
		{Value: "passport", Label: web.T(r, "Passport")}, {Value: "id_card", Label: web.T(r, "Identity card")},
		{Value: "residence_permit", Label: web.T(r, "Residence permit")},
		{Value: "driving_licence", Label: web.T(r, "Driving licence")}, {Value: "other", Label: web.T(r, "Other")},
	}
	number := web.Field{Name: "document.number", Label: web.T(r, "Document number"), Code: true, Required: o.Rule.Requires("document")}
	tax := web.Field{Name: "tax_number", Label: web.T(r, "Tax number"), Code: true, Required: o.Rule.Requires("tax_number") || company && number.Required}
	return form(r, o,
		when(!company, inside(web.Fieldset(""),
			f.Select(web.Field{Name: "document.kind", Label: web.T(r, "Identity document"), Options: kinds}),
			f.Input(unlessStored(r, number, cmp.Or(known.Document, &records.Document{}).Number)),
			f.Input(web.Field{Name: "document.expires_on", Label: web.T(r, "Expires on"), Type: "date"}))),
		f.Input(unlessStored(r, tax, known.TaxNumber)),
		when(err == nil && o.Process != changes.Termination, screening.FindingsView(r, found)),
		when(o.Process == changes.NewConnection && changes.HasDuplicates(found), notDuplicateBox(r)),
		f.Checkbox(web.Field{Name: "verified", Label: web.T(r, "I have checked the customer's identity"), Required: true}), next(r)), nil
}

func creditForm(r *console.Request, o *changes.Detail) templ.Component {
	if o.Credit == nil { // the user may not see it
		return form(r, o, next(r))
	}
	return web.Group(screening.CreditView(r, *o.Credit), form(r, o, when(o.Credit.State == screening.Decided, next(r))))
}

func contractForm(r *console.Request, o *changes.Detail) templ.Component {
	f := r.Form
	if o.Contract == "" || r.Query("edit") != "" {
		prefill(r, "language", o.Language, "term_months", strconv.Itoa(o.TermMonths), "exit_fee", o.ExitFee)
		return form(r, o, inside(web.Fieldset(""),
			f.Select(web.Field{Name: "language", Label: web.T(r, "Language"), Options: languageOptions(web.T(r, "The customer's"))}),
			f.Input(web.Field{Name: "term_months", Label: web.T(r, "Minimum term in months"), Type: "numeric",
				ReadOnly: o.Offered,
				Hint:     web.T(r, "0 for no fixed term.")}),
			f.Input(web.Field{Name: "exit_fee", Label: web.T(r, "Fee for leaving early"), Type: "decimal", Unit: o.Currency,
				ReadOnly: o.Offered, Hint: web.T(r, "With tax. Leave it empty for none.")})),
			web.Submit(web.T(r, "Prepare the contract"), ""))
	}
	return form(r, o, paragraph(web.T(r, "Print the contract, and have the customer sign it.")),
		when(!r.Can(access.CustomersReveal), web.Notice(web.Warn, "", web.T(r, "Your role cannot open contracts. Ask a colleague to print it."))),
		buttons(web.Action{Label: web.T(r, "Open the contract (PDF)"), Href: contracts.PDFPath(o.Contract), Hide: !r.Can(access.CustomersReveal)},
			web.Action{Label: web.T(r, "Edit"), Href: web.Here(r, "edit", "true")}),
		f.Checkbox(web.Field{Name: "signed", Label: web.T(r, "The customer has signed the contract"), Required: true}), next(r))
}

func installationForm(r *console.Request, o *changes.Detail) templ.Component {
	var serials []string
	for i := range o.Equipment {
		serials = append(serials, o.Equipment[i].Serial)
	}
	prefill(r, "installer", o.Installer, "equipment", strings.Join(serials, "\n"))
	if !o.Appointment.IsZero() {
		prefill(r, "appointment", o.Appointment.In(web.LocaleOf(r).Zone).Format("2006-01-02T15:04"))
	}
	f, done := r.Form, web.T(r, "The installation is done")
	if o.Process == changes.Repair {
		done = web.T(r, "The visit is done")
	}
	return form(r, o, paragraph(web.T(r, "Save the appointment to put the order into the installer's queue. Mark it as done after the visit.")),
		when(o.Address == changes.Address{}, addressFields(r, true)),
		inside(web.Fieldset(""),
			f.Input(web.Field{Name: "appointment", Label: web.T(r, "Appointment"), Type: "datetime-local", Required: o.Rule.Requires("appointment")}),
			f.Select(web.Field{Name: "installer", Label: web.T(r, "Installer"), Options: staffOptions(r, o), Required: o.Rule.Requires("installer")})),
		f.TextArea(web.Field{Name: "equipment", Label: web.T(r, "Equipment"), Code: true, Rows: 2,
			Hint: web.T(r, "Serial numbers from the stock, one on each line. Deposits are taken on activation.")}),
		when(o.Process == changes.Repair, f.TextArea(web.Field{Name: "result", Label: web.T(r, "What was done"), Rows: 2,
			Hint: web.T(r, "It is added to the ticket as an internal note.")})),
		inside(web.Submit(web.T(r, "Save the appointment"), ""), web.SubmitAs(done, "completed", "true")))
}

func provisioningForm(r *console.Request, o *changes.Detail) templ.Component {
	prefill(r, "login", o.Login, "password", o.Password, "ip_address", o.IPAddress)
	f := r.Form
	return form(r, o, paragraph(web.T(r, "The login is reserved now, and works after activation.")),
		f.Input(web.Field{Name: "login", Label: web.T(r, "Login"), Code: true, Required: true, Autofocus: true}),
		f.Input(web.Field{Name: "password", Label: web.T(r, "Password"), Code: true, Hint: web.T(r, "Leave it empty to have one generated.")}),
		f.Input(web.Field{Name: "ip_address", Label: web.T(r, "Fixed IP address"), Code: true, Required: o.Rule.Requires("ip_address"),
			Hint: web.T(r, "Without one, the address comes from a pool.")}), next(r))
}
