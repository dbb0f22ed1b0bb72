package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestPagesSplitIgnoreAndSettings(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.account("100231", "Anna Quill", "EUR")
	f.account("100249", "Bob Stone", "EUR")
	user := f.User("fay", access.Finance)
	see := func(p testkit.Page, want string) {
		t.Helper()
		if !strings.Contains(p.Text(), want) || strings.Contains(p.Body, "<script>x") {
			t.Errorf("status %d, want %q in: %s", p.Status, want, p.Text())
		}
	}
	done := func(p testkit.Page) {
		t.Helper()
		if p.Status != http.StatusSeeOther {
			t.Errorf("status %d: %s", p.Status, p.Text())
		}
	}
	lines := f.run(csv("2026-02-01,50.00,<script>x,XX00TEST0000000001,=1+1", "2026-02-01,3.00,' OR 1=1,,interest"),
		"50.00 unidentified/no_match, 3.00 unidentified/no_match")
	see(f.Page(user, "/console/bank/unidentified?amount=50"), "<script>x")
	page := "/console/bank/transactions/" + lines[0].ID
	see(f.Page(user, page+"?q=stone+bob"), "Bob Stone")
	see(f.SubmitPage(user, page+"/assign", "parts[0].account", "100231", "parts[0].amount", "20"), "must add up to 50.00")
	see(f.SubmitPage(user, page+"/assign", "parts[0].account", "Anna Quill"), "Enter the number")
	split := []string{"parts[0].account", "100231", "parts[0].amount", "20,50", "parts[2].account", "100249"}
	see(f.SubmitPage(user, page+"/assign", split...), "29.50")
	done(f.SubmitPage(user, page+"/assign", append(split, "_step", "confirm", "remember", "true")...))
	f.wantBalance("100231", "20.50", "100249", "29.50")
	see(f.Page(user, "/console/bank/agents?account=100249"), "XX•••0001")
	done(f.SubmitPage(user, page+"/undo"))
	f.wantBalance("100231", "0.00", "100249", "0.00")

	done(f.SubmitPage(user, "/console/bank/transactions/"+lines[1].ID+"/ignore", "note", "paid by the bank"))
	see(f.Page(user, "/console/bank/transactions/"+lines[1].ID), "paid by the bank")
	done(f.SubmitPage(user, "/console/bank/agents", "name", "Kiosk Pay", "bank_account", "XX00 KIOSK 1"))
	see(f.Page(user, "/console/bank/agents"), "XX00KIOSK1")
	see(f.SubmitPage(user, "/console/bank/mapping", "name", "City", "encoding", "klingon"), "klingon")
	done(f.SubmitPage(user, "/console/bank/mapping", "name", "City", "table.columns.date", "Booked on"))
	see(f.Page(user, "/console/bank/mappings"), "Booked on")
	done(f.SubmitPage(user, "/console/bank/mapping/delete?name=City"))
}

//meridian:deep
func TestBrowserImportsAStatement(t *testing.T) {
	f := startBank(t)
	f.account("100231", "Anna Quill", "EUR")
	f.account("100249", "Northwind Trading GmbH", "EUR")
	f.invoice("100231", "EUR", "29.90")
	file := "Date,Amount,Payer,Payer account,Purpose,Balance\n" +
		"2026-02-01,329.56,Northwind Trading GmbH,XX00TEST0000000002,Invoice " + f.invoice("100249", "EUR", "329.56") + ",1329.56\n" +
		"2026-02-01,29.90,QUILL ANNA,XX00TEST0000000001,Internet February,1359.46\n2026-02-02,-4.50,City Bank,,Account fee,1344.96\n"
	b := f.Browser(access.Finance)
	b.Open("/console/bank/upload")
	b.Eval(fmt.Sprintf(`(() => { const files = new DataTransfer(); files.items.add(new File([%q], "february.csv"));
		document.querySelector("input[type=file]").files = files.files; return "" })()`, file))
	b.Click("Show preview")
	b.See("This is a preview.", "Gap of", "By invoice number")
	b.Check("bank-preview")
	b.Click("Import now")
	b.See("Transactions that wait for you")
	b.Open("/console/bank/unidentified")
	b.Check("bank-queue")
	b.Click("Identify")
	b.See("Similar name")
	b.Check("bank-transaction")
	b.Click("Credit this account")
	b.Check("bank-assign")
	b.Click("Credit 29.90 EUR")
	b.See("was credited", "Every imported transaction has been dealt with.")
	f.wantBalance("100231", "0.00", "100249", "0.00")
	b.Open("/console/customers/c-100231/payout")
	b.Check("payout")
}
