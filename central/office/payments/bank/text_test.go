//meridian:norace

package bank

import (
	"testing"

	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records/payref"
	"meridian/internal/pure/money"
)

var testPatterns = patternsOf([]entities.NumberSeries{{Prefix: "INV-{year}-", Digits: 6}, {Prefix: "ACME-INV-{year}-", Digits: 6}, {Prefix: "", Digits: 4}})

func TestMatching(t *testing.T) {
	const amount = 30 * money.Micro
	d := &directory{invoices: map[string][]*invoices.Invoice{},
		accounts: map[string][]string{"100230": {"ann"}, "100248": {"bob"}, "acc000003": {"cy"}, "700011": {"usd"}},
		currency: map[string]money.Currency{"ann": "EUR", "bob": "EUR", "cy": "EUR", "usd": "USD"}}
	old := payref.Index{"880001": {{Number: "880001", Digits: "880001", Kind: payref.Contract, Account: "cy"}}}
	for _, v := range []*invoices.Invoice{
		{Number: "INV-2027-000101", Account: "ann", Open: 20 * money.Micro}, {Number: "INV-2027-000102", Account: "bob", Open: 10 * money.Micro},
		{Number: "ACME-INV-2027-000101", Account: "cy", Open: amount}, {Number: "4711", Account: "bob", Open: amount},
		{Number: "4712", Account: "bob", Open: 1},
	} {
		d.invoices[v.Number] = []*invoices.Invoice{v}
	}
	for _, c := range []struct{ text, payer, want string }{
		{"Invoice INV-2027-000101", "", "invoice ann"},
		{"inv 2027 000101, thanks", "bob", "invoice ann"},
		{"INV2027000101", "", "invoice ann"},
		{"INV-2027-00 0101", "", "invoice ann"},
		{"ACME-INV-2027-000101", "", "invoice cy"},
		{"Оплата по счёту № INV-2027-000101 от 25.01.2027, л/с 100230. НДС 22% = 1100-00", "", "invoice ann"},
		{"INV-2027-000101 INV-2027-000102", "", "invoice ann bob"},
		{"INV-2027-000101 ACME-INV-2027-000101", "", "ambiguous"},
		{"INV-2027-000101 account 100248", "", "ambiguous"},
		{"INV-2027-100230", "", "no_match"},
		{"Rechnung Nr. 4711", "", "invoice bob"},
		{"Rechnung Nr. 4712", "", "no_match"},
		{"حساب ١٠٠٢٣٠", "bob", "account ann"},
		{"по договору 77/2026, лицевой счет 100230. В т.ч. НДС 220,00", "", "account ann"},
		{"л/с100230,за январь", "", "account ann"},
		{"Customer no: 100230 order 100248", "", "account ann"},
		{"ACC000003", "", "account cy"},
		{"Internet 100230 01.02.2027", "", "account ann"},
		{"Internet 100230", "bob", "ambiguous"},
		{"100230 554433", "", "ambiguous"},
		{"account 100230 account 100248", "", "ambiguous"},
		{"order 100230", "", "no_match"},
		{"100230,00 EUR", "", "no_match"},
		{"account 100231", "bob", "no_match"},
		{"За интернет", "bob", "payer bob"},
		{"account 880001", "cy", "payer cy"},
		{"account 880001", "bob", "no_match"},
		{"contract 880001 account 100230", "", "account ann"},
		{"account 700011", "", "currency"},
	} {
		l := &line{Amount: amount, Currency: "EUR", Details: details{Text: c.text, Reference: "100248"}}
		var payers []string
		if c.payer != "" {
			payers = []string{c.payer}
		}
		m := mentionsIn(&l.Details, testPatterns)
		m.quotes = quotesIn(m.text, "", old)
		d.match(l, &m, &payer{known: payers})
		got := string(l.Reason)
		for _, b := range l.Bookings {
			got += " " + b.Account
		}
		if got != c.want {
			t.Errorf("%q: %s, want %s", c.text, got, c.want)
		}
	}
}

func FuzzMentions(f *testing.F) {
	f.Add("Оплата по счёту № INV-2027-000101, л/с100230 RF18 100248 حساب ١٠٠٢٣٠")
	f.Fuzz(func(t *testing.T, text string) {
		for _, g := range guessInvoices(text, []entities.NumberSeries{{Prefix: "INV-{year}-", Digits: 6, Last: 500}}, []string{"2027"}) {
			if len(g.number) != len("INV-2027-000101") {
				t.Errorf("%q is no invoice number", g.number)
			}
		}
		for _, w := range mentionsIn(&details{Text: text}, testPatterns).accounts {
			if !hasDigit(w) || word.FindString(w) != w {
				t.Errorf("%q is no account", w)
			}
		}
	})
}
