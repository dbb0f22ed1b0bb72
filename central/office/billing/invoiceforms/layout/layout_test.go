//meridian:norace

package layout

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"meridian/internal/format/pdf"
	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
)

const cent = money.Micro / 100

func day(month time.Month, n int) time.Time { return time.Date(2027, month, n, 0, 0, 0, 0, time.UTC) }

// withLines gives a document n equal lines and their totals.
func withLines(d *Document, n int, l Line) *Document {
	d.Number, d.Date, d.From, d.To, d.Account, d.Taxed = "INV-2027-000101", day(2, 1), day(1, 1), day(1, 31), "1000234", true
	for range n {
		d.Lines, d.Total = append(d.Lines, l), d.Total.Plus(l.Sums)
	}
	d.Taxes = []Tax{{Sums: d.Total, Rate: l.Rate}}
	return d
}

func russian(lines int) *Document {
	return withLines(&Document{Facts: taxdoc.Facts{Currency: "RUB",
		Seller: taxdoc.Party{
			Name: "ООО «Северная сеть»", TaxID: "7707083893", BranchCode: "773601001",
			Address: "125047, Москва, ул. Лесная, д. 5", Country: "RU",
		},
		Buyer: taxdoc.Party{
			Name: "АО «Тверской лён»", Company: true, TaxID: "7830002293", BranchCode: "783001001",
			Address: "170100, Тверь, пр-т Мира, д. 18",
		}}},
		lines, Line{Sums: Sums{1000_00 * cent, 220_00 * cent}, Text: "Офис 300: Абонентская плата", Extent: "01.01 – 31.01.2027", Rate: "22"})
}

func saudi(lines int) *Document {
	return withLines(&Document{Facts: taxdoc.Facts{Currency: "SAR",
		Seller: taxdoc.Party{Name: "شركة الأفق للاتصالات", TaxID: "310122393500003", Address: "7420 طريق الملك فهد، حي العليا، الرياض 12212", Country: "SA"},
		Buyer:  taxdoc.Party{Name: "مؤسسة النور للتجارة", Company: true, TaxID: "310987654300003", Address: "15 شارع الأمير سلطان، جدة 23435"}},
		Recipient: []string{"مؤسسة النور للتجارة", "15 شارع الأمير سلطان", "23435 جدة"}, TradingName: "Ufuq Telecom", Registration: "1010123456",
		Contacts: "billing@ufuq.example", IssuedAt: day(1, 31).Add(21*time.Hour + 15*time.Minute),
		Payment: Payment{
			Earlier: 50_00 * cent, Due: 1200_00 * cent, By: day(2, 15), Bank: "مصرف المدينة",
			Account: "SA03 8000 0000 6080 1016 7519", Reference: "INV-2027-000101 / 1000234",
		}},
		lines, Line{
			Sums: Sums{1000_00 * cent, 150_00 * cent}, Kind: "fee", Text: "باقة Fibre 300: اشتراك إنترنت",
			Extent: "2027-01-01 – 2027-01-31", Rate: "15", Discount: 40_00 * cent,
		})
}

// noteFor makes a note that changes the first line by a quarter.
func noteFor(d *Document, sign money.Amount) *Document {
	l := d.Lines[0]
	d.Invoice, d.Note, d.Corrects, d.Credit = Corrected{d.Total, d.Number, d.Date}, true, true, sign < 0
	l.Corrects, l.Before, l.Sums, l.Discount = 1, l.Sums, Sums{l.Net / 4, l.Tax / 4}.times(sign), 0
	d.Number, d.Date, d.Reason, d.Lines, d.Total, d.Taxes = "CN-7", day(2, 9), "Outage", []Line{l}, l.Sums, []Tax{{Sums: l.Sums, Rate: l.Rate}}
	return d
}

func open(t *testing.T, name, form string, d *Document) pdftest.File {
	t.Helper()
	var out bytes.Buffer
	w := pdf.NewWriter(&out, pdf.Info{Title: name, Language: "mul"})
	if err := Draw(w, form, d); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return pdftest.Open(t, name, out.Bytes())
}

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in: %s", part, text)
		}
	}
}

//meridian:deep
func TestForms(t *testing.T) {
	consumer, untaxed := saudi(1), russian(1)
	consumer.Buyer, consumer.Recipient = taxdoc.Party{Name: "Ali Hassan"}, []string{"Ali Hassan"}
	inDebt := saudi(1)
	inDebt.Payment.OwnDate = true
	untaxed.Lines[0].Tax, untaxed.Lines[0].Rate, untaxed.Total.Tax, untaxed.Taxes, untaxed.Taxed = 0, "", 0, nil, false
	const seller, buyer = "7707083893/773601001", "7830002293/783001001"
	for name, c := range map[string]struct {
		form string
		d    *Document
		want []string
	}{
		"act": {taxdoc.Act, russian(3), []string{
			"Акт № INV-2027-000101 от 01.02.2027", seller, buyer, "Итого 3 000,00 660,00 3 660,00",
			"Три тысячи шестьсот шестьдесят рублей",
		}},
		"act-credit": {taxdoc.Act, noteFor(russian(3), -1),
			[]string{"Корректировочный акт № CN-7", "по акту № INV-2027-000101", "уменьшена на 305,00", "НДС 55,00"}},
		"vat": {taxdoc.VATInvoice, russian(3), []string{
			"Счет-фактура № INV-2027-000101 от 01.02.2027", seller, buyer, "(5б)", "643",
			"Всего к оплате (9) 3 000,00 Х 660,00 3 660,00",
		}},
		"vat-credit": {taxdoc.VATInvoice, noteFor(russian(3), -1), []string{"Корректировочный счет-фактура № CN-7",
			"№ INV-2027-000101 от 01.02.2027", "750,00", "165,00", "915,00",
			"(сумма строк В) 0,00 Х 0,00 0,00", "(сумма строк Г) 250,00 Х 55,00 305,00"}},
		"upd": {taxdoc.UPD, russian(3), []string{
			"Универсальный передаточный документ. Статус: 1", "Всего к оплате (9) 3 000,00 Х 660,00 3 660,00", "[19]",
		}},
		"upd-untaxed": {taxdoc.UPD, untaxed, []string{"Статус: 2", "1 000,00 Х без НДС 1 000,00"}},
		"upd-debit": {taxdoc.UPD, noteFor(russian(3), 1), []string{
			"Универсальный корректировочный документ", "1 525,00", "(сумма строк В) 250,00 Х 55,00 305,00", "Outage",
		}},
		"gulf": {taxdoc.TaxInvoice, saudi(1), []string{
			"Tax Invoice", "فاتورة ضريبية", "310987654300003", "2027-02-01 00:15:00", "1,040.00", "150.00 SAR",
			"1,150.00 SAR",
		}},
		"gulf-debt":   {taxdoc.TaxInvoice, inDebt, []string{"This invoice is due on", "2027-02-15"}},
		"gulf-simple": {taxdoc.TaxInvoice, consumer, []string{"Simplified Tax Invoice", "فاتورة ضريبية مبسطة", "310122393500003"}},
		"gulf-credit": {taxdoc.TaxInvoice, noteFor(saudi(1), -1), []string{
			"Tax Credit Note", "INV-2027-000101", "Outage", "1,000.00 SAR", "750.00 SAR", "37.50 SAR", "287.50 SAR",
		}},
		"gulf-debit": {taxdoc.TaxInvoice, noteFor(saudi(1), 1), []string{"Tax Debit Note", "1,250.00 SAR"}},
	} {
		pages := open(t, name, c.form, c.d).Pages()
		if wantAll(t, pages[0], c.want...); len(pages) != 1 {
			t.Errorf("%s has %d pages", name, len(pages))
		}
	}
}

//meridian:deep
func TestLongNamesAndManyLines(t *testing.T) {
	const lines = 70
	for _, form := range []string{taxdoc.Act, taxdoc.VATInvoice, taxdoc.UPD, taxdoc.TaxInvoice} {
		d, long, total := russian(lines), strings.Repeat("Производственное объединение ", 7), "85 400,00"
		if form == taxdoc.TaxInvoice {
			d, long, total = saudi(lines), strings.Repeat("الشركة المتحدة للمقاولات ", 8), "80,500.00"
		}
		d.Seller.Name, d.Buyer.Name, d.Watermark = long, long, "Sample"
		for i := range d.Lines {
			d.Lines[i].Text = fmt.Sprintf("L%dE %s", i, string([]rune(long)[:i%3*60]))
		}
		file := open(t, "long-"+form, form, d)
		pages := file.Pages()
		for i := range lines {
			wantAll(t, strings.Join(pages, " "), fmt.Sprintf("L%dE", i))
		}
		wantAll(t, strings.Join(pages[len(pages)-2:], " "), total)
		if form == taxdoc.TaxInvoice {
			code, _ := base64.StdEncoding.DecodeString(file.QR(1))
			if name := code[2 : 2+int(code[1])]; !utf8.Valid(name) || len(name) < 254 || !bytes.HasSuffix(code, []byte("\x04\x0880500.00\x05\x0810500.00")) {
				t.Errorf("the QR code reads %q", code)
			}
		}
	}
}

// The example is that of ZATCA's guide to the QR code. A credit note states what it credits.
//
//meridian:deep
func TestZATCACode(t *testing.T) {
	const want = "AQxCb2JzIFJlY29yZHMCDzMxMDEyMjM5MzUwMDAwMwMUMjAyMi0wNC0yNVQxNTozMDowMFoEBzEwMDAuMDAFBjE1MC4wMA=="
	d := saudi(1)
	d.Seller.Name, d.IssuedAt, d.Total = "Bobs Records", time.Date(2022, 4, 25, 18, 30, 0, 5, time.FixedZone("", 3*3600)), Sums{850_00 * cent, 150_00 * cent}
	if got := open(t, "zatca", taxdoc.TaxInvoice, d).QR(1); got != want {
		t.Errorf("the QR code reads %q", got)
	}
	if d.Credit, d.Total = true, d.Total.times(-1); zatcaCode(d) != want {
		t.Errorf("a credit note has %q", zatcaCode(d))
	}
}
