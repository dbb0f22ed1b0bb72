package pages

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// details is what the Details tab shows.
type details struct {
	records.Customer
	r        *console.Request
	units    []records.Unit // of a company
	revealed bool
	own      ownfields.List
}

func loadDetails(r *console.Request) (*details, error) {
	own, err := loadOwnFields(r)
	if err != nil {
		return nil, err
	}
	d := &details{r: r, own: own}
	if err := r.Get(web.Path(apiPath, r.Param("id")), &d.Customer); err != nil || d.Kind != "company" {
		return d, err
	}
	var company records.Structure
	err = r.Get(web.Path(apiPath, d.ID, "structure"), &company)
	d.units = company.Units
	return d, err
}

// detailsPage reveals the personal data only on a POST, so that no link or reload of the tab does it.
func detailsPage(r *console.Request) error {
	overview, err := frame.Load(r)
	if err != nil {
		return err
	}
	d, err := loadDetails(r)
	if err != nil {
		return err
	}
	if d.revealed = r.Submitted(); d.revealed {
		d.Personal = records.Personal{}
		if err := r.Get(web.Path(apiPath, d.ID, "personal"), &d.Personal); err != nil {
			return err
		}
	}
	return r.Render(frame.Title(r, overview), frame.Top(r, overview), detailsTab(d))
}

// action is hidden from users without the permission, and once the customer is erased.
func (d *details) action(label, page string, need access.Permission) web.Action {
	return web.Action{Label: label, Href: frame.Link(d.ID, page), Hide: !d.r.Can(need) || d.ErasedAt != nil}
}

func (d *details) revealAction() web.Action {
	a := d.action(web.T(d.r, "Reveal"), "details", access.CustomersReveal)
	a.Post, a.Hide = true, a.Hide || d.Empty()
	if d.revealed {
		return web.Action{Label: web.T(d.r, "Hide"), Href: a.Href}
	}
	return a
}

func (d *details) personalFacts(ctx context.Context) []web.Fact {
	var facts []web.Fact
	for _, list := range []struct {
		label  string
		values []string
	}{{web.T(ctx, "Phone"), d.Phones}, {web.T(ctx, "E-mail"), d.Emails}} {
		if len(list.values) == 0 {
			list.values = []string{web.None}
		}
		for _, value := range list.values {
			facts = append(facts, web.Fact{Label: list.label, Value: web.ID(value)})
		}
	}
	for _, a := range d.Addresses {
		facts = append(facts, web.Fact{Label: label(ctx, a.Kind), Value: web.Text(web.Join(ctx, a.Street, a.City, a.Postcode, a.Country))})
	}
	if doc := d.Document; doc != nil {
		notes := []string{doc.IssuedBy}
		if doc.IssuedOn != "" {
			notes = append(notes, web.T(ctx, "issued {date}", web.Day(ctx, doc.IssuedOn)))
		}
		if doc.ExpiresOn != "" {
			notes = append(notes, web.T(ctx, "expires {date}", web.Day(ctx, doc.ExpiresOn)))
		}
		facts = append(facts, web.Fact{Label: label(ctx, doc.Kind), Value: web.ID(doc.Number).WithNote(web.Join(ctx, notes...))})
	}
	return append(facts, web.Fact{Label: web.T(ctx, "Tax number"), Value: web.ID(d.TaxNumber), Hide: d.TaxNumber == ""},
		web.Fact{Label: web.T(ctx, "KPP"), Value: web.ID(d.TaxBranchCode), Hide: d.TaxBranchCode == ""})
}

func (d *details) profileFacts(ctx context.Context) []web.Fact {
	language := d.Language
	for _, l := range web.Languages() {
		if l.Code == d.Language {
			language = l.Name
		}
	}
	text := func(s string) web.Cell { return web.Text(cmp.Or(s, web.None)) }
	return []web.Fact{
		{Label: web.T(ctx, "Kind"), Value: text(label(ctx, cmp.Or(d.Unit, d.Kind)))},
		{Label: web.T(ctx, "Language"), Value: text(language)},
		{Label: web.T(ctx, "Tags"), Value: text(strings.Join(d.Tags, ", "))},
		{Label: web.T(ctx, "Segment"), Value: text(d.Segment)},
		{Label: web.T(ctx, "Credit class"), Value: text(d.CreditClass)},
		{Label: web.T(ctx, "Customer id"), Value: web.ID(d.ID)},
	}
}

func (d *details) consentFacts(ctx context.Context) (facts []web.Fact) {
	for _, purpose := range records.Purposes() {
		value := web.Text(web.T(ctx, "Not asked"))
		if i := slices.IndexFunc(d.Consents, func(c records.Consent) bool { return c.Purpose == purpose }); i >= 0 {
			if value = web.Tag(web.Neutral, web.T(ctx, "No")); d.Consents[i].Given {
				value = web.Tag(web.OK, web.T(ctx, "Yes"))
			}
			value.Note = web.Join(ctx, web.Date(ctx, d.Consents[i].At), d.Consents[i].By)
		}
		facts = append(facts, web.Fact{Label: label(ctx, purpose), Value: value})
	}
	return facts
}

// unit returns a unit of the customer's company. It is nil for one outside the user's regions.
func (d *details) unit(id string) *records.Unit {
	if i := slices.IndexFunc(d.units, func(u records.Unit) bool { return u.ID == id }); i >= 0 {
		return &d.units[i]
	}
	return nil
}

// below lists the units under a parent. Those whose parent the user cannot see are under "".
func (d *details) below(parent string) (out []records.Unit) {
	for _, u := range d.units {
		if u.Parent == parent || (parent == "" && d.unit(u.Parent) == nil) {
			out = append(out, u)
		}
	}
	return out
}

func (d *details) unitCell(ctx context.Context, u *records.Unit) web.Cell {
	kind := web.T(ctx, "Head office")
	if u.Unit != "" {
		kind = label(ctx, u.Unit)
	}
	cell := web.Text(nameOf(ctx, u.Name)).WithNote(web.Join(ctx, kind, web.N(ctx, len(u.Accounts), "{n} account", "{n} accounts")))
	if u.ID != d.ID {
		cell.Href = frame.Link(u.ID, "details")
	}
	return cell
}

func (d *details) payerName(id string) string {
	if u := d.unit(id); u != nil {
		return nameOf(d.r, u.Name)
	}
	return web.T(d.r, "A unit in another region")
}

func (d *details) accountColumns(ctx context.Context) []web.Column[records.Account] {
	type row = records.Account
	return []web.Column[row]{
		{Title: web.T(ctx, "Account"), Cell: func(a row) web.Cell { return web.ID(cmp.Or(a.Number, a.ID)) }},
		{Title: web.T(ctx, "Region"), Cell: func(a row) web.Cell { return web.Text(a.Region) }},
		{Title: web.T(ctx, "Payer"), Hide: d.Parent == "", Cell: func(a row) web.Cell { return web.Text(d.payerName(a.Payer)) }},
		{Title: web.T(ctx, "Created"), Cell: func(a row) web.Cell { return dayCell(ctx, a.CreatedAt) }},
		{Title: web.T(ctx, "Balance"), Numeric: true, Hide: !d.r.Can(access.MoneyRead),
			Cell: func(a row) web.Cell { return web.MoneyCell(ctx, a.Balance, a.Currency) }},
	}
}

// payerField offers the customer and the units above it.
func (d *details) payerField(a *records.Account) web.Field {
	field := web.Field{Name: "payer-" + a.ID, Label: web.T(d.r, "Payer of account {number}", cmp.Or(a.Number, a.ID))}
	if d.unit(a.Payer) == nil {
		field.Options = []web.Option{{Value: a.Payer, Label: d.payerName(a.Payer)}}
	}
	for u := d.unit(d.ID); u != nil; u = d.unit(u.Parent) {
		field.Options = append(field.Options, web.Option{Value: u.ID, Label: nameOf(d.r, u.Name)})
	}
	return field
}

func payersPage(r *console.Request) error {
	d, err := loadDetails(r)
	if err != nil {
		return err
	}
	back := frame.Link(d.ID, "details")
	if d.Parent == "" {
		return r.RedirectWith(back, web.Info, web.T(r, "Only a subsidiary or department can have another payer."))
	}
	for i := range d.Accounts {
		a := &d.Accounts[i]
		if name := d.payerField(a).Name; !r.Submitted() {
			r.Form.Set(name, a.Payer)
		} else if payer := r.Form.Get(name); payer != "" && payer != a.Payer {
			r.Submit(web.Path("/v1/accounts", a.ID, "payer"), records.Payer{Payer: payer}, nil)
		}
	}
	if r.Submitted() && !r.Form.Failed() {
		return r.Redirect(back, web.T(r, "The payers were saved."))
	}
	head := web.Head{Title: web.T(r, "Change payers"), Back: web.Action{Label: nameOf(r, d.Name), Href: back}}
	return r.Render(head.Title, web.Header(head), payersForm(d, r.Form, back))
}

func exportPage(r *console.Request) error {
	var data json.RawMessage
	if err := r.Get(web.Path(apiPath, r.Param("id"), "export"), &data); err != nil {
		return err
	}
	var file bytes.Buffer
	if err := json.Indent(&file, data, "", "  "); err != nil {
		return err
	}
	return r.Download("customer-"+r.Param("id")+".json", "application/json", file.Bytes())
}
