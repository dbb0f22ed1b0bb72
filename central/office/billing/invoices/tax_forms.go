package invoices

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
	"meridian/internal/format/taxdoc"
)

// nationalEdition is the Edition from which the seller's country decides how a document's PDF looks.
const nationalEdition = 1

// OwnDueDateEdition is the Edition from which an invoice says that its due date does not apply to earlier debt.
const OwnDueDateEdition = 2

// storedSeller is the column seller.
type storedSeller struct {
	entities.Entity
	Edition int `json:"edition,omitempty"`
}

func (v *Invoice) sellerText() (string, error) {
	text, err := json.Marshal(storedSeller{v.Seller, v.Edition})
	return string(text), err
}

// MissingDetail is something that a document's tax forms need.
type MissingDetail struct {
	Field   string `doc:"Such as seller.tax_id or buyer.address." json:"field"`
	Message string `json:"message"`
	Remedy  string `json:"remedy"`
}

// Mask hides what only those who send documents may see.
func (b *Buyer) Mask() {
	b.Street, b.Postcode, b.Email = normal.MaskText(b.Street), "", ""
	b.TaxNumber, b.TaxBranchCode = normal.MaskCode(b.TaxNumber), normal.MaskText(b.TaxBranchCode)
	b.Legal.Street, b.Legal.Postcode = normal.MaskText(b.Legal.Street), ""
}

// party prefers the registered address. home is the seller's country.
func (b *Buyer) party(home string) taxdoc.Party {
	a := cmp.Or(b.Legal, records.Address{Street: b.Street, City: b.City, Postcode: b.Postcode, Country: b.Country})
	p := taxdoc.Party{Name: b.Name, Company: b.Company, TaxID: b.TaxNumber, BranchCode: b.TaxBranchCode, Country: taxdoc.CountryCode(a.Country)}
	if p.Country == home {
		a.Country = ""
	}
	p.Address = taxdoc.Address{Street: a.Street, City: a.City, Postcode: a.Postcode, Country: a.Country}.Line(home)
	return p
}

// TaxFacts returns what the rules for tax documents ask about a document.
func (v *Invoice) TaxFacts() taxdoc.Facts {
	return taxdoc.Facts{Seller: v.Seller.Party(), Buyer: v.Buyer.party(v.Seller.Address.Country), Currency: v.Currency, Net: abs(v.Net),
		Taxed:         slices.ContainsFunc(v.Taxes, func(t Tax) bool { return t.Category != TaxOutside }),
		ReverseCharge: v.IsReverseCharge(), Note: v.Kind == KindCreditNote || v.Kind == KindDebitNote, Corrects: v.Corrects != ""}
}

// IsReverseCharge reports whether the buyer accounts for the tax of a line.
func (v *Invoice) IsReverseCharge() bool {
	return slices.ContainsFunc(v.Taxes, func(t Tax) bool { return t.Category == TaxReverseCharge })
}

// taxRules returns the national forms of a document, and the fields that they lack. A debit note outside tax, such as
// a late fee, is no supply and has none.
func (v *Invoice) taxRules() (forms, missing []string) {
	f := v.TaxFacts()
	if v.State == Draft || v.Kind == KindProForma || !v.Kind.IsDocument() || v.Kind == KindDebitNote && !f.Taxed {
		return nil, nil
	}
	return f.Forms(), f.Missing()
}

// Forms lists the PDF forms that a document has the details for. The first is the one that is printed and sent.
func (v *Invoice) Forms() []string {
	forms, missing := v.taxRules()
	switch {
	case len(missing) > 0:
		forms = nil
	case v.Edition >= nationalEdition && len(forms) > 0 && taxdoc.FormOf(forms[0]).Replaces:
		return forms
	}
	return append([]string{taxdoc.Invoice}, forms...)
}

// CheckForm says why a document cannot be had in a form. The plain form is always there.
func (v *Invoice) CheckForm(form string) error {
	if form == taxdoc.Invoice {
		return nil
	}
	if forms, _ := v.taxRules(); !slices.Contains(forms, form) {
		return fault.New(fault.Conflict, "form", form, "this document does not have this form", "choose one of the forms that the document lists")
	}
	return v.CheckDetails()
}

// CheckDetails returns a fault for each detail that the document's tax forms lack.
func (v *Invoice) CheckDetails() error {
	var c fault.Collector
	for _, m := range v.missingDetails() {
		switch party, _, _ := strings.Cut(m.Field, "."); party {
		case "seller":
			m.Remedy = "enter it under Legal entities, then add the missing details to the document"
		case "buyer":
			m.Remedy = "enter it in the customer's details, then add the missing details to the document"
		}
		c.Add(fault.New(fault.Conflict, m.Field, "", m.Message, m.Remedy))
	}
	return c.Err()
}

// CanBeAdded reports whether the detail is one of the seller's or the buyer's.
func (m MissingDetail) CanBeAdded() bool {
	return m.Field != taxdoc.Currency && m.Field != taxdoc.Corrects
}

func (v *Invoice) missingDetails() (out []MissingDetail) {
	_, missing := v.taxRules()
	for _, field := range missing {
		message, remedy := taxdoc.Explain(field)
		out = append(out, MissingDetail{field, message, remedy})
	}
	return out
}

// WouldLack returns what the tax forms of a taxed invoice would lack if it were issued now. v needs no lines.
// It returns nothing while the buyer cannot be read.
func (s *Service) WouldLack(ctx context.Context, tx store.Tx, v *Invoice, exemption string) ([]MissingDetail, error) {
	next := *v
	next.Lines = []Line{{TaxCode: "any", Exemption: exemption}}
	seller, err := entities.Get(ctx, tx, v.Entity)
	if err != nil || !taxdoc.HasForms(seller.Address.Country) && !taxdoc.IsReverseCharge(exemption) || s.env.DataKey.Err() != nil {
		return nil, err
	}
	if err := next.Compute(); err != nil {
		return nil, err
	}
	if err := s.CheckParties(ctx, tx, &next); err != nil {
		return nil, err
	}
	return next.missingDetails(), nil
}

// addDetails copies into an issued document the present value of each detail that it lacks, and of no other.
func (s *Service) addDetails(ctx context.Context, tx store.Tx, c *api.Call, in invoiceRef) (InvoiceSummary, error) {
	v, summary, err := s.visible(ctx, tx, c.User, in.ID)
	if err != nil {
		return summary, err
	}
	_, missing := v.taxRules()
	if len(missing) == 0 {
		return summary,
			fault.New(fault.Conflict, "id", v.ID, "this document lacks no detail, and an issued document never changes",
				"correct it with a credit note or a debit note")
	}
	now := *v
	now.Shares = slices.Clone(v.Shares)
	if err := s.CheckParties(ctx, tx, &now); err != nil {
		return summary, err
	}
	for _, field := range missing {
		v.copyDetail(field, &now)
	}
	if err := v.CheckDetails(); err != nil {
		return summary, err
	}
	seller, err := v.sellerText()
	if err != nil {
		return summary, err
	}
	buyer, err := s.sealBuyer(v)
	if err != nil {
		return summary, err
	}
	c.Object, c.After = "invoice/"+v.ID, map[string]any{"number": v.Number, "added": missing}
	_, err = db.Exec(ctx, tx, "add an invoice's missing details", `UPDATE invoices SET seller = $2, buyer = $3 WHERE id = $1`, v.ID, seller, buyer)
	return summary, err
}

func (v *Invoice) copyDetail(field string, from *Invoice) {
	switch s, b := &v.Seller, &v.Buyer; field {
	case taxdoc.SellerName:
		s.Name = from.Seller.Name
	case taxdoc.SellerTaxID:
		s.TaxID = from.Seller.TaxID
	case taxdoc.SellerBranchCode:
		s.TaxBranchCode = from.Seller.TaxBranchCode
	case taxdoc.SellerAddress:
		country := s.Address.Country // it has chosen the forms
		s.Address = from.Seller.Address
		s.Address.Country = country
	case taxdoc.BuyerTaxID:
		b.TaxNumber = from.Buyer.TaxNumber
	case taxdoc.BuyerBranchCode:
		b.TaxBranchCode = from.Buyer.TaxBranchCode
	case taxdoc.BuyerAddress:
		b.Street, b.City, b.Postcode, b.Country, b.Legal = from.Buyer.Street, from.Buyer.City, from.Buyer.Postcode, from.Buyer.Country, from.Buyer.Legal
	}
}

// Corrected returns the invoice that a note corrects. Its lines' and its own Net and Tax include the notes before this one.
func (s *Service) Corrected(ctx context.Context, tx store.Tx, note *Invoice) (*Invoice, error) {
	earlier, err := db.Values[string](ctx, tx, "find earlier notes", `SELECT i.id FROM invoice_shares AS s
		JOIN invoices AS i ON i.id = s.invoice AND i.account = s.account
		WHERE s.account = $1 AND s.kind IN ('credit_note', 'debit_note') AND i.corrects = $2 AND i.state <> 'draft'
			AND (i.series = $3 AND i.seq < $4 OR i.series <> $3 AND i.created_at < $5)`, note.Account, note.Corrects, note.Series, note.Seq, note.CreatedAt)
	if err != nil {
		return nil, err
	}
	docs, err := s.LoadMany(ctx, tx, append([]string{note.Corrects}, earlier...))
	if err != nil {
		return nil, err
	}
	if len(docs) == 0 || docs[0].ID != note.Corrects {
		return nil, errMissing(note.Corrects)
	}
	v := docs[0]
	for _, n := range docs[1:] {
		if !n.TaxFacts().Taxed && n.Kind == KindDebitNote {
			continue
		}
		v.Net, v.Tax = v.Net+n.Net, v.Tax+n.Tax
		for i := range n.Lines {
			if l := &n.Lines[i]; l.Corrects > 0 && l.Corrects <= len(v.Lines) {
				was := &v.Lines[l.Corrects-1]
				was.Net, was.Tax = was.Net+l.Net, was.Tax+l.Tax
			}
		}
	}
	return v, nil
}
