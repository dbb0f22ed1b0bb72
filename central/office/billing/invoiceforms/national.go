package invoiceforms

import (
	"cmp"
	"context"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoiceforms/layout"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/platform/projection"
	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// InForm returns a document for one of its PDF forms, or says why it cannot have that form. Mask the buyer afterwards.
// An empty form is the first of invoices.Invoice.Forms.
func (s *Service) InForm(ctx context.Context, tx store.Tx, v *invoices.Invoice, language, form string) (Document, error) {
	d, err := s.inForm(ctx, tx, v, language, form)
	list := []Document{d}
	if err == nil {
		err = s.addCharts(ctx, tx, list)
	}
	return list[0], err
}

// inForm is InForm without the charts.
func (s *Service) inForm(ctx context.Context, tx store.Tx, v *invoices.Invoice, language, form string) (Document, error) {
	d, err := s.withLogo(ctx, tx, v, language)
	if err != nil {
		return d, err
	}
	d.Form = cmp.Or(form, v.Forms()[0])
	if err = v.CheckForm(d.Form); err == nil && d.national() && v.Corrects != "" {
		d.Corrected, err = s.invoices.Corrected(ctx, tx, v)
	}
	return d, err
}

func (d Document) national() bool { return d.Form != "" && d.Form != taxdoc.Invoice }

// FileName names a document's PDF file.
func (d Document) FileName() string {
	if taxdoc.FormOf(d.Form).Replaces || !d.national() {
		return fileName(d.Invoice, ".pdf")
	}
	return fileName(d.Invoice, "-"+d.Form+".pdf")
}

// percentOf is empty for a category that has no rate.
func percentOf(category string, rate tariff.Percent) string {
	if category != invoices.TaxStandard && category != invoices.TaxZero {
		return ""
	}
	return invoices.RateText(rate)
}

// nationalForm hands a document's stored amounts to package layout. The reader's language does not apply.
func (r *Renderer) nationalForm(d Document) *layout.Document {
	v, s := d.Invoice, &d.Invoice.Seller
	for _, d.Language = range taxdoc.FormOf(d.Form).Languages {
		if d.Language == v.Language {
			break
		}
	}
	w := wording{r.locale(d), v}
	var plain form
	w.parties(&plain)
	out := &layout.Document{Facts: v.TaxFacts(), Credit: v.Kind == invoices.KindCreditNote, Number: v.Number, Date: v.Date, From: v.From, To: v.To,
		IssuedAt: v.CreatedAt, Account: v.AccountNumber(), Reason: oneLine(v.Reason),
		Lines: w.nationalLines(d.Corrected), Total: layout.Sums{Net: v.Net, Tax: v.Tax},
		Prepaid: v.Prepaid > 0, TradingName: oneLine(s.TradingName), Registration: s.RegistrationID, Contacts: joined(" · ", s.Phone, s.Email, s.Website),
		Footer: s.Footer, Recipient: plain.recipient, Watermark: r.sample(w),
		Payment: layout.Payment{
			Earlier: -v.Prepaid, Due: v.AmountDue(), By: v.Due, Bank: oneLine(s.Bank.Name),
			Account: cmp.Or(inFours(s.Bank.IBAN), s.Bank.Account), Reference: reference(v),
		}}
	if first, last := spanOf(v, projection.Fee, projection.Usage); !first.IsZero() {
		out.From, out.To = first, last
	}
	for _, p := range []*taxdoc.Party{&out.Seller, &out.Buyer} {
		p.Name, p.Address, p.TaxID = oneLine(p.Name), oneLine(p.Address), oneLine(p.TaxID)
	}
	if v.Kind == invoices.KindInvoice {
		out.Payment.Earlier = v.Balance() - v.Total
		out.Payment.OwnDate = v.CarriedForward() > 0 && v.Edition >= invoices.OwnDueDateEdition
	}
	for _, t := range v.Taxes {
		out.Taxes = append(out.Taxes, layout.Tax{
			Sums: layout.Sums{Net: t.Net, Tax: t.Tax}, Rate: percentOf(t.Category, t.Rate), Exemption: oneLine(t.Exemption),
		})
	}
	if c := d.Corrected; c != nil {
		out.Invoice = layout.Corrected{Sums: layout.Sums{Net: c.Net, Tax: c.Tax}, Number: c.Number, Date: c.Date}
	}
	if d.Logo != nil {
		out.Logo = d.Logo.image
	}
	return out
}

// nationalLines has a line for each line of the document, in the stored order. corrected may be nil.
func (w wording) nationalLines(corrected *invoices.Invoice) (out []layout.Line) {
	branches, sign := map[string]string{}, money.Amount(1)
	for _, s := range w.v.Shares {
		branches[s.Account] = s.Name
	}
	if w.v.Kind == invoices.KindCreditNote {
		sign = -1
	}
	for i := range w.v.Lines {
		l := &w.v.Lines[i]
		line := layout.Line{Sums: layout.Sums{Net: l.Net, Tax: l.Tax}, Kind: l.Kind,
			Rate: percentOf(l.TaxCategory, l.TaxRate), Discount: w.netDiscount(l, sign),
			Text: w.description(l), Extent: w.period(l.From, l.To)}
		if l.Description != "" {
			line.Text = joined(": ", l.Service, l.Description)
		}
		if which := w.loginOrAddress(l); which != "" {
			line.Text = joined(", ", line.Text, web.Isolate(w, which))
		}
		if line.Text = joined(", ", branches[l.Account], line.Text); l.Quantity != 1 || l.Unit != invoices.UnitPiece {
			line.Extent = joined(", ", line.Extent, web.Isolate(w, w.quantity(l)))
		}
		if corrected != nil && l.Corrects > 0 && l.Corrects <= len(corrected.Lines) {
			was := &corrected.Lines[l.Corrects-1]
			line.Corrects, line.Before = l.Corrects, layout.Sums{Net: was.Net, Tax: was.Tax}
		}
		out = append(out, line)
	}
	return out
}

// draw adds a document to a file, in its form.
func (r *Renderer) draw(w *pdf.Writer, d Document) error {
	if d.national() {
		err := layout.Draw(w, d.Form, r.nationalForm(d))
		if err == nil && taxdoc.FormOf(d.Form).Replaces { // the other forms accompany the plain one
			r.drawAnnex(w, d)
		}
		return err
	}
	f, err := r.form(d)
	if err == nil {
		drawForm(w, f)
	}
	return err
}

// additions returns what the seller's country expects on a plain invoice in its language.
func (w wording) additions() taxdoc.Additions {
	v, country := w.v, taxdoc.Of(w.v.Seller.Address.Country)
	national := country.Additions != nil && web.LocaleOf(w).Language == country.Language
	if !national || v.Edition == 0 || v.Kind == invoices.KindCreditNote {
		return taxdoc.Additions{}
	}
	return country.Additions(new(v.TaxFacts()), v.Total)
}
