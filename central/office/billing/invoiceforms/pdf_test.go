//meridian:norace

package invoiceforms_test

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/pdf"
	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in: %s", part, text)
		}
	}
}

func htmlOf(t *testing.T, d invoiceforms.Document) string {
	t.Helper()
	var out strings.Builder
	if err := renderer.HTML(&out, d); err != nil {
		t.Fatal(err)
	}
	return web.Plain(out.String())
}

//meridian:deep
func TestInvoiceInEachLanguage(t *testing.T) {
	for language, want := range map[string]struct {
		texts []string
		qr    string
	}{
		"en": {[]string{"Invoice", "1–28 Feb 2027", "48.3 GB", "127 min 5 s", "Rounding", "41.20", "−30.00", "38.16", "6.09", "49.36"},
			"BCD\n002\n1\nSCT\nCOBADEFFXXX\nNordlicht Netz GmbH\nDE89370400440532013000\nEUR49.36\n\n\nINV-2027-000101 / 1000234"},
		"ru": {[]string{"Счёт", "Ёлкина Мария Петровна", "Оплатите до 15.02.2027", "1 145,09", "1 481,09"},
			"ST00012|Name=ООО «Северная сеть»|PersonalAcc=40702810900000012345|BankName=ПАО «Городской банк», г. " +
				"Москва|BIC=044525999|CorrespAcc=30101810400000000999" +
				"|Sum=148109|Purpose=Оплата по счёту INV-2027-000101 / 1000234|PayeeINN=7701234567|KPP=770101001|PersAcc=1000234"},
		"ar": {[]string{"فاتورة", "مؤسسة النور للتجارة", "المبلغ المستحق", "381.69", "493.69"},
			"شركة الأفق للاتصالات\nSA0380000000608010167519\n493.69 SAR\nINV-2027-000101 / 1000234"},
	} {
		d := invoiceforms.Document{Invoice: sample(t, language, 0), Logo: logo(t)}
		file := pdfOf(t, "invoice-"+language, d)
		if pages := file.Pages(); len(pages) != 1 {
			t.Errorf("%s: %d pages", language, len(pages))
		} else {
			wantAll(t, pages[0], want.texts...)
		}
		wantAll(t, strings.ReplaceAll(htmlOf(t, d), "\u00a0", " "), want.texts...)
		if got := file.QR(1); got != want.qr {
			t.Errorf("%s: the QR code reads %q, want %q", language, got, want.qr)
		}
	}
}

//meridian:deep
func TestBranchesOverSeveralPages(t *testing.T) {
	for _, language := range []string{"en", "ru", "ar"} {
		d := invoiceforms.Document{Invoice: sample(t, language, 14)}
		pages := pdfOf(t, "branches-"+language, d).Pages()
		if len(pages) < 3 {
			t.Fatalf("%s: %d pages", language, len(pages))
		}
		var first, second bytes.Buffer
		renderer.PDF(&first, d)
		if invoiceforms.NewRenderer().PDF(&second, d); !bytes.Equal(first.Bytes(), second.Bytes()) {
			t.Errorf("%s: the same invoice gave other bytes", language)
		}
		if language != "en" {
			continue
		}
		for i, page := range pages {
			wantAll(t, page, fmt.Sprintf("Invoice INV-2027-000101 Page %d of %d", i+1, len(pages)))
			if strings.Contains(page, "Monthly fee") {
				wantAll(t, page, "Description Period Quantity Price Discount Tax Amount incl. tax")
			}
		}
		wantAll(t, strings.Join(pages, " "), "Branch 14 · account 1000248", "Subtotal for Branch 14 41.17", "Subtotal for Anna Müller 38.16", "614.54 EUR")
	}
}

//meridian:deep
func TestKindsOfDocuments(t *testing.T) {
	line := invoices.Line{Description: "Installation", Amount: 11900 * cent, TaxRate: 19 * percent}
	refund := line
	refund.Amount = -line.Amount
	for name, c := range map[string]struct {
		line   invoices.Line
		change func(v *invoices.Invoice)
		want   []string
		toPay  bool
	}{
		"draft":     {line, func(v *invoices.Invoice) { v.State, v.Number = invoices.Draft, "" }, []string{"Invoice (draft)", "Do not pay it."}, false},
		"pro-forma": {line, func(v *invoices.Invoice) { v.Kind = invoices.KindProForma }, []string{"Pro-forma invoice", "not a tax invoice"}, true},
		"debit-note": {line, func(v *invoices.Invoice) { v.Kind, v.Prepaid = invoices.KindDebitNote, 1900*cent },
			[]string{"Debit note", "Already paid", "100.00 EUR"}, true},
		"credit-note": {refund, func(v *invoices.Invoice) {
			v.Kind, v.Number, v.CorrectsNumber, v.CorrectsDate, v.Reason = invoices.KindCreditNote, "CN-2027-000007",
				"INV-2027-000055", date(1, 1), "Never installed"
		}, []string{"Credit note", "INV-2027-000055", "Reason: Never installed", "−119.00 EUR"}, false},
		"prepaid": {line, func(v *invoices.Invoice) { v.Payments, v.Prepaid = 15000*cent, 11900*cent }, []string{"Nothing to pay", "31.00", "0.00 EUR"}, false},
		"default-entity": {invoices.Line{Description: "Fee", Amount: 1250_500_000}, func(v *invoices.Invoice) {
			v.Currency, v.Seller, v.Buyer = "KWD", entities.Entity{ID: "default", Name: "Service provider"}, invoices.Buyer{Name: "Ali"}
		}, []string{"Service provider", "No tax", "1,250.500 KWD"}, true},
	} {
		d := invoiceforms.Document{Invoice: issued(t, c.change, c.line)}
		wantAll(t, pdfOf(t, name, d).Pages()[0], c.want...)
		if page := htmlOf(t, d); strings.Contains(page, "<svg") != c.toPay || strings.Contains(page, "Please pay") != c.toPay {
			t.Errorf("%s: it should ask for payment: %v", name, c.toPay)
		}
	}
}

//meridian:deep
func TestNationalFormsShowTheInvoicesAmounts(t *testing.T) {
	for language, forms := range map[string][]string{"ru": {"invoice", "act", "vat_invoice", "upd"}, "ar": {"tax_invoice"}} {
		v := sample(t, language, 2)
		v.Edition, v.Buyer.Company = 1, true
		ctx := web.WithLocale(t.Context(), web.Locale{Language: language})
		shown := func(amounts ...money.Amount) (texts []string) {
			for _, a := range amounts {
				texts = append(texts, strings.ReplaceAll(web.Plain(web.Decimal(ctx, v.Currency.Show(max(a, -a)))), "\u00a0", " "))
			}
			return texts
		}
		for _, form := range forms {
			text := strings.Join(pdfOf(t, language+"-"+form, invoiceforms.Document{Invoice: v, Form: form, Logo: logo(t)}).Pages(), " ")
			wantAll(t, text, shown(v.Net, v.Tax, v.Total)...)
			for i := 0; form != "invoice" && i < len(v.Lines); i++ {
				wantAll(t, text, shown(v.Lines[i].Net, v.Lines[i].Tax, v.Lines[i].Amount)...)
			}
		}
	}
}

func wordAt(t *testing.T, words []pdftest.Word, text string) pdftest.Word {
	t.Helper()
	i := slices.IndexFunc(words, func(w pdftest.Word) bool { return w.Text == text })
	if i < 0 {
		t.Fatalf("the page has no word %q: %v", text, words)
	}
	return words[i]
}

func mirrored(text string) string {
	runes := []rune(text)
	slices.Reverse(runes)
	return string(runes)
}

// Other systems printed these words out of order, with a bracket at the wrong end. Package pdf tests the joining.
//
//meridian:deep
func TestArabicLineKeepsItsOrderInBothLayouts(t *testing.T) {
	v := issued(t, nil, invoices.Line{Description: "اشتراك إنترنت 100 ميجا (منزلي)", Amount: 125050 * cent})
	for _, language := range []string{"ar", "en"} {
		file := pdfOf(t, "mixed-"+language, invoiceforms.Document{Invoice: v, Language: language})
		words, previous := file.Words(), pdftest.Word{Left: pdf.Width}
		for i, text := range []string{mirrored("اشتراك"), mirrored("إنترنت"), "100", mirrored("ميجا"), mirrored("(منزلي)")} {
			w := wordAt(t, words, text)
			if w.Right > previous.Left || i > 0 && (w.Top > previous.Bottom || w.Bottom < previous.Top) {
				t.Errorf("%s: %+v is not to the left of %+v", language, w, previous)
			}
			previous = w
		}
		wordAt(t, words, "1,250.50")
		wordAt(t, words, "INV-2027-000101")
	}
}

//meridian:deep
func TestAddressIsInTheWindow(t *testing.T) {
	v := sample(t, "en", 0)
	v.Buyer.Name, v.Buyer.Country = "First "+strings.Repeat("Company Name ", 15), "at"
	for language, left := range map[string]float64{"en": 20 * pdf.MM, "ar": pdf.Width - 105*pdf.MM} {
		words := pdfOf(t, "window-"+language, invoiceforms.Document{Invoice: v, Language: language}).Words()
		for _, text := range []string{"First", "Lindenweg", "23552", map[string]string{"en": "Austria", "ar": mirrored("النمسا")}[language]} {
			if w := wordAt(t, words, text); w.Left < left || w.Right > left+85*pdf.MM || w.Top < 45*pdf.MM || w.Bottom > 90*pdf.MM {
				t.Errorf("%s: %+v is outside the window", language, w)
			}
		}
	}
}

//meridian:deep
func TestOddTextStaysText(t *testing.T) {
	const name = `<script>李明 🦄 ) Tj & ' OR 1=1`
	v := issued(t, func(v *invoices.Invoice) {
		v.Buyer.Name, v.Seller.Name = name+"\x00\u202e", "A|B\nC "+strings.Repeat("Я", 190)
	},
		invoices.Line{Description: name, Amount: cent})
	d := invoiceforms.Document{Invoice: v}
	file := pdfOf(t, "odd", d)
	wantAll(t, file.Pages()[0], name)
	if page := htmlOf(t, d); strings.Contains(page, "<script") || !strings.Contains(page, "&lt;script&gt;李明") {
		t.Error("the name is not text in the HTML")
	}
	if got := ublOf(t, v).text("AccountingCustomerParty/Party/PartyLegalEntity/RegistrationName"); got != name {
		t.Errorf("the buyer in the UBL is %q", got)
	}
	if code := file.QR(1); len(code) > 331 || strings.Count(code, "\n") != 10 || len([]rune(strings.Split(code, "\n")[5])) != 70 {
		t.Errorf("the EPC code breaks its limits: %q", code)
	}

	seller := v.Seller.Name
	russian(v)
	v.Seller.Name = seller
	required, _, _ := strings.Cut(strings.TrimPrefix(pdfOf(t, "odd-ru", d).QR(1), "ST00012"), "|Sum=1|")
	if len(required) > 300 || strings.Count(required, "|") != 5 || !strings.HasPrefix(required, "|Name=A B C Я") {
		t.Errorf("the Russian code breaks its limits: %q", required)
	}
}

// BenchmarkPDF gives each invoice its own number, name and amounts, which a cache of texts cannot know.
func BenchmarkPDF(b *testing.B) {
	for _, language := range []string{"en", "ru", "ar"} {
		b.Run(language, func(b *testing.B) {
			d, pages := invoiceforms.Document{Invoice: sample(b, language, 0), Logo: logo(b)}, 0
			v, name := d.Invoice, d.Invoice.Buyer.Name
			for b.Loop() {
				v.Number, v.Buyer.Name = fmt.Sprint("INV-", pages), fmt.Sprint(name, pages)
				for i := range v.Lines {
					v.Lines[i].Amount += cent
				}
				v.Compute()
				n, _ := renderer.PDF(io.Discard, d)
				pages += n
			}
			b.ReportMetric(float64(pages)/b.Elapsed().Seconds(), "pages/s")
		})
	}
}
