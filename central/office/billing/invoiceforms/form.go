package invoiceforms

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/platform/projection"
	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// form is all that the PDF and the HTML show, as text in the document's language.
type form struct {
	language string
	rtl      bool
	logo     *Logo

	title, name string // name is the title with the number
	brand       string // stands in for the logo
	sellerName  string
	sellerLines []string
	sender      string   // the return address, in one line
	recipient   []string // for the envelope's window
	facts       []fact
	notices     []string
	sample      string // empty, except in a sandbox

	summary  []fact // how the amount due comes about
	due      fact
	payTitle string
	payment  []fact
	qr       *pdf.QR // nil when nothing is due
	qrLabel  string

	columns   []string // of the lines: description, period, quantity, perhaps price and discount, tax, amount
	rows      []row
	taxHead   []string
	taxes     [][]string
	totals    []fact // the last is the total
	footnotes []string
	charts    []chart
	footer    string

	pageNumber func(page, pages int) string
}

type fact struct{ label, value string }

// present drops the facts without a value.
func present(facts ...fact) []fact {
	return slices.DeleteFunc(facts, func(f fact) bool { return f.value == "" })
}

// wording turns one document's values into text.
type wording struct {
	context.Context
	v *invoices.Invoice
}

func (r *Renderer) form(d Document) (*form, error) {
	w := wording{r.locale(d), d.Invoice}
	l := web.LocaleOf(w)
	f := &form{language: l.Language, rtl: l.RTL(), logo: d.Logo, title: w.title(), facts: w.facts(), notices: w.notices()}
	f.name = w.name()
	f.pageNumber = func(page, pages int) string { return web.T(w, "Page {page} of {pages}", page, pages) }
	f.sample, f.charts = r.sample(w), d.charts(w)
	w.parties(f)
	w.summary(f)
	w.lines(f)
	w.totals(f)
	err := w.payment(f)
	more := w.additions()
	f.payment = append(present(fact{more.PayeeLabel, oneLine(more.Payee)}), f.payment...)
	f.footnotes = append(f.footnotes, more.Footnotes...)
	return f, err
}

func (w wording) name() string { return strings.TrimSpace(w.title() + " " + web.LTR(w, w.v.Number)) }

func (w wording) title() string {
	title := web.T(w, "Invoice")
	switch w.v.Kind {
	case invoices.KindCreditNote:
		title = web.T(w, "Credit note")
	case invoices.KindDebitNote:
		title = web.T(w, "Debit note")
	case invoices.KindProForma:
		title = web.T(w, "Pro-forma invoice")
	case invoices.KindInvoice:
	}
	if w.v.Kind != invoices.KindDebitNote {
		title = cmp.Or(w.additions().Title, title)
	}
	if w.v.State == invoices.Draft {
		return web.T(w, "{document} (draft)", title)
	}
	return title
}

func (w wording) facts() []fact {
	v := w.v
	facts := present(
		fact{web.T(w, "Number"), web.LTR(w, v.Number)},
		fact{web.T(w, "Date"), w.day(v.Date)},
		fact{web.T(w, "Fees for"), w.period(spanOf(v, projection.Fee))},
		fact{web.T(w, "Usage in"), w.period(spanOf(v, projection.Usage))},
		fact{web.T(w, "Period"), w.otherPeriod()},
		fact{web.T(w, "Customer account"), v.AccountNumber()},
		fact{web.T(w, "Buyer's tax number"), web.LTR(w, v.Buyer.TaxNumber)},
		fact{web.T(w, "KPP"), v.Buyer.TaxBranchCode},
	)
	if v.CorrectsNumber != "" {
		facts = append(facts, fact{web.T(w, "Corrects invoice"), web.LTR(w, v.CorrectsNumber) + "\n" + w.day(v.CorrectsDate)})
	}
	return facts
}

// spanOf returns the days that a document's lines of some kinds cover, or zero times.
func spanOf(v *invoices.Invoice, kinds ...projection.ChargeKind) (first, last time.Time) {
	for i := range v.Lines {
		l := &v.Lines[i]
		kind := projection.ChargeKind(l.Kind)
		if l.Kind == invoices.LineManual && l.Component != "" { // of a start in the past
			kind = projection.Fee
		}
		if !slices.Contains(kinds, kind) || l.From.IsZero() {
			continue
		}
		if first.IsZero() || l.From.Before(first) {
			first = l.From
		}
		if l.To.After(last) {
			last = l.To
		}
	}
	return first, last
}

// otherPeriod is the period of a document without fees and usage. Elsewhere it would contradict the fees in advance.
func (w wording) otherPeriod() string {
	if w.period(spanOf(w.v, projection.Fee, projection.Usage)) != "" {
		return ""
	}
	return w.period(w.v.From, w.v.To)
}

func (w wording) notices() (out []string) {
	switch {
	case w.v.State == invoices.Draft:
		out = append(out, web.T(w, "This is a draft. It may change before it is issued. Do not pay it."))
	case w.v.Kind == invoices.KindProForma:
		out = append(out, web.T(w, "This is a request for prepayment, not a tax invoice."))
	}
	if w.v.IsReverseCharge() {
		out = append(out, web.T(w, "Reverse charge: the customer accounts for the VAT."))
	}
	if w.v.Reason != "" {
		out = append(out, web.T(w, "Reason: {reason}", oneLine(w.v.Reason)))
	}
	return out
}

func (w wording) parties(f *form) {
	s, b := &w.v.Seller, &w.v.Buyer
	street, town := s.Address.Street, joined(" ", s.Address.Postcode, s.Address.City)
	f.brand = cmp.Or(s.TradingName, s.Name)
	f.sender = web.Join(w, s.Name, street, town)
	labelled := func(label, value string) string {
		if value == "" {
			return ""
		}
		return label + " " + web.LTR(w, value)
	}
	f.sellerName, f.sellerLines = s.Name, nonEmpty(
		web.Join(w, street, s.Address.District, town, s.Address.Province, w.country(s.Address.Country)),
		web.Join(w, labelled(web.T(w, "Tax number"), s.TaxID), labelled(web.T(w, "KPP"), s.TaxBranchCode), labelled(web.T(w, "Reg. no."), s.RegistrationID)),
		web.Join(w, web.LTR(w, s.Phone), s.Email, s.Website),
	)
	if f.logo != nil && s.TradingName != "" {
		f.sellerLines = slices.Insert(f.sellerLines, 0, s.TradingName)
	}
	f.footer = s.Footer
	f.recipient = nonEmpty(b.Name, b.Street, joined(" ", web.LTR(w, b.Postcode), b.City))
	if b.Country != "" && (s.Address.Country == "" || taxdoc.CountryCode(b.Country) != s.Address.Country) { // domestic mail names no country
		f.recipient = append(f.recipient, w.country(b.Country))
	}
}

func (w wording) summary(f *form) {
	v := w.v
	add := func(label string, a money.Amount) { f.summary = append(f.summary, fact{label, w.amount(a)}) }
	f.due = fact{web.T(w, "Amount due"), w.money(v.AmountDue())}
	switch {
	case v.State == invoices.Draft || v.Kind == invoices.KindCreditNote:
		add(web.T(w, "Total without tax"), v.Net)
		add(web.T(w, "Tax"), v.Tax)
		f.due = fact{web.T(w, "Total"), w.money(v.Total)}
	case v.Kind == invoices.KindInvoice:
		add(web.T(w, "Previous balance"), v.PreviousBalance)
		add(web.T(w, "Payments received"), -v.Payments)
		if v.Adjustments != 0 {
			add(web.T(w, "Adjustments"), v.Adjustments)
		}
		add(web.T(w, "This invoice"), v.Total)
		if v.Balance() < 0 {
			add(web.T(w, "Credit left on your account"), -v.Balance())
		}
	default:
		add(web.T(w, "Total"), v.Total)
		if v.Prepaid != 0 {
			add(web.T(w, "Already paid"), -v.Prepaid)
		}
	}
}

func (w wording) totals(f *form) {
	v := w.v
	f.taxHead = []string{web.T(w, "Tax rate"), web.T(w, "Without tax"), web.T(w, "Tax"), web.T(w, "With tax")}
	for _, t := range v.Taxes {
		f.taxes = append(f.taxes, []string{w.rate(t.Category, t.Rate), w.amount(t.Net), w.amount(t.Tax), w.amount(t.Net + t.Tax)})
		if t.Category == invoices.TaxReverseCharge {
			f.footnotes = append(f.footnotes, oneLine(t.Exemption))
		} else if t.Exemption != "" {
			f.footnotes = append(f.footnotes, web.T(w, "Exempt from tax: {reason}", oneLine(t.Exemption)))
		}
	}
	f.totals = []fact{{web.T(w, "Total without tax"), w.amount(v.Net)}, {web.T(w, "Tax"), w.amount(v.Tax)}, {web.T(w, "Total"), w.money(v.Total)}}
}
