package suite_test

import (
	"archive/zip"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/database/cockroach"
	"meridian/central/office/payments/bank"
	"meridian/central/office/testkit"
)

// bankEntry is a transfer in whole euros. A negative one is a reversal.
type bankEntry struct {
	euros           int
	reference, text string
	pending         bool
	parts           []bankEntry
}

// bankFile writes the entries of a day in a format. Each format names the bank account and the payer in its own way.
func bankFile(format string, day int, entries ...bankEntry) string {
	date := time.Date(2027, time.January, day, 0, 0, 0, 0, time.UTC)
	var b strings.Builder
	if short := date.Format("060102"); strings.HasPrefix(format, "MT") {
		b.WriteString(":20:1\n:25:10020030/5550099\n" + map[string]string{"MT940": ":60F:C" + short + "EUR0,\n", "MT942": ":34F:EUR0,\n"}[format])
		for _, e := range entries {
			mark := map[bool]string{true: "E"}[e.pending] + map[bool]string{true: "R"}[e.euros < 0]
			fmt.Fprintf(&b, ":61:%s%sC%d,NTRFNONREF//%s\n:86:/NAME/ANNA %s/REMI/%s\n", short, mark, max(e.euros, -e.euros), e.reference,
				map[string]string{"MT940": "QUILL"}[format], strings.ToUpper(e.text))
		}
		return b.String()
	}
	element := map[string]string{"camt.052": "Rpt", "camt.053": "Stmt", "camt.054": "Ntfctn"}[format]
	fmt.Fprintf(&b, "<Document><BkToCstmr><%s><Acct><Id><IBAN>DE00100200300005550099</IBAN></Id></Acct>", element)
	for _, e := range entries {
		fmt.Fprintf(&b, `<Ntry><Amt Ccy="EUR">%d</Amt><CdtDbtInd>%s</CdtDbtInd><RvslInd>%t</RvslInd><Sts>%s</Sts>`+
			`<BookgDt><Dt>%s</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef><NtryDtls>`,
			max(e.euros, -e.euros), map[bool]string{false: "CRDT", true: "DBIT"}[e.euros < 0], e.euros < 0,
			map[bool]string{false: "BOOK", true: "PDNG"}[e.pending], date.Format(time.DateOnly), e.reference)
		if e.parts == nil {
			e.parts = []bankEntry{e}
		}
		for _, part := range e.parts {
			fmt.Fprintf(&b, "<TxDtls><Amt>%d</Amt><RltdPties><Dbtr><Nm>Anna Quill%s</Nm></Dbtr></RltdPties><RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls>",
				part.euros, map[string]string{"camt.053": " Ltd"}[format], part.text)
		}
		b.WriteString("</NtryDtls></Ntry>")
	}
	return b.String() + "</" + element + "></BkToCstmr></Document>"
}

func zipOf(t *testing.T, files ...string) string {
	var b strings.Builder
	archive := zip.NewWriter(&b)
	for i, content := range files {
		w, err := archive.Create(fmt.Sprint(i))
		testkit.Must(t, err)
		_, err = w.Write([]byte(content))
		testkit.Must(t, err)
	}
	testkit.Must(t, archive.Close())
	return b.String()
}

//meridian:deep
func TestIntradayReportAndStatementBookOnce(t *testing.T) {
	t.Parallel()
	f := startBankForSamples(t, func(c *central.Config) { c.Database.BeforeCommit = cockroach.FailFirstCommit })
	f.account("100231", "Anna Quill", "EUR")
	const credited = "20.00 credited/account"
	day := 0
	for i, formats := range [][2]string{{"MT942", "MT940"}, {"camt.052", "camt.053"}, {"camt.054", "MT940"}, {"MT942", "camt.053"}} {
		// Half of the banks give no references. The statement has an equal second payment, and the pending one.
		first, second := bankEntry{euros: 20, text: "account 100231"}, bankEntry{euros: 20, text: "account 100231"}
		if i%2 == 1 {
			first.reference, second.reference = fmt.Sprint("A", i), fmt.Sprint("B", i)
		}
		for _, reportFirst := range []bool{true, false} {
			day += 7
			report := bankFile(formats[0], day, first, bankEntry{euros: 7, text: first.text, pending: true})
			statement := bankFile(formats[1], day, second, first, bankEntry{euros: 7, text: first.text})
			if reportFirst {
				f.run(report, credited)
				f.run(statement, credited+", 7.00 credited/account")
			} else {
				f.run(statement, credited+", "+credited+", 7.00 credited/account")
				f.run(report, "")
			}
			f.run(zipOf(t, report, statement, bankFile(formats[0], day, first, second)), "")
		}
	}
	f.wantBalance("100231", "376.00")
}

//meridian:deep
func TestIntradayCases(t *testing.T) {
	t.Parallel()
	f := startBankForSamples(t)
	f.account("100231", "Anna Quill", "EUR")
	f.account("100249", "Bob Stone", "EUR")
	const credited = "20.00 credited/account"
	paid := func(reference string) bankEntry {
		return bankEntry{euros: 20, reference: reference, text: "account 100231"}
	}

	// Successive reports have equal payments, and the statement moves them to the next day. That day has a third.
	f.run(bankFile("MT942", 1, paid("A1")), credited)
	f.run(bankFile("MT942", 1, paid("A2")), credited)
	f.run(bankFile("MT940", 2, paid("A3"), paid("A2"), paid("A1")), credited)
	f.run(bankFile("MT942", 2, paid("A4")), "20.00 unidentified/duplicate")

	// One archive has both, and a reversal in each.
	back := bankEntry{euros: -20, reference: "B3", text: "back"}
	f.run(zipOf(t, bankFile("camt.052", 10, paid("B1"), back), bankFile("camt.053", 10, paid("B1"), paid("B2"), back)),
		"20.00 returned/account, "+credited+", -20.00 reversal/original")
	f.wantBalance("100231", "80.00")

	// The statement's fuller text takes a payment out of the queue. A person's decision stands.
	waiting := f.run(bankFile("MT942", 20, bankEntry{euros: 20, reference: "C1", text: "transfer"}, bankEntry{euros: 20, reference: "C2", text: "transfer"}),
		"20.00 unidentified/no_match, 20.00 unidentified/no_match")
	f.Post("/v1/bank/transactions/"+waiting[1].ID+"/assign", body{"parts": []body{{"account": "100249"}}}, nil)
	f.run(bankFile("camt.053", 20, paid("C1"), paid("C2")), credited)
	f.wantBalance("100231", "100.00", "100249", "20.00")

	// The statement has only the sum of a batch, and the notification has its parts.
	parts := []bankEntry{{euros: 5, text: "account 100231"}, {euros: 5, text: "account 100249"}}
	const split = "5.00 credited/account, 5.00 credited/account"
	f.run(bankFile("camt.054", 30, bankEntry{euros: 10, reference: "D1", parts: parts}), split)
	f.run(bankFile("camt.053", 30, bankEntry{euros: 10, reference: "D1"}), "")
	f.run(bankFile("MT940", 40, bankEntry{euros: 10, reference: "D2"}), "10.00 unidentified/no_match")
	f.run(bankFile("camt.054", 40, bankEntry{euros: 10, reference: "D2", parts: parts}), split)
	f.wantBalance("100231", "110.00", "100249", "30.00")
	if n := f.Number(`SELECT count(*) FROM bank_lines WHERE state = 'unidentified'`); n != 1 {
		t.Errorf("%d transactions wait, want only A4", n)
	}

	// Pairs are counted across the steps of an import.
	for _, file := range []string{
		bankFile("MT942", 50, slices.Repeat([]bankEntry{paid("")}, 110)...),
		bankFile("camt.053", 50, slices.Repeat([]bankEntry{paid("")}, 115)...),
	} {
		var i bank.Import
		in := upload(file)
		in.Start = true
		f.Post("/v1/bank/imports", in, &i)
		f.await(i.ID)
	}
	f.wantBalance("100231", "2410.00")

	// The last release did not read a column IBAN, and gave the line this id.
	const table = "Date,Amount,Currency,Payer,Purpose,%s\n2027-03-20,9.00,EUR,Anna,account 100231,XX00TEST0000000001\n"
	if id := f.run(fmt.Sprintf(table, "Unread"), "9.00 credited/account")[0].ID; id != "3270d3363a159279285f5c26f7c69d4c" {
		t.Errorf("the id is %s", id)
	}
	f.run(fmt.Sprintf(table, "IBAN"), "")
	f.run(zipOf(t, fmt.Sprintf(table, "IBAN")), "")
}

func TestMistypedInvoiceNumberIsSuggested(t *testing.T) {
	t.Parallel()
	f := startBankForSamples(t)
	f.account("a", "Company A", "EUR")
	f.account("b", "Company B", "EUR")
	f.invoice("a", "EUR", "10.00")
	number := f.invoice("b", "EUR", "20.00")
	prefix, counter := number[:len("INV-2027-")], number[len("INV-2027-"):]
	year, short := prefix[len("INV-"):], strings.TrimLeft(counter, "0")
	for text, want := range map[string]string{
		prefix + counter[1:]: number, "inv " + year + short: number, year + counter: number, counter: number, "Rechnung " + short: number,
		"flat " + short: "", "paid on 0" + short + ".03.2027": "",
	} {
		l := f.run(csv(year[:4]+"-01-01,15.00,,,"+text), "15.00 unidentified/no_match")[0]
		f.Get("/v1/bank/transactions/"+l.ID, &l)
		if got := append(l.Suggestions, bank.Suggestion{})[0].Invoice; got != want {
			t.Errorf("%q: %+v, want %q", text, l.Suggestions, want)
		}
	}
}
