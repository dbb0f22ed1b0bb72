// Package taxdoc holds the countries' rules for tax documents: which forms a document has, which details they need,
// and what a valid tax number is. Package layout draws the forms. See docs/office/tax-documents.md for the sources.
package taxdoc

import (
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// Invoice is the id of the plain form, which every document has.
const Invoice = "invoice"

// Title returns a national form's name in English, for a page to translate. A note has the form's correction.
func Title(form string, note bool) string {
	if note {
		return FormOf(form).NoteTitle
	}
	return FormOf(form).Title
}

// Party is a seller or a buyer.
type Party struct {
	Name       string
	Company    bool
	TaxID      string
	BranchCode string // the Russian KPP
	Address    string // empty without a street
	Country    string // ISO 3166-1 alpha-2; a buyer without one is domestic
}

// Address is a postal address.
type Address struct{ Street, District, City, Province, Postcode, Country string }

// Line writes an address in the order of a seller's country. It is empty without a street.
func (a Address) Line(country string) string {
	if a.Street == "" {
		return ""
	}
	parts := []string{a.Street, a.District, a.City, a.Province, a.Postcode, a.Country}
	if Of(country).StreetLast {
		slices.Reverse(parts)
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

// Facts is what the rules ask about a document.
type Facts struct {
	Seller, Buyer Party
	Currency      money.Currency
	Net           money.Amount // without its sign
	Taxed         bool         // a line is within the scope of VAT
	ReverseCharge bool
	Note          bool // it is a credit note or debit note
	Corrects      bool // it is a note that names its invoice
}

// HasForms reports whether a seller's country has forms of its own.
func HasForms(country string) bool { return len(Of(country).Forms) > 0 }

// Forms lists the national forms of a document, whether or not it has the details for them.
func (f *Facts) Forms() (ids []string) {
	for _, form := range Of(f.Seller.Country).Forms {
		if f.Taxed || !form.OnlyTaxed {
			ids = append(ids, form.ID)
		}
	}
	return ids
}

// Simplified reports whether a tax invoice is a simplified one. A full one is allowed for every business.
func (f *Facts) Simplified() bool { return Of(f.Seller.Country).simplified(f) }

func (c Country) simplified(f *Facts) bool {
	return !f.Buyer.Company && f.Buyer.TaxID == "" && (c.SimplifiedBelow == 0 || f.Net < c.SimplifiedBelow)
}

func (f *Facts) domestic() bool { return f.Buyer.Country == "" || f.Buyer.Country == f.Seller.Country }

// Fields that a document may lack.
const (
	SellerName       = "seller.name"
	SellerTaxID      = "seller.tax_id"
	SellerBranchCode = "seller.tax_branch_code"
	SellerAddress    = "seller.address"
	BuyerTaxID       = "buyer.tax_number"
	BuyerBranchCode  = "buyer.tax_branch_code"
	BuyerAddress     = "buyer.address"
	Currency         = "currency"
	Corrects         = "corrects"
)

// Explain says what is wrong with a field that Missing has named, and what to do.
func Explain(field string) (message, remedy string) {
	const (
		inEntity   = "enter it under Legal entities"
		inCustomer = "enter it in the customer's details"
		elsewhere  = "make the tax document in your accounting program"
	)
	texts := map[string][2]string{
		SellerName:       {"the legal entity's name is missing", inEntity},
		SellerTaxID:      {"the legal entity's INN or VAT number is missing or not valid", inEntity},
		SellerBranchCode: {"the legal entity's KPP is missing or not valid", inEntity},
		SellerAddress:    {"the legal entity's address is missing", inEntity},
		BuyerTaxID:       {"the customer's INN or VAT number is missing or not valid", inCustomer},
		BuyerBranchCode:  {"the customer's KPP is missing or not valid", inCustomer},
		BuyerAddress:     {"the customer's address is missing", inCustomer},
		Currency:         {"a tax invoice must state the tax in the country's currency, and Meridian has no exchange rates", elsewhere},
		Corrects:         {"the note corrects no single invoice", elsewhere},
	}[field]
	return texts[0], texts[1]
}

// Missing lists the fields that the national forms or a reverse charge need, and the document lacks.
func (f *Facts) Missing() (fields []string) {
	need := func(has bool, field string) {
		if !has && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	if len(f.Forms()) > 0 {
		switch currency := Of(f.Seller.Country).Currency; {
		case f.Note && !f.Corrects:
			return []string{Corrects}
		case currency != "" && currency != f.Currency:
			return []string{Currency}
		}
		fields = append(f.Seller.MissingAsSeller(), f.missingOfBuyer()...)
	}
	if f.ReverseCharge {
		need(f.Seller.hasVATNumber(f.Seller.Country), SellerTaxID)
		need(f.Buyer.hasVATNumber(f.Seller.Country), BuyerTaxID)
	}
	return fields
}

// MissingAsSeller lists the fields that a legal entity lacks for its country's forms.
func (p *Party) MissingAsSeller() []string {
	c := Of(p.Country)
	if len(c.Forms) == 0 {
		return nil
	}
	fields := slices.Concat(unless(p.Name != "", SellerName), unless(c.TaxID.Valid(p.TaxID), SellerTaxID))
	if c.SellerLacks != nil {
		fields = append(fields, c.SellerLacks(p)...)
	}
	return append(fields, unless(p.Address != "", SellerAddress)...)
}

func (f *Facts) missingOfBuyer() []string {
	c := Of(f.Seller.Country)
	fields := unless(!f.domestic() || f.Buyer.TaxID == "" || c.TaxID.Valid(f.Buyer.TaxID), BuyerTaxID)
	if c.BuyerLacks != nil {
		fields = append(fields, c.BuyerLacks(c, f)...)
	}
	return fields
}

// unless returns the field as missing, unless the document has it.
func unless(has bool, field string) []string {
	if has {
		return nil
	}
	return []string{field}
}

// hasVATNumber checks the number's form if the party is in the EU. home stands in for an unknown country.
func (p *Party) hasVATNumber(home string) bool {
	if p.Country != "" {
		home = p.Country
	}
	return IsEUVAT(p.TaxID) || p.TaxID != "" && !inEU(home)
}
