package invoiceforms_test

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"meridian/central/base/fault"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// element is any XML element, so that the checks share no type with the writer.
type element struct {
	XMLName  xml.Name
	Text     string     `xml:",chardata"`
	Children []*element `xml:",any"`
}

func (e *element) all(path string) []*element {
	name, rest, deeper := strings.Cut(path, "/")
	var out []*element
	for _, child := range e.Children {
		if child.XMLName.Local == name && deeper {
			out = append(out, child.all(rest)...)
		} else if child.XMLName.Local == name {
			out = append(out, child)
		}
	}
	return out
}

func (e *element) text(path string) string {
	if found := e.all(path); len(found) > 0 {
		return found[0].Text
	}
	return ""
}

// sum adds the numbers at a path. None makes 0.
func (e *element) sum(path string) *big.Rat {
	total := new(big.Rat)
	for _, found := range e.all(path) {
		n, _ := new(big.Rat).SetString(found.Text)
		total.Add(total, n)
	}
	return total
}

func (e *element) walk(visit func(*element)) {
	visit(e)
	for _, child := range e.Children {
		child.walk(visit)
	}
}

type failer interface{ Fatal(...any) }

func ublText(t failer, v *invoices.Invoice) []byte {
	var out bytes.Buffer
	if err := renderer.UBL(&out, invoiceforms.Document{Invoice: v}); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func ublOf(t failer, v *invoices.Invoice) *element {
	var root element
	if err := xml.Unmarshal(ublText(t, v), &root); err != nil {
		t.Fatal(err)
	}
	return &root
}

func plus(a, b *big.Rat) *big.Rat { return new(big.Rat).Add(a, b) }

// brokenRules applies the rules of EN 16931 that depend on a document's data.
func brokenRules(doc *element) (broken []string) {
	rule := func(name string, holds bool) {
		if !holds && !slices.Contains(broken, name) {
			broken = append(broken, name)
		}
	}
	equal := func(name string, a, b *big.Rat) { rule(name, a.Cmp(b) == 0) }
	line, total := doc.XMLName.Local+"Line", func(name string) *big.Rat { return doc.sum("LegalMonetaryTotal/" + name + "Amount") }
	seller, buyer := doc.all("AccountingSupplierParty/Party")[0], doc.all("AccountingCustomerParty/Party")[0]
	rule("BR-01", doc.text("CustomizationID") == "urn:cen.eu:en16931:2017")
	rule("BR-09", len(seller.text("PostalAddress/Country/IdentificationCode")) == 2)
	rule("BR-11", len(buyer.text("PostalAddress/Country/IdentificationCode")) == 2)
	rule("BR-16", len(doc.all(line)) > 0)
	rule("BR-CO-26", seller.text("PartyIdentification/ID") != "")
	equal("BR-CO-10", total("LineExtension"), doc.sum(line+"/LineExtensionAmount"))
	equal("BR-CO-13", total("TaxExclusive"), total("LineExtension"))
	equal("BR-CO-14", doc.sum("TaxTotal/TaxAmount"), doc.sum("TaxTotal/TaxSubtotal/TaxAmount"))
	equal("BR-CO-15", total("TaxInclusive"), plus(total("TaxExclusive"), doc.sum("TaxTotal/TaxAmount")))
	equal("BR-CO-16", total("TaxInclusive"), plus(total("Payable"), total("Prepaid")))
	rule("BR-CO-18", len(doc.all("TaxTotal")) == 1 && len(doc.all("TaxTotal/TaxSubtotal")) > 0)
	doc.walk(func(e *element) {
		_, decimals, _ := strings.Cut(e.Text, ".")
		rule("UBL-DT-01", !strings.HasSuffix(e.XMLName.Local, "Amount") || len(decimals) <= 2)
		if e.XMLName.Local == "PartyTaxScheme" && e.text("TaxScheme/ID") == "VAT" {
			rule("BR-CO-09", e.text("CompanyID")[0] >= 'A')
			rule("BR-O-02", doc.text("TaxTotal/TaxSubtotal/TaxCategory/ID") != "O")
		}
	})
	netOf := map[string]*big.Rat{}
	for _, l := range doc.all(line) {
		category := l.text("Item/ClassifiedTaxCategory/ID") + l.text("Item/ClassifiedTaxCategory/Percent")
		if netOf[category] == nil {
			netOf[category] = new(big.Rat)
		}
		netOf[category].Add(netOf[category], l.sum("LineExtensionAmount"))
		priced := new(big.Rat).Mul(l.sum("Price/PriceAmount"), plus(l.sum("InvoicedQuantity"), l.sum("CreditedQuantity")))
		equal("quantity × price", priced.Quo(priced, l.sum("Price/BaseQuantity")), plus(l.sum("LineExtensionAmount"), l.sum("AllowanceCharge/Amount")))
		rule("BR-25", l.text("Item/Name") != "")
		rule("BR-27", l.sum("Price/PriceAmount").Sign() >= 0)
	}
	taxes := doc.all("TaxTotal/TaxSubtotal")
	rule("one breakdown for each category and rate", len(taxes) == len(netOf))
	for _, tax := range taxes {
		id, rate := tax.text("TaxCategory/ID"), tax.sum("TaxCategory/Percent")
		net := netOf[id+tax.text("TaxCategory/Percent")]
		rule("BR-"+id+"-08", net != nil && net.Cmp(tax.sum("TaxableAmount")) == 0)
		// The rule allows a difference below 1. Tax that was taken out of gross prices needs that only without decimals.
		off := new(big.Rat).Mul(tax.sum("TaxableAmount"), rate)
		off.Abs(off.Sub(off.Quo(off, big.NewRat(100, 1)), tax.sum("TaxAmount")))
		rule("BR-CO-17", off.Cmp(big.NewRat(1, 100)) < 0 || doc.text("DocumentCurrencyCode") == "JPY" && off.Cmp(big.NewRat(1, 1)) < 0)
		rule("BR-"+id+"-05", (rate.Sign() > 0) == (id == "S") && (tax.text("TaxCategory/Percent") == "") == (id == "O"))
		rule("BR-"+id+"-10", (tax.text("TaxCategory/TaxExemptionReason") != "") == (id == "E" || id == "O" || id == "AE"))
		rule("BR-AE-02", id != "AE" || seller.text("PartyTaxScheme/TaxScheme/ID") == "VAT" && buyer.text("PartyTaxScheme/TaxScheme/ID") == "VAT")
		rule("BR-"+id+"-02", id == "O" || seller.text("PartyTaxScheme/CompanyID") != "")
		rule("BR-O-11", id != "O" || len(taxes) == 1)
	}
	return broken
}

func TestUBLCases(t *testing.T) {
	gross := func(cents money.Amount) invoices.Line {
		return invoices.Line{Description: "Fee", Amount: cents * cent, TaxRate: 5 * percent}
	}
	untaxed := invoices.Line{Description: "Deposit", Amount: 1000 * cent}
	bare := func(v *invoices.Invoice) {
		v.Seller, v.Buyer = entities.Entity{ID: "default", Name: "Service provider"}, invoices.Buyer{Name: "Ali"}
	}
	kuwait := func(v *invoices.Invoice) { v.Currency = "KWD" }
	for name, c := range map[string]struct {
		invoice    *invoices.Invoice
		path, want string
		broken     string
	}{
		"branches": {sample(t, "en", 2), "InvoiceLine/AllowanceCharge/Amount", "4.20", ""},
		"russian":  {sample(t, "ru", 0), "AccountingSupplierParty/Party/PartyTaxScheme/TaxScheme/ID", "TAX", ""},
		"arabic":   {sample(t, "ar", 0), "AccountingCustomerParty/Party/PartyLegalEntity/CompanyID", "310987654300003", ""},
		"gross":    {issued(t, nil, gross(9000), gross(5500)), "LegalMonetaryTotal/TaxExclusiveAmount", "138.10", ""},
		"negative": {issued(t, nil, gross(-10500)), "InvoiceLine/InvoicedQuantity", "-1", ""},
		"prepaid":  {issued(t, func(v *invoices.Invoice) { v.Prepaid = 500 * cent }, gross(10500)), "LegalMonetaryTotal/PayableAmount", "100.00", ""},
		"debit":    {issued(t, func(v *invoices.Invoice) { v.Kind = invoices.KindDebitNote }, gross(105)), "InvoiceTypeCode", "383", ""},
		"credit": {issued(t, func(v *invoices.Invoice) {
			v.Kind, v.CorrectsNumber, v.CorrectsDate, v.Reason = invoices.KindCreditNote, "INV-1", date(1, 1), "Ticket #123#"
		}, gross(-10500)), "BillingReference/InvoiceDocumentReference/ID", "INV-1", ""},
		"no-tax-code": {issued(t, nil, untaxed), "TaxTotal/TaxSubtotal/TaxCategory/ID", "O", ""},
		"exempt": {issued(t, nil, invoices.Line{Amount: cent, Exemption: "Article 151"}, untaxed, gross(105), invoices.Line{Amount: cent, TaxCode: "ZERO"}),
			"TaxTotal/TaxSubtotal/TaxCategory/TaxExemptionReason", "Article 151; Not subject to tax", ""},
		"reverse-charge": {issued(t, func(v *invoices.Invoice) {
			v.Buyer.TaxNumber, v.Buyer.Country = "atu 13585627", "AT"
		}, invoices.Line{Amount: 5000 * cent, Exemption: "Reverse charge"}),
			"TaxTotal/TaxSubtotal/TaxCategory/TaxExemptionReasonCode", "VATEX-EU-AE", ""},
		"empty": {issued(t, nil), "InvoiceLine/Item/Name", "No charges", ""},
		"foreign": {issued(t, func(v *invoices.Invoice) { v.Buyer.Country = "австрия" }, untaxed),
			"AccountingCustomerParty/Party/PostalAddress/Country/IdentificationCode", "AT", ""},
		"yen":            {issued(t, func(v *invoices.Invoice) { v.Currency = "JPY" }, gross(100000)), "TaxTotal/TaxAmount", "48", ""},
		"whole-dinars":   {issued(t, kuwait, gross(1050)), "TaxTotal/TaxAmount", "0.50", ""},
		"three-decimals": {issued(t, kuwait, gross(1000)), "TaxTotal/TaxAmount", "0.476", "BR-01 UBL-DT-01"},
		"default-entity": {issued(t, bare, gross(105)), "LegalMonetaryTotal/PayableAmount", "1.05", "BR-09 BR-11 BR-S-02"},
		"default-entity-completed": {issued(t, func(v *invoices.Invoice) {
			bare(v)
			v.Seller.TaxID = "FR12345678901"
		}, gross(105)), "AccountingCustomerParty/Party/PostalAddress/Country/IdentificationCode", "FR", ""},
	} {
		doc := ublOf(t, c.invoice)
		if got, broken := doc.text(c.path), strings.Join(brokenRules(doc), " "); got != c.want || broken != c.broken {
			t.Errorf("%s: %s is %q, want %q; it breaks %q, want %q", name, c.path, got, c.want, broken, c.broken)
		}
		if dir := os.Getenv("PDFTEST_KEEP"); dir != "" { // for a validator
			os.WriteFile(filepath.Join(dir, name+".xml"), ublText(t, c.invoice), 0o600)
		}
	}
	for _, change := range []func(*invoices.Invoice){func(v *invoices.Invoice) { v.State = invoices.Draft },
		func(v *invoices.Invoice) { v.Kind = invoices.KindProForma }} {
		if err := renderer.UBL(io.Discard, invoiceforms.Document{Invoice: issued(t, change, untaxed)}); !fault.Is(err, fault.Conflict) {
			t.Errorf("a draft or pro-forma: %v", err)
		}
	}
}

func TestUBLOfAnyLinesAddsUp(t *testing.T) {
	taxes := []invoices.Line{
		{}, {TaxCode: "ZERO"}, {Exemption: "Embassy"}, {Exemption: "Charity"}, {TaxRate: 20 * percent},
		{TaxRate: 9975 * percent / 1000}, {TaxRate: tariff.Hundred / 2},
	}
	rapid.Check(t, func(rt *rapid.T) {
		v := issued(t, nil)
		v.Currency = rapid.SampledFrom([]money.Currency{"EUR", "JPY", "KWD"}).Draw(rt, "currency")
		v.Kind = rapid.SampledFrom([]invoices.Kind{invoices.KindInvoice, invoices.KindCreditNote}).Draw(rt, "kind")
		for i := range rapid.IntRange(1, 8).Draw(rt, "lines") {
			l := rapid.SampledFrom(taxes).Draw(rt, "tax")
			l.Description, l.NetPrice, l.Quantity = fmt.Sprint("Line ", i), rapid.Bool().Draw(rt, "net"), rapid.Int64Range(-5, 1e12).Draw(rt, "quantity")
			l.Exact, l.Discount = money.Amount(rapid.Int64Range(-1e10, 1e10).Draw(rt, "exact")), money.Amount(rapid.Int64Range(-1e8, 1e8).Draw(rt, "discount"))
			v.Lines = append(v.Lines, l)
		}
		if err := v.Round(nil); err != nil {
			rt.Fatal(err)
		}
		doc := ublOf(rt, v)
		if broken := strings.Join(brokenRules(doc), " "); broken != "" && (v.Currency != "KWD" || broken != "BR-01 UBL-DT-01") {
			rt.Fatalf("it breaks %s:\n%s", broken, ublText(rt, v))
		}
		want := big.NewRat(int64(v.Total), money.Micro)
		if v.Kind == invoices.KindCreditNote {
			want.Neg(want)
		}
		if got := doc.sum("LegalMonetaryTotal/TaxInclusiveAmount"); got.Cmp(want) != 0 {
			rt.Fatalf("the total is %v, want %v", got, want)
		}
	})
}

// 8180.00 at 9.975 % is exactly 815.955, which binary floating point rounds down.
//
//meridian:deep
func TestHalfACentOfTaxIsAlikeInEveryForm(t *testing.T) {
	for kind, sign := range map[invoices.Kind]string{invoices.KindInvoice: "", invoices.KindCreditNote: "−"} {
		line := invoices.Line{Description: "Work", Amount: 8180 * money.Micro, NetPrice: true, TaxRate: 9975 * percent / 1000}
		if sign != "" {
			line.Amount = -line.Amount
		}
		d := invoiceforms.Document{Invoice: issued(t, func(v *invoices.Invoice) { v.Kind = kind }, line)}
		wantAll(t, pdfOf(t, "half-cent-"+string(kind), d).Pages()[0],
			fmt.Sprintf("9.975%% %s8,180.00 %[1]s815.96 %[1]s8,995.96", sign), "Total "+sign+"8,995.96 EUR")
		wantAll(t, htmlOf(t, d), ">9.975%<", ">"+sign+"815.96<", ">"+sign+"8,995.96<")
		doc := ublOf(t, d.Invoice)
		got := []string{doc.text("TaxTotal/TaxSubtotal/TaxCategory/Percent"), doc.text("TaxTotal/TaxAmount"), doc.text("LegalMonetaryTotal/PayableAmount")}
		if !slices.Equal(got, []string{"9.975", "815.96", "8995.96"}) || (doc.XMLName.Local == "CreditNote") != (sign != "") {
			t.Errorf("the UBL %s has %v", doc.XMLName.Local, got)
		}
	}
}
