package invoiceforms

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const (
	ublSchemas = "urn:oasis:names:specification:ubl:schema:xsd:"
	en16931    = "urn:cen.eu:en16931:2017"
)

// hasUBL refuses the documents that a buyer's system must not book.
func hasUBL(v *invoices.Invoice) error {
	if v.State == invoices.Draft || v.Kind == invoices.KindProForma {
		return fault.New(fault.Conflict, "id", v.ID, "a draft or pro-forma has no UBL form", "use the PDF")
	}
	return nil
}

// UBL writes an issued invoice or note as UBL 2.1, following EN 16931.
func (r *Renderer) UBL(out io.Writer, d Document) error {
	if err := hasUBL(d.Invoice); err != nil {
		return err
	}
	u := &ublMapping{wording: wording{r.locale(d), d.Invoice}, sign: 1}
	if d.Invoice.Kind == invoices.KindCreditNote {
		u.sign = -1
	}
	u.untaxed = !slices.ContainsFunc(u.v.Taxes, func(t invoices.Tax) bool { return t.Category != invoices.TaxOutside })
	doc := u.document()
	if mark := r.sample(u); mark != "" {
		doc.Note = strings.TrimSpace(mark + ". " + doc.Note)
	}
	text, err := xml.MarshalIndent(doc, "", "  ")
	if err != nil {
		return fmt.Errorf("encode invoice %s as UBL: %w", d.Invoice.ID, err)
	}
	_, err = fmt.Fprintf(out, "%s%s\n", xml.Header, text)
	return err
}

// ublMapping turns one document into UBL.
type ublMapping struct {
	wording
	sign    money.Amount // a CreditNote states what it credits as positive
	untaxed bool         // all of it is outside the scope of VAT
	tooFine bool         // an amount has a third decimal, which EN 16931 forbids
}

func (u *ublMapping) document() *ublDocument {
	v := u.v
	doc := &ublDocument{
		CAC: ublSchemas + "CommonAggregateComponents-2", CBC: ublSchemas + "CommonBasicComponents-2",
		ID: v.Number, IssueDate: v.Date.Format(time.DateOnly), Currency: string(v.Currency), Period: periodOf(v.From, v.To),
		Note:   strings.ReplaceAll(oneLine(v.Reason), "#", "№"), // in a note, #…# is a subject code (BR-CL-08)
		Seller: u.seller(), Buyer: u.buyer(), Tax: u.signed(v.Tax), Taxes: u.taxes(),
		Totals: ublTotals{Lines: u.signed(v.Net), Net: u.signed(v.Net), Total: u.signed(v.Total), Payable: u.signed(v.Total)},
	}
	if v.CorrectsNumber != "" {
		doc.Corrects = &ublReference{v.CorrectsNumber, v.CorrectsDate.Format(time.DateOnly)}
	}
	// The type codes are those of UNTDID 1001.
	if v.Kind == invoices.KindCreditNote {
		doc.XMLName.Local, doc.CreditNoteType, doc.CreditNoteLines = "CreditNote", "381", u.lines()
		doc.Terms = &ublNote{web.Plain(web.T(u, "This amount is credited to your account."))}
	} else {
		doc.XMLName.Local, doc.InvoiceType, doc.InvoiceLines = "Invoice", "380", u.lines()
		doc.DueDate, doc.Means = v.Due.Format(time.DateOnly), u.means()
		if v.Kind == invoices.KindDebitNote {
			doc.InvoiceType = "383"
		}
		if v.Prepaid != 0 {
			doc.Totals.Prepaid, doc.Totals.Payable = new(u.signed(v.Prepaid)), u.signed(v.Total-v.Prepaid)
		}
	}
	doc.Namespace = ublSchemas + doc.XMLName.Local + "-2"
	if !u.tooFine {
		doc.Customization = en16931
	}
	return doc
}

func (u *ublMapping) signed(a money.Amount) ublAmount { return u.exact(u.sign * a) }

func (u *ublMapping) exact(a money.Amount) ublAmount {
	text := invoices.AmountText(a, u.v.Currency)
	if places := u.v.Currency.Places(); places > 2 && a%(money.Micro/100) == 0 {
		text = text[:len(text)-places+2]
	} else if places > 2 {
		u.tooFine = true
	}
	return ublAmount{string(u.v.Currency), text}
}

func periodOf(from, to time.Time) *ublPeriod {
	if from.IsZero() || to.Before(from) {
		return nil
	}
	return &ublPeriod{from.Format(time.DateOnly), to.Format(time.DateOnly)}
}

// vatCountry returns the country of a VAT number's prefix (BR-CO-09), or "" for another kind of tax number.
func vatCountry(id string) string {
	if len(id) < 4 {
		return ""
	}
	if code := taxdoc.CountryCode(id[:2]); code == id[:2] {
		return code
	}
	return map[string]string{"EL": "GR", "XI": "GB"}[id[:2]]
}

// taxNumber writes the VAT numbers of a reverse charge as the buyer's system expects them.
func (u *ublMapping) taxNumber(id string) string {
	if u.v.IsReverseCharge() && taxdoc.IsEUVAT(id) {
		return taxdoc.Compact(id)
	}
	return id
}

// sellerCountry falls back on what the entity's other details say.
func (u *ublMapping) sellerCountry() string {
	s := &u.v.Seller
	return cmp.Or(s.Address.Country, vatCountry(s.TaxID), vatCountry(s.Bank.IBAN))
}

func countryOf(code string) *ublCountry {
	if code == "" {
		return nil
	}
	return &ublCountry{code}
}

func (u *ublMapping) seller() ublParty {
	s, a := &u.v.Seller, &u.v.Seller.Address
	p := ublParty{
		ID: &ublID{s.ID}, Legal: ublLegal{oneLine(s.Name), s.RegistrationID},
		Address: ublAddress{a.Street, a.District, a.City, a.Postcode, a.Province, countryOf(u.sellerCountry())},
	}
	if s.TradingName != "" {
		p.TradingName = &ublName{s.TradingName}
	}
	if s.Phone != "" || s.Email != "" {
		p.Contact = &ublContact{s.Phone, s.Email}
	}
	if s.TaxID != "" {
		p.TaxID = &ublTaxScheme{u.taxNumber(s.TaxID), ublID{"TAX"}}
		if vatCountry(p.TaxID.ID) != "" && !u.untaxed { // BR-O-02
			p.TaxID.Scheme.ID = "VAT"
		}
	}
	return p
}

func (u *ublMapping) buyer() ublParty {
	b := u.v.Buyer
	b.TaxNumber = u.taxNumber(b.TaxNumber)
	country := taxdoc.CountryCode(b.Country)
	if b.Country == "" {
		country = cmp.Or(vatCountry(b.TaxNumber), u.sellerCountry())
	}
	p := ublParty{
		Legal:   ublLegal{Name: oneLine(b.Name)},
		Address: ublAddress{Street: b.Street, City: b.City, Postcode: b.Postcode, Country: countryOf(country)},
	}
	if number := u.v.AccountNumber(); number != "" {
		p.ID = &ublID{number}
	}
	if vatCountry(b.TaxNumber) != "" && !u.untaxed {
		p.TaxID = &ublTaxScheme{b.TaxNumber, ublID{"VAT"}}
	} else {
		p.Legal.ID = b.TaxNumber
	}
	return p
}

func (u *ublMapping) means() *ublPaymentMeans {
	const creditTransfer, sepaCreditTransfer = "30", "58" // UNTDID 4461
	bank := &u.v.Seller.Bank
	m := &ublPaymentMeans{Code: creditTransfer, Reference: reference(u.v)}
	if m.Account.ID, m.Account.Name = cmp.Or(bank.IBAN, bank.Account), oneLine(u.v.Seller.Name); m.Account.ID == "" {
		return nil
	}
	if bank.IBAN != "" && u.v.Currency == "EUR" {
		m.Code = sepaCreditTransfer
	}
	if id := cmp.Or(bank.BIC, bank.BIK); id != "" {
		m.Account.Bank = &ublID{id}
	}
	return m
}

// category maps a tax category. EN 16931 allows O only for a whole document (BR-O-11), so beside others it becomes E.
func (u *ublMapping) category(id string, rate tariff.Percent) ublCategory {
	if u.untaxed {
		return ublCategory{ID: invoices.TaxOutside, Scheme: ublID{"VAT"}}
	}
	if id == invoices.TaxOutside {
		id = invoices.TaxExempt
	}
	return ublCategory{ID: id, Percent: invoices.RateText(rate), Scheme: ublID{"VAT"}}
}

// taxes has one entry for each category and rate, so several exemptions share one (BR-E-01).
func (u *ublMapping) taxes() (out []ublTax) {
	type sum struct {
		net, tax money.Amount
		reasons  []string
	}
	var categories []ublCategory
	sums, taxes := map[ublCategory]sum{}, u.v.Taxes
	if len(taxes) == 0 {
		taxes = []invoices.Tax{{Category: invoices.TaxOutside}}
	}
	for _, t := range taxes {
		c, reason := u.category(t.Category, t.Rate), t.Exemption
		s, seen := sums[c]
		if !seen {
			categories = append(categories, c)
		}
		if t.Category == invoices.TaxOutside {
			reason = web.Plain(web.T(u, "Not subject to tax"))
		}
		sums[c] = sum{s.net + t.Net, s.tax + t.Tax, append(s.reasons, reason)}
	}
	for _, c := range categories {
		s := sums[c]
		if c.Reason = joined("; ", s.reasons...); c.ID == invoices.TaxReverseCharge {
			c.ReasonCode = "VATEX-EU-AE" // BR-AE-10
		}
		out = append(out, ublTax{u.signed(s.net), u.signed(s.tax), c})
	}
	return out
}

func (u *ublMapping) lines() (out []ublLine) {
	lines := u.v.Lines
	if len(lines) == 0 { // BR-16
		lines = []invoices.Line{{Description: web.T(u, "No charges")}}
	}
	branches := map[string]string{}
	for _, s := range u.v.Shares {
		if len(u.v.Shares) > 1 {
			branches[s.Account] = joined(" ", s.Number, s.Name)
		}
	}
	for i := range lines {
		l := u.line(&lines[i])
		l.ID, l.Branch = i+1, branches[lines[i].Account]
		out = append(out, l)
	}
	return out
}

// line prices the whole quantity at once, because tiers and allowances leave no single unit price.
func (u *ublMapping) line(l *invoices.Line) ublLine {
	out := ublLine{Net: u.signed(l.Net), Period: periodOf(l.From, l.To),
		Item: ublItem{joined(", ", oneLine(l.Service), u.loginOrAddress(l)), web.Plain(u.description(l)), u.category(l.TaxCategory, l.TaxRate)}}
	price := u.sign * l.Net
	if discount := u.netDiscount(l, u.sign); discount > 0 {
		const discountCode = "95" // UNTDID 5189
		price, out.Discount = price+discount, &ublAllowance{Code: discountCode, Amount: u.exact(discount)}
	}
	// The units are those of UN/ECE Recommendation 20.
	units := map[string]string{invoices.UnitBytes: "AD", invoices.UnitSeconds: "SEC", invoices.UnitDays: "DAY"}
	if out.Per = (ublQuantity{cmp.Or(units[l.Unit], "C62"), max(l.Quantity, -l.Quantity)}); l.Quantity == 0 {
		out.Per = ublQuantity{"C62", 1}
	}
	quantity := out.Per
	if price < 0 { // a price is never negative (BR-27)
		price, quantity.Value = -price, -quantity.Value
	}
	if out.Price = u.exact(price); u.sign < 0 {
		out.Credited = &quantity
	} else {
		out.Invoiced = &quantity
	}
	return out
}

// netDiscount is a line's discount without tax, or 0 on a line that takes a discount back.
func (w wording) netDiscount(l *invoices.Line, sign money.Amount) money.Amount {
	discount, unit := max(sign*l.Discount, 0), w.v.Currency.MinorUnit()
	if l.NetPrice {
		return discount
	}
	units, _ := money.MulDiv(int64(discount/unit), int64(tariff.Hundred), int64(tariff.Hundred+l.TaxRate), money.HalfUp) // it only shrinks
	return money.Amount(units) * unit
}
