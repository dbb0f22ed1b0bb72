package leads

import (
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// renderForm shows fields in a form that leads back to a lead, or to the list if l is nil.
func renderForm(r *console.Request, l *Lead, title, button string, fields templ.Component) error {
	back := web.Action{Label: web.T(r, "Leads"), Href: listPath}
	if l != nil {
		back = web.Action{Label: l.title(r), Href: l.link()}
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: back}), formCard(r.Form, fields, button, back.Href))
}

func renderLeadForm(r *console.Request, l *Lead, title string) error {
	var known struct{ Regions []struct{ Name string } }
	if err := r.Get("/v1/regions", &known); err != nil {
		return err
	}
	regions := []web.Option{{Label: web.T(r, "Not known yet")}}
	for _, region := range known.Regions {
		regions = append(regions, web.Options(region.Name)...)
	}
	return renderForm(r, l, title, web.T(r, "Save"), leadFields(r.Form, l == nil, regions))
}

func newPage(r *console.Request) error {
	var l Lead
	if r.Submitted() && r.Submit(leadsRoute, web.Bind(r, r.Form, NewLead{Source: "call"}), &l) {
		return r.Redirect(l.link(), web.T(r, "Saved."))
	}
	return renderLeadForm(r, nil, web.T(r, "New lead"))
}

// editPage shows the masked contacts, and sends only the fields that were typed over.
func editPage(r *console.Request) error {
	d, route, err := loadPage(r)
	if err != nil {
		return err
	}
	changed := map[string]string{}
	for name, shown := range map[string]string{"name": d.Name, "phone": d.Phone, "email": d.Email, "address": d.Address,
		"kind": d.Kind, "region": d.Region, "code": d.Code, "owner": d.Owner} {
		if !r.Form.Values.Has(name) {
			r.Form.Set(name, shown)
		} else if r.Form.Get(name) != shown {
			changed[name] = r.Form.Get(name)
		}
	}
	if r.Submitted() && (len(changed) == 0 || r.Submit(route, changed, nil)) {
		return r.Redirect(d.link(), web.T(r, "Saved."))
	}
	return renderLeadForm(r, &d.Lead, web.T(r, "Edit"))
}

func losePage(r *console.Request) error {
	d, route, err := loadPage(r)
	if err != nil {
		return err
	}
	f, title := r.Form, web.T(r, "Close as lost")
	if r.Submitted() && f.Require(r, "reason") && r.Submit(route+"/lose", web.Bind(r, f, lossRequest{}), nil) {
		return r.Redirect(listPath, web.T(r, "Saved."))
	}
	return renderForm(r, &d.Lead, title, title, web.Group(
		f.Radios(web.Field{Name: "reason", Label: web.T(r, "Reason"), Options: reasons(r), Required: true}),
		f.TextArea(web.Field{Name: "text", Label: web.T(r, "Note")})))
}

// winPage first searches for the customer, and then asks which of those found it is.
func winPage(r *console.Request) error {
	d, route, err := loadPage(r)
	if err != nil {
		return err
	}
	f, title := r.Form, web.T(r, "Close as won")
	if r.Submitted() && f.Get("customer") != "" && r.Submit(route+"/win", winRequest{Customer: f.Get("customer")}, nil) {
		return r.Redirect(d.link(), web.T(r, "Saved."))
	}
	var found api.List[struct{ ID, Name string }]
	if r.Submitted() && f.Require(r, "search") && r.Check(r.Get(web.URL("/v1/customers", "search", f.Get("search"), "limit", "2"), &found)) {
		if len(found.Items) == 1 {
			f.Set("customer", found.Items[0].ID)
			return renderForm(r, &d.Lead, title, title, web.Group(f.Hidden("customer", "search"),
				web.Notice(web.Info, "",
					web.T(r, "The notes go to the history of {name}. No commission or referral bonus is paid without an order.", found.Items[0].Name))))
		}
		f.Fail("search", web.T(r, "This does not find exactly one customer. Enter the account number."))
	}
	return renderForm(r, &d.Lead, title, web.T(r, "Search"), f.Input(web.Field{Name: "search", Label: web.T(r, "Customer"), Required: true, Autofocus: true,
		Hint: web.T(r, "The account number, login or name of a customer who was connected without an order.")}))
}

func deletePage(r *console.Request) error {
	d, route, err := loadPage(r)
	if err != nil {
		return err
	}
	if r.Submitted() && r.Submit(route+"/delete", nil, nil) {
		return r.Redirect(listPath, web.T(r, "The lead is deleted."))
	}
	return renderForm(r, &d.Lead, web.T(r, "Delete"), web.T(r, "Delete"),
		web.Notice(web.Warn, "", web.T(r, "The lead's contacts and notes will be deleted. This cannot be undone.")))
}

func settingsPage(r *console.Request) error {
	var now Settings
	if err := r.Get(settingsRoute, &now); err != nil {
		return err
	}
	f := r.Form
	days, _ := strconv.Atoi(f.Decimal("keep_days")) // the API refuses zero
	if !r.Submitted() {
		f.Fill(now)
	} else if r.Submit(settingsRoute, Settings{FormEnabled: f.Checked("form_enabled"), KeepDays: days, PrivacyURL: f.Get("privacy_url")}, nil) {
		return r.Redirect(settingsPath, web.T(r, "Saved."))
	}
	return renderForm(r, nil, web.T(r, "Settings"), web.T(r, "Save"), web.Group(
		f.Checkbox(web.Field{Name: "form_enabled", Label: web.T(r, "Take requests from the public form"), Hint: web.LTR(r, now.FormURL)}),
		f.Input(web.Field{Name: "privacy_url", Label: web.T(r, "Privacy notice"), Type: "url", Hint: web.T(r, "The form links to this address.")}),
		f.Input(web.Field{Name: "keep_days", Label: web.T(r, "Days to keep idle and lost leads"), Type: "numeric", Required: true})))
}
