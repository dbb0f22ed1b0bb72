package suite_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/database/cockroach"
	"meridian/central/office/payments/bank"
)

func TestBatchGivesEachPartItsOwnAmountOnce(t *testing.T) {
	t.Parallel()
	f := startBankForSamples(t, func(c *central.Config) { c.Database.BeforeCommit = cockroach.FailFirstCommit })
	f.account("a", "Company A", "EUR")
	f.account("b", "Company B", "EUR")
	first, second := f.invoice("a", "EUR", "329.56"), f.invoice("b", "EUR", "100.00")
	file := strings.NewReplacer("INV-2027-000101", first, "INV-2027-000102", second).Replace(sample(t, "made-v04-batch-reversal.xml"))
	batchOnly := file[:strings.Index(file, "</Ntry>")] + "</Ntry></Stmt></BkToCstmrStmt></Document>"

	lines := f.run(batchOnly, "329.56 credited/invoice, 100.00 credited/invoice")
	if lines[0].Bookings[0].Payment == lines[1].Bookings[0].Payment {
		t.Errorf("the parts share a payment: %+v", lines)
	}
	f.run(batchOnly, "")
	f.wantBalance("a", "0.00", "b", "0.00")
	f.wantUnpaid(second, "0.00")

	// The whole statement overlaps it, and reverses the second part.
	f.run(file, "250.00 ignored/came_back, -100.00 reversal/original, -250.00 ignored/outgoing")
	f.run(file, "")
	f.wantBalance("a", "0.00", "b", "-100.00")
	f.wantUnpaid(second, "100.00")

	// Parts that do not add up wait for a person.
	held := f.run(strings.NewReplacer(">429.56<", ">429.00<", ">B1<", ">B9<", "2027-02-10", "2027-02-12").Replace(batchOnly), "429.00 unidentified/batch")
	path := "/v1/bank/transactions/" + held[0].ID + "/assign"
	f.Refused(http.StatusBadRequest, http.MethodPost, path, body{"parts": []body{{"account": "a", "amount": "329.56"}, {"account": "b", "amount": "100.00"}}})
	f.Post(path, body{"parts": []body{{"account": "a"}, {"account": "b", "amount": "100.00", "invoice": second}}}, nil)
	f.Refused(http.StatusConflict, http.MethodPost, path, body{"parts": []body{{"account": "a"}}})
	f.wantBalance("a", "329.00", "b", "0.00")
}

func TestSamplesLeaveTheCustomersMoney(t *testing.T) {
	t.Parallel()
	f := startBankForSamples(t)
	f.account("a", "Company A", "SAR")
	f.account("100234", "Company B", "SAR")
	f.account("c", "Company C", "SAR")
	f.account("100777", "Company D", "SAR")
	oldest := f.invoice("c", "SAR", "5.00")
	numbers := strings.NewReplacer("INV-2027-000201", f.invoice("a", "SAR", "230.00"), "INV-2027-000203",
		f.invoice("c", "SAR", "575.00"), "INV-2027-000204", f.invoice("c", "SAR", "575.00"))
	lines := f.run(numbers.Replace(sample(t, "made-v08-batch-reversal.xml")),
		"230.00 credited/invoice, 230.00 credited/account, 1150.00 returned/invoice, 115.00 credited/account, "+
			"115.00 credited/account, -1150.00 reversal/original")
	if len(lines[2].Bookings) != 2 {
		t.Errorf("two invoices were named: %+v", lines[2])
	}
	f.wantBalance("a", "0.00", "100234", "230.00", "c", "-1155.00", "100777", "230.00")
	f.wantUnpaid(oldest, "5.00")

	f.account("200234", "Company B", "KWD")
	f.run(strings.ReplaceAll(sample(t, "made-reversals-year-end.sta"), "100234", "200234"),
		"18.605 unidentified/no_match, 7.50 returned/account, 2.00 ignored/came_back, -7.50 reversal/original, -2.00 ignored/outgoing")

	f.account("300234", "ООО «Тест Альфа»", "RUB")
	f.account("300235", "ООО «Тест Бета»", "RUB")
	f.Post("/v1/bank/agents", body{"name": "Agent", "bank_account": "40702 810 0 0000 0000104"}, nil)
	f.run(strings.ReplaceAll(sample(t, "made-two-days.txt"), " 10023", " 30023"),
		"6100.00 credited/account, 1220.00 returned/account, 610.00 unidentified/no_match, 49250.00 ignored/agent, "+
			"-1220.00 reversal/original, -35.00 ignored/outgoing")
	f.wantBalance("200234", "0.00", "300234", "6100.00", "300235", "0.00")
}

func TestQueueAndKnownPayers(t *testing.T) {
	t.Parallel()
	f := startBankForSamples(t)
	f.account("100231", "Anna Quill", "EUR")
	f.account("100249", "Bob Stone", "EUR")
	row := func(day, rest string) string { return csv("2027-02-" + day + "," + rest) }
	l := f.run(row("01", "20.00,QUILL ANNA,XX00TEST0000000001,internet"), "20.00 unidentified/no_match")[0]
	path := "/v1/bank/transactions/" + l.ID
	if f.Get(path, &l); len(l.Suggestions) != 1 || l.Suggestions[0].Account != "100231" || l.PartyAccount != "XX•••0001" {
		t.Errorf("%+v", l)
	}

	// A wrong choice is undone with its payer.
	f.Post(path+"/assign", body{"parts": []body{{"account": "100249"}}, "remember": true}, nil)
	f.Post(path+"/undo", nil, nil)
	f.Post(path+"/assign", body{"parts": []body{{"account": "100231"}}, "remember": true}, nil)
	f.run(row("02", "21.00,Quill Anna,XX00 TEST 0000 0000 01,internet"), "21.00 credited/payer")
	f.run(row("03", "22.00,Somebody Else,XX00TEST0000000001,internet"), "22.00 unidentified/no_match")
	f.wantBalance("100231", "41.00", "100249", "0.00")

	settlement := f.run(row("04", "900.00,Kiosk Pay,XX00TEST0000000009,register"), "900.00 unidentified/no_match")[0]
	f.Post("/v1/bank/transactions/"+settlement.ID+"/ignore", body{"agent": true}, nil)
	f.run(row("05", "800.00,Kiosk Pay,XX00TEST0000000009,account 100249"), "800.00 ignored/agent")

	// A payout's transfer takes nothing more. Another transfer to the customer waits.
	f.Post("/v1/payouts", body{"account": "100231", "amount": "21.00", "reason": "overpaid"}, nil)
	today := time.Now().UTC().Format(time.DateOnly)
	debit := f.run(csv(today+",-21.00,QUILL ANNA,XX00TEST0000000001,refund", today+",-5.00,QUILL ANNA,XX00TEST0000000001,refund"),
		"-21.00 ignored/payout, -5.00 unidentified/possible_return")[1]
	f.Get("/v1/bank/transactions/"+debit.ID, &debit)
	f.Post("/v1/bank/transactions/"+debit.ID+"/reverse", body{"payment": debit.Suggestions[0].Payment}, nil)
	f.wantBalance("100231", "15.00")

	// The payer's name and account are nowhere in clear text, and erasure removes them.
	stored := f.Texts(`SELECT after FROM audit_log UNION ALL SELECT convert_from(body, 'UTF8') FROM idempotency
			UNION ALL SELECT reference FROM payments UNION ALL SELECT bookings FROM bank_lines UNION ALL SELECT summary
			FROM bank_imports UNION ALL SELECT term FROM bank_terms`)
	if strings.Contains(strings.Join(stored, " "), "QUILL") || strings.Contains(strings.Join(stored, " "), "XX00TEST") {
		t.Errorf("personal data in clear text: %q", stored)
	}
	if export := f.Do(http.MethodGet, "/v1/customers/c-100231/export", "", nil).Body; strings.Count(export, "XX00TEST0000000001") != 4 {
		t.Errorf("the export: %s", export)
	}
	f.Post("/v1/customers/c-100231/erase", nil, nil)
	if after := f.Do(http.MethodGet, path, "", nil).Body + f.Do(http.MethodGet, "/v1/bank/payers?account=100231", "",
		nil).Body; strings.Contains(strings.ToUpper(after), "QUILL") {
		t.Errorf("after the erasure: %s", after)
	}
	f.run(row("01", "20.00,QUILL ANNA,XX00TEST0000000001,internet"), "")
}

func TestSamePaymentInAnotherFormWaits(t *testing.T) {
	t.Parallel()
	f := startBank(t, func(c *central.Config) { c.Installation.Currency = "" })
	f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/bank/imports", upload(csv("2026-02-01,1.00,,,in no currency")))
	f.account("100231", "Anna Quill", "EUR")
	const paid, returned = "2026-02-01,20.00,Anna,XX00TEST0000000001,account 100231", "2026-02-02,-20.00,Anna,XX00TEST0000000001,Return of payment"
	f.run(csv(paid, paid), "20.00 credited/account, 20.00 credited/account")
	f.run(csv(paid, paid, paid), "20.00 credited/account")
	f.run(csv(paid, returned), "-20.00 reversal/original")
	mt940 := ":25:1\n:60F:C260201EUR0,\n:61:260201C20,NTRF\n:86:ACCOUNT 100231\n:61:260202RC20,NTRF\n" +
		":86:/IBAN/XX00TEST0000000001/NAME/Anna/REMI/back\n:62F:C260202EUR0,\n"
	again := f.run(mt940+mt940, "20.00 unidentified/duplicate, -20.00 unidentified/duplicate")[0]
	assign := body{"parts": []body{{"account": "100231"}}}
	if r := f.Refused(http.StatusConflict, http.MethodPost, "/v1/bank/transactions/"+again.ID+"/assign", assign); r.Field != "not_duplicate" {
		t.Errorf("%+v", r)
	}
	f.wantBalance("100231", "40.00")

	f.Post("/v1/deposits", body{"account": "100231", "amount": "7.00", "currency": "EUR", "method": "bank"}, nil)
	typed := f.run(csv(time.Now().UTC().Format(time.DateOnly)+",7.00,Anna,,account 100231"), "7.00 tied/account")[0]
	f.wantBalance("100231", "47.00")
	f.Post("/v1/bank/transactions/"+typed.ID+"/undo", body{}, nil)
	f.wantBalance("100231", "47.00")
	assign["not_duplicate"] = true
	f.Post("/v1/bank/transactions/"+typed.ID+"/assign", assign, nil)
	f.wantBalance("100231", "54.00")

	// A saved mapping reads a table that is refused without it.
	in := upload("Tag;Wert;Zweck\n21.02.2026;1.000,50;Konto 100231\n")
	if r := f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/bank/imports", in); !strings.Contains(r.Remedy, "column mapping") {
		t.Errorf("%+v", r)
	}
	f.Post("/v1/bank/mappings", body{
		"name": "City Bank", "table": body{"columns": body{"date": "Tag", "amount": "Wert", "text": "Zweck"},
			"decimal": "comma"},
	}, nil)
	var i bank.Import
	in.Mapping, in.Start = "City Bank", true
	f.Post("/v1/bank/imports", in, &i)
	f.await(i.ID)
	f.wantBalance("100231", "1054.50")
	f.Refused(http.StatusConflict, http.MethodPost, "/v1/bank/imports/"+i.ID+"/discard", nil)
}
