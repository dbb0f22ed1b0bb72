package pages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// maxAddresses is the API's limit.
const maxAddresses = 10

// profileForm is the form of a new or an existing customer.
type profileForm struct {
	*web.Form
	New     bool
	Company bool         // known to be one, so it has no identity document
	Parents []web.Option // the units that it may be placed under; nil if it cannot be one
	Locked  bool         // the server cannot store personal data
	Submit  string
	Cancel  string
	Own     ownfields.List

	Lookalikes []records.Duplicate // of a new customer
}

// blind reports whether the form does not show the stored personal data. An empty field then keeps it.
func (f profileForm) blind() bool { return f.Checked("blind") }

func addressField(i int, name string) string { return fmt.Sprintf("addresses[%d].%s", i, name) }

// addresses returns the addresses in the form, empty ones included, so that errors keep their index.
func (f profileForm) addresses() []records.Address {
	list := []records.Address{}
	for i := 0; i < maxAddresses && f.Values.Has(addressField(i, "street")); i++ {
		get := func(name string) string { return f.Get(addressField(i, name)) }
		list = append(list, records.Address{Kind: get("kind"), Street: get("street"), City: get("city"), Postcode: get("postcode"), Country: get("country")})
	}
	return list
}

func filled(a records.Address) bool { return a.Street+a.City+a.Postcode+a.Country != "" }

// addressRows leaves room for one more address.
func (f profileForm) addressRows() int {
	list := f.addresses()
	for len(list) > 0 && !filled(list[len(list)-1]) {
		list = list[:len(list)-1]
	}
	return min(len(list)+1, maxAddresses)
}

// fields reads the form. decided are the consents on record: an unticked box withdraws only those.
func (f profileForm) fields(decided []records.Consent) records.Fields {
	tags := append([]string{}, strings.FieldsFunc(f.Get("tags"), func(r rune) bool { return r == ',' || r == '،' })...)
	out := records.Fields{Language: new(f.Get("language")), CreditClass: new(f.Get("credit_class")), Tags: &tags, Consents: map[string]bool{}}
	out.Own = readOwn(f.Form, f.Own)
	for _, consent := range decided {
		out.Consents[consent.Purpose] = false
	}
	for _, purpose := range f.List("consents") {
		out.Consents[purpose] = true
	}
	if f.Values.Has("parent") {
		if out.Parent = new(f.Get("parent")); *out.Parent != "" {
			out.Unit = new(f.Get("unit"))
		}
	}
	if list := f.List("phones"); len(list) > 0 || !f.blind() {
		out.Phones = &list
	}
	if list := f.List("emails"); len(list) > 0 || !f.blind() {
		out.Emails = &list
	}
	if list := f.addresses(); slices.ContainsFunc(list, filled) || !f.blind() {
		out.Addresses = &list
	}
	if number := f.Get("tax_number"); number != "" || !f.blind() {
		out.TaxNumber = &number
	}
	if code := f.Get("tax_branch_code"); f.Company && (code != "" || !f.blind()) {
		out.TaxBranchCode = &code
	}
	d := records.Document{
		Number: f.Get("document.number"), IssuedBy: f.Get("document.issued_by"), IssuedOn: f.Get("document.issued_on"),
		ExpiresOn: f.Get("document.expires_on"),
	}
	if !f.Company && (d != records.Document{} || !f.blind()) {
		d.Kind, out.Document = f.Get("document.kind"), &d
	}
	return out
}

func (f profileForm) fill(c *records.Record) {
	for name, value := range map[string]string{
		"name": c.Name, "segment": c.Segment, "language": c.Language, "credit_class": c.CreditClass,
		"tags": strings.Join(c.Tags, ", "), "parent": c.Parent, "unit": c.Unit,
	} {
		f.Set(name, value)
	}
	fillOwn(f.Form, c.Own)
	for _, consent := range c.Consents {
		if consent.Given {
			f.Values.Add("consents", consent.Purpose)
		}
	}
}

func (f profileForm) fillPersonal(p *records.Personal) {
	f.Set("phones", strings.Join(p.Phones, "\n"))
	f.Set("emails", strings.Join(p.Emails, "\n"))
	fillOwn(f.Form, p.OwnPersonal)
	f.Set("tax_number", p.TaxNumber)
	f.Set("tax_branch_code", p.TaxBranchCode)
	for i, a := range p.Addresses {
		for name, value := range map[string]string{"kind": a.Kind, "street": a.Street, "city": a.City, "postcode": a.Postcode, "country": a.Country} {
			f.Set(addressField(i, name), value)
		}
	}
	if d := p.Document; d != nil {
		for name, value := range map[string]string{
			"kind": d.Kind, "number": d.Number, "issued_by": d.IssuedBy, "issued_on": d.IssuedOn, "expires_on": d.ExpiresOn,
		} {
			f.Set("document."+name, value)
		}
	}
}

// languages offers the console's languages, and whichever other the customer has.
func (f profileForm) languages(ctx context.Context) []web.Option {
	list := []web.Option{{Label: web.T(ctx, "Not known")}}
	for _, l := range web.Languages() {
		list = append(list, web.Option{Value: l.Code, Label: l.Name})
	}
	if own := f.Get("language"); own != "" && !web.IsLanguage(own) {
		list = append(list, web.Option{Value: own, Label: own})
	}
	return list
}

// newPage creates a customer with an account, or with the parameter parent a unit of a company.
func newPage(r *console.Request) error {
	f := profileForm{Form: r.Form, New: true, Submit: web.T(r, "Create customer"), Cancel: listPath}
	head := web.Head{Title: web.T(r, "New customer"), Back: web.Action{Label: web.T(r, "Customers"), Href: listPath}}
	own, err := loadOwnFields(r)
	if err != nil {
		return err
	}
	f.Own = own.Of(ownfields.Customer)
	if id := r.Query("parent"); id != "" {
		var parent records.Customer
		if err := r.Get(web.Path(apiPath, id), &parent); err != nil {
			return err
		}
		f.Company, f.Parents, f.Cancel = true, []web.Option{{Value: id, Label: nameOf(r, parent.Name)}}, frame.Link(id, "details")
		f.Set("kind", "company")
		head = web.Head{Title: web.T(r, "New subsidiary or department"), Back: web.Action{Label: nameOf(r, parent.Name), Href: f.Cancel}}
	}
	if !r.Submitted() {
		var installation api.Installation
		if err := r.Get("/v1/installation", &installation); err != nil {
			return err
		}
		f.Set("kind", cmp.Or(f.Get("kind"), "individual"))
		f.Set("currency", string(installation.Currency))
	} else if f.Require(r, "name", "currency") {
		var made records.Created
		in := records.NewCustomer{
			Kind: f.Get("kind"), Name: f.Get("name"), Segment: f.Get("segment"), Fields: f.fields(nil),
			OpenAccount: true, Currency: strings.ToUpper(f.Get("currency")),
		}
		if r.Query("parent") == "" && r.Can(access.PersonalRead) { // a unit shares its company's details
			var found api.List[records.Duplicate]
			_ = r.Post(apiPath+"/lookalikes", records.LookalikeRequest{Name: in.Name, Fields: in.Fields}, &found) // Submit reports faults
			f.Lookalikes = found.Items
		}
		if len(f.Lookalikes) > 0 && !f.Checked("not_duplicate") {
			f.Fail("not_duplicate", web.T(r, "Open the existing customer, or confirm that this is somebody else."))
		}
		if r.Submit(apiPath, in, &made) {
			next := ""
			if r.Can(access.ServicesWrite) {
				next = "add-service"
			}
			return r.Redirect(frame.Link(made.ID, next), web.T(r, "The customer and their account were created."))
		}
	}
	return r.Render(head.Title, web.Header(head), profileFields(f))
}

func editPage(r *console.Request) error {
	var c records.Customer
	if err := r.Get(web.Path(apiPath, r.Param("id")), &c); err != nil {
		return err
	}
	f := profileForm{Form: r.Form, Company: c.Kind == "company", Locked: c.Locked, Submit: web.T(r, "Save"), Cancel: frame.Link(c.ID, "details")}
	own, err := loadOwnFields(r)
	if err != nil {
		return err
	}
	f.Own = own.Of(ownfields.Customer)
	if c.Parent != "" {
		if f.Parents, err = parentsOf(r, &c); err != nil {
			return err
		}
	}
	if !r.Submitted() {
		f.fill(&c.Record)
		if err := f.reveal(r, &c); err != nil {
			return err
		}
	} else if f.Require(r, "name") {
		in := records.Change{Customer: c.ID, Name: new(f.Get("name")), Segment: new(f.Get("segment")), Fields: f.fields(c.Consents)}
		if r.Submit(apiPath+"/change", in, nil) {
			return r.Redirect(f.Cancel, web.T(r, "The details were saved."))
		}
	}
	head := web.Head{Title: web.T(r, "Edit details"), Back: web.Action{Label: nameOf(r, c.Name), Href: f.Cancel}}
	return r.Render(head.Title, web.Header(head), profileFields(f))
}

// reveal fills in the personal data, or makes the form blind if the user may not see it now.
func (f profileForm) reveal(r *console.Request, c *records.Customer) error {
	if !c.Locked && r.Can(access.PersonalRead) && c.Empty() {
		return nil
	}
	if !c.Locked && r.Can(access.PersonalRead) && r.Can(access.CustomersReveal) {
		var p records.Personal
		if err := r.Get(web.Path(apiPath, c.ID, "personal"), &p); !fault.Is(err, fault.Throttled) {
			f.fillPersonal(&p)
			return err
		}
	}
	f.Set("blind", "true")
	return nil
}

// parentsOf lists the units of a customer's company that it can be moved to.
func parentsOf(r *console.Request, c *records.Customer) ([]web.Option, error) {
	var company records.Structure
	if err := r.Get(web.Path(apiPath, c.ID, "structure"), &company); err != nil {
		return nil, err
	}
	var list []web.Option
	below := map[string]bool{c.ID: true}
	for _, u := range company.Units {
		if below[u.ID] = below[u.ID] || below[u.Parent]; !below[u.ID] {
			list = append(list, web.Option{Value: u.ID, Label: nameOf(r, u.Name)})
		}
	}
	if !slices.ContainsFunc(list, func(o web.Option) bool { return o.Value == c.Parent }) {
		return nil, nil // the parent is outside the user's regions, so the unit stays where it is
	}
	return append(list, web.Option{Label: web.T(r, "None: a separate company")}), nil
}
