package suite_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/books"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

//meridian:deep
func TestReportsOfTheBooks(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	w.trade()
	// The partner's 12.5 % of 30.00 is 3.75, and of 10.10 it is 1.2625.
	expect[books.TrialBalanceRow](w, "trial-balance"+february+asPosted, `
		EUR asset/region-cash Cash held by regions           20.00  0.00   0.00    0.00   20.00  0.00
		EUR liability/prepaid Customer balances              22.245 0.00   15.105  0.00   37.35  0.00
		EUR liability/partner Payable to partners            0.00   3.75   0.00    1.2625 0.00   5.0125
		EUR income/recurring  Subscription revenue           0.00   26.25  1.2625  10.10  0.00   35.0875
		EUR income/usage      Usage revenue                  0.00   13.745 0.00    5.005  0.00   18.75
		EUR expense/overrun   Usage not charged to customers 1.50   0.00   0.00    0.00   1.50   0.00
		EUR                                                  43.745 43.745 16.3675 16.3675 58.85 58.85`)
	expect[books.JournalLine](w, "journal"+january+"&account=income/usage&region=south", `
		2025-01-12 2025-01-12 summary/south/2025-01-12/charge  charge  south income/usage Usage revenue EUR 0.00 7.25
		2025-01-12 2025-01-12 summary/south/2025-01-12/overrun overrun south income/usage Usage revenue EUR 0.00 1.50`)

	// Currencies stay apart, and a chargeback lowers the cash. The 1.50 of usage that south bears is not charged.
	w.Post("/v1/accounts", `{"id":"a-dinar","customer":"c-north","currency":"KWD"}`, nil)
	w.Post("/v1/deposits", `{"account":"a-dinar","amount":"12.340","currency":"KWD","method":"cash"}`, nil)
	w.Post("/v1/chargebacks", map[string]string{"payment": w.deposit("a-north", "40"), "reason": "returned"}, nil)
	expect[books.BranchRow](w, "branches"+always, `
		EUR default Service provider north 40.00 0.00 3.75   36.25   0.00 1000.00 0.00 0.00
		EUR west    West Telecom LLC south 17.35 0.00 1.2625 17.5875 0.00 520.00  0.00 1.50
		KWD default Service provider       0.000 0.000 0.000 0.000   0.000 12.340 0.000 0.000
		EUR                                57.35 0.00 5.0125 53.8375 0.00 1520.00 0.00 1.50
		KWD                                0.000 0.000 0.000 0.000   0.000 12.340 0.000 0.000`)
	w.tiesToLedger()

	whole := report[books.JournalLine](w, "journal"+always).Items
	var paged []books.JournalLine
	for after := ""; len(paged) == 0 || after != ""; {
		page := report[books.JournalLine](w, "journal"+always+"&limit=5&after="+after)
		paged, after = append(paged, page.Items...), page.Next
	}
	if len(whole) < 20 || !slices.Equal(paged, whole) {
		t.Errorf("the pages have %d lines, and the journal %d", len(paged), len(whole))
	}
	if lines := report[books.JournalLine](w, "journal"+always+"&owner=a-south").Items; len(lines) != 1 || lines[0].Credit != "500.00" {
		t.Errorf("the lines of a-south: %v", lines)
	}

	// West's February: 8.8375 and 1.2625 are rounded, and still make 10.10.
	w.Post("/v1/books/accounts",
		`{"accounts":[{"account":"income/recurring","code":"90.01","export_name":"=1+1"},{"account":"income/usage","code":"90.01"}]}`, nil)
	expect[books.SummaryLine](w, "summary"+february+"&entity=west", `
		EUR 2025-02-28 west_EUR_2025-02-01_2025-02-28 west West Telecom LLC 2100  Customer balances   10.10 0.00 false
		EUR 2025-02-28 west_EUR_2025-02-01_2025-02-28 west West Telecom LLC 2200  Payable to partners 0.00  1.26 false
		EUR 2025-02-28 west_EUR_2025-02-01_2025-02-28 west West Telecom LLC 90.01 =1+1                0.00  8.84 false
		EUR 10.10 10.10 false`)
	clerk := w.User("farid", access.Finance)
	if file := w.Page(clerk, "/console/books/summary"+february+"&entity=west&export=csv").
		Body; strings.Count(file, "\n") != 4 || !strings.Contains(file, "90.01,'=1+1,EUR,0.00,8.84") {
		t.Errorf("the summary journal's file: %s", file)
	}
	for _, name := range []string{"", "/trial-balance", "/journal", "/receivables", "/tax", "/partners", "/summary", "/periods"} {
		for _, export := range []string{"", "csv", "xlsx"} {
			if page := w.Page(clerk, "/console/books"+name+february+"&export="+export); page.Status != http.StatusOK ||
				strings.Contains(page.Body, "<b>Co") && export == "" {
				t.Errorf("%s as %q: %d %.300s", name, export, page.Status, page.Text())
			}
		}
	}
	for query, field := range map[string]string{"from=2025-02-30": "from", "from=2025-02-02&through=2025-02-01": "through", "through=x": "through"} {
		if got := w.Refused(http.StatusBadRequest, http.MethodGet, "/v1/books/trial-balance?"+query, nil); got.Field != field {
			t.Errorf("%s: %+v", query, got)
		}
	}
	w.Refused(http.StatusNotFound, http.MethodGet, "/v1/books/branches?entity=east", nil)
	w.Refused(http.StatusBadRequest, post, "/v1/books/accounts", `{"accounts":[{"account":"income/none","code":"1"}]}`)
}

//meridian:deep
func TestTwoServersBookEachJournalOnce(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	other := testkit.Serve(t, w.Config)
	w.deposit("a-north", "1000")
	var wg sync.WaitGroup
	for range 11 { // more entries than one batch takes
		w.ingest("north", "2025-01-10 09:00", slices.Repeat([]journal.Entry{charge("north", "0.000007")}, 500)...)
	}
	for range 3 {
		w.deposit("a-south", "1")
		for _, c := range []*testkit.Centre{w.Centre, other} {
			wg.Go(func() { c.Do(http.MethodGet, "/v1/books/trial-balance", "", nil) })
		}
	}
	wg.Wait()
	expect[books.JournalLine](w, "journal"+january+"&account=income/usage", `
		2025-01-10 2025-01-10 summary/north/2025-01-10/charge charge north income/usage Usage revenue EUR 0.00 0.0385`)
	w.tiesToLedger()

	err := w.Env.Reports.Do(t.Context(), "write", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "write", `DELETE FROM book_totals`)
		return err
	})
	if err == nil {
		t.Error("the reporting pool takes writes")
	}
}

// propose sends a request that must wait for approval, and returns the proposal's id.
func propose(t *testing.T, u testkit.User, path string, body any) string {
	t.Helper()
	var out struct{ Proposal struct{ ID string } }
	if got := u.Do(post, path, "", body); got.Status != http.StatusAccepted || json.Unmarshal([]byte(got.Body), &out) != nil {
		t.Fatalf("%s was not held: %+v", path, got)
	}
	return out.Proposal.ID
}

func approval(id string) map[string]string { return map[string]string{"id": id, "outcome": "approved"} }

func TestAClosedMonthNeverChanges(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	w.trade()
	farid, nina := w.User("farid", access.Finance), w.User("nina", access.Finance)
	w.ingest("north", "2025-02-01 02:00", watermark("2025-02-01 00:00"))
	farid.Refused(http.StatusConflict, post, "/v1/books/periods/2025-04/close", `{"without_waiting":true}`)
	farid.Refused(http.StatusBadRequest, post, "/v1/books/periods/2025-13/close", `{}`)
	if got := farid.Refused(http.StatusConflict, post, "/v1/books/periods/2025-01/close", `{}`); !strings.HasSuffix(got.Message, "come from south") {
		t.Errorf("closing before a region's watermark: %+v", got)
	}
	farid.Post("/v1/books/periods/2025-01/close", `{"without_waiting":true}`, nil)
	farid.Refused(http.StatusConflict, post, "/v1/books/periods/2025-01/close", `{"without_waiting":true}`)

	figures := func() (out []string) {
		for _, path := range []string{"trial-balance" + january, "trial-balance" + january + "&entity=west", "journal" + january, "branches" + january,
			"summary" + january, "tax" + january, "receivables?through=2025-01-31", "partners?month=2025-01"} {
			out = append(out, w.Do(http.MethodGet, "/v1/books/"+path, "", nil).Body)
		}
		return out
	}
	before := figures()
	w.ingest("south", "2025-01-20 10:00", charge("south", "2"), fee("south", "8"))
	expect[books.BranchRow](w, "branches"+february+"&entity=west", `
		EUR west West Telecom LLC south 20.10 0.00 2.2625 17.8375 9.00 0.00 0.00 0.00
		EUR                             20.10 0.00 2.2625 17.8375 9.00 0.00 0.00 0.00`)
	expect[books.JournalLine](w, "journal"+february+"&account=income/usage&region=south", `
		2025-02-01 2025-01-20 summary/south/2025-01-20/charge charge south income/usage Usage revenue EUR 0.00 2.00`)
	if v := w.issue(invoices.KindInvoice, "a-north", "2025-01-31", "2025-02-14", "12", "20"); v.Date.Month() != 2 {
		t.Errorf("an invoice is dated %v", v.Date)
	}
	err := w.Env.DB.Do(t.Context(), "number", func(ctx context.Context, tx store.Tx) error {
		_, err := entities.TakeNumbers(ctx, tx, "west", entities.Invoice, at("2024-06-01 00:00"), 1)
		return err
	})
	if !errors.Is(err, entities.ErrClosed) {
		t.Errorf("a number for an earlier month: %v", err)
	}
	w.Post("/v1/entities/west", `{"name":"West Telecom LLC"}`, nil) // south goes to the default entity
	w.tiesToLedger()
	for i, now := range figures() {
		if now != before[i] || !strings.Contains(now, `"closed":true`) {
			t.Errorf("a closed report was\n%s\nand is\n%s", before[i], now)
		}
	}

	w.ingest("south", "2025-04-01 02:00", watermark("2025-04-01 00:00"))
	w.ingest("north", "2025-04-01 02:00", watermark("2025-04-01 00:00"))
	if page := w.SubmitPage(farid, "/console/books/periods/2025-03/close", "reason", "Billing follows"); page.Status != http.StatusSeeOther {
		t.Fatal(page.Text())
	}
	states := func() string {
		var list api.List[books.AccountingPeriod]
		w.Get("/v1/books/periods", &list)
		return strings.Join(db.Column(list.Items, func(p books.AccountingPeriod) string { return p.State }), " ")
	}
	farid.Refused(http.StatusConflict, post, "/v1/books/periods/2025-02/reopen", `{"reason":"a mistake"}`)
	id := propose(t, farid, "/v1/books/periods/2025-03/reopen", `{"reason":"a mistake"}`)
	farid.Refused(http.StatusForbidden, post, "/v1/proposals/decide", approval(id))
	if text := w.Page(nina, "/console/approvals").Text(); states() != "running closed closed closed" || !strings.Contains(text, "Reopen the books of 2025-03") {
		t.Errorf("before the approval: %s; %s", states(), text)
	}
	nina.Post("/v1/proposals/decide", approval(id), nil)
	if got := states(); got != "running open closed closed" {
		t.Errorf("after the approval: %s", got)
	}
}

func TestInvoicedTaxAndReceivables(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	w.setClock("2025-01-02 12:00")
	w.issue(invoices.KindInvoice, "a-north", "2025-01-01", "2025-01-14", "120", "20", "21", "5")
	w.issue(invoices.KindInvoice, "a-south", "2025-01-01", "2025-01-15", "109.98", "9.975")
	w.issue(invoices.KindProForma, "a-south", "2025-01-02", "2025-01-15", "999", "20")
	w.setClock("2025-03-01 12:00")
	w.issue(invoices.KindInvoice, "a-north", "2025-03-01", "2025-03-16", "60", "20")
	w.issue(invoices.KindInvoice, "a-north", "2025-03-01", "2025-04-15", "6", "20")
	w.setClock("2025-04-16 00:00")
	w.deposit("a-north", "150") // 141.00 for January, and 9.00 for March
	w.issue(invoices.KindCreditNote, "a-south", "2025-04-16", "2025-04-16", "-12", "20")

	// On 15 April, 14 January is 91 days ago and 16 March is 30.
	expect[books.ReceivableRow](w, "receivables?through=2025-04-15", `
		EUR a-north c-north Anna of north 6.00 60.00 0.00 0.00   141.00 207.00
		EUR a-south c-south Anna of south 0.00 0.00  0.00 109.98 0.00   109.98
		EUR                               6.00 60.00 0.00 109.98 141.00 316.98`)
	expect[books.ReceivableRow](w, "receivables?entity=west", `
		EUR a-south c-south Anna of south 0.00 0.00 0.00 0.00 97.98 97.98
		EUR                               0.00 0.00 0.00 0.00 97.98 97.98`)
	if got := report[books.ReceivableRow](w, "receivables?limit=1"); got.Items[0].Total != "57.00" || got.Totals[0].Total != "154.98" ||
		report[books.ReceivableRow](w, "receivables?after="+got.Next).Items[0].Account != "a-south" {
		t.Errorf("after the payment: %+v", got)
	}
	expect[books.TaxRow](w, "tax?from=2025-01-01&through=2025-04-30", `
		EUR default Service provider S 20    3 155.00 31.00 186.00 0.00
		EUR default Service provider S 5     1 20.00  1.00  21.00  0.00
		EUR west    West Telecom LLC S 20    1 -10.00 -2.00 -12.00 -2.00
		EUR west    West Telecom LLC S 9.975 1 100.00 9.98  109.98 0.00
		EUR                                  0 265.00 39.98 304.98 -2.00`)
	if got := report[books.BranchRow](w, "branches"+always+asPosted).Items; len(got) != 2 || got[0].Tax != "32.00" ||
		got[1].Tax != "7.98" {
		t.Errorf("the tax by branch: %v", got)
	}
	w.tiesToLedger()
}

func TestAPartnerIsPaidOnce(t *testing.T) {
	t.Parallel()
	w := startBooks(t)
	w.trade()
	w.ingest("north", "2025-03-05 09:00", fee("north", "800"))
	farid := w.User("farid", access.Finance)
	statement := func(month string) books.PartnerStatement {
		return report[books.PartnerStatement](w, "partners?month="+month+"&partner="+url.QueryEscape(partner)).Items[0]
	}
	if st := statement("2025-02"); st.Opening != "3.75" || st.Earned != "1.2625" || st.Closing != "5.0125" || st.Payable != "5.01" || st.Other != "" ||
		!slices.Equal(st.Shares, []books.PartnerShare{{Offering: "tv", Version: 1, Component: "fee", Charged: "10.10", Percent: "12.5", Share: "1.2625"}}) {
		t.Errorf("February: %+v", st)
	}
	const path = "/v1/books/partner-payouts"
	payout := func(month, amount string) map[string]string {
		return map[string]string{"partner": partner, "currency": "EUR", "month": month, "amount": amount, "reference": "transfer 17"}
	}
	farid.Refused(http.StatusConflict, post, path, payout("2025-02", "5.02"))
	for _, amount := range []string{"5.005", "0", "-1", "x"} {
		farid.Refused(http.StatusBadRequest, post, path, payout("2025-02", amount))
	}
	var wg sync.WaitGroup
	statuses := make([]int, 4)
	for i := range statuses {
		wg.Go(func() { statuses[i] = farid.Do(post, path, "", payout("2025-02", "2.00")).Status })
	}
	wg.Wait()
	if slices.Sort(statuses); !slices.Equal(statuses, []int{201, 409, 409, 409}) {
		t.Errorf("four payouts at once: %v", statuses)
	}

	// March earned 100.00, and 3.0125 is left over.
	w.Post("/v1/roles", `{"name":"junior","permissions":["books:close","books:read","money:read"],"limits":{"books:close":"100"}}`, nil)
	id := propose(t, w.User("junior", "junior"), path, payout("2025-03", "103.01"))
	if st, text := statement("2025-03"), w.Page(farid, "/console/approvals").Text(); st.Payout != nil ||
		st.Payable != "103.01" || !strings.Contains(text, "Pay 103.01 EUR to the partner "+partner) {
		t.Errorf("before the approval: %+v; %s", st, text)
	}
	farid.Post("/v1/proposals/decide", approval(id), nil)
	farid.Refused(http.StatusConflict, post, path, payout("2025-01", "3.75")) // later payouts have covered it
	if st := statement("2025-04"); st.Opening != "105.0125" || st.Paid != "105.01" || st.Closing != "0.0025" || st.Payable != "0.00" {
		t.Errorf("April: %+v", st)
	}
	if got := report[books.BranchRow](w, "branches?from=2025-04-01").Totals; len(got) != 1 || got[0].PaidOut != "105.01" {
		t.Errorf("cash in April: %v", got)
	}
	w.tiesToLedger()
}
