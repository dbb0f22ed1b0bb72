package suite_test

import (
	"html"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/payments/books"
	"meridian/central/office/payments/cashdesk"
	"meridian/central/office/testkit"
)

const receipts = "/v1/cash/receipts"

type deskWorld struct {
	*testkit.World
	cashier, finance testkit.User
	anna             testkit.Subscriber
}

func containsHTML(t *testing.T, text string, parts ...string) {
	t.Helper()
	testkit.Contains(t, html.UnescapeString(text), parts...)
}

func (w deskWorld) drawer(t *testing.T, shift string, want cashdesk.Drawer) {
	t.Helper()
	var h cashdesk.Shift
	if w.finance.Get("/v1/cash/shifts/"+shift, &h); len(h.Drawers) != 1 || h.Drawers[0] != want {
		t.Errorf("shift %s has %+v, want %+v", shift, h.Drawers, want)
	}
}

// The steps build on each other, to share one centre.
func TestCashDesk(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	w := deskWorld{c, c.User("carla", access.Cashier, "north"), c.User("farid", access.Finance), c.Subscriber("Anna <script>", "anna", "north", "")}
	first := w.takeCash(t)
	w.print(t, first)
	w.closeShift(t)
	w.pages(t)
	w.reverse(t, first)

	var balance books.Report[books.TrialBalanceRow]
	testkit.Eventually(t, "the books are up to date", func() bool {
		w.finance.Get("/v1/books/trial-balance?through="+w.Env.Now().UTC().AddDate(0, 0, 1).Format(time.DateOnly), &balance)
		return !balance.Behind
	})
	assets := map[string]string{}
	for _, row := range balance.Items {
		if strings.HasPrefix(row.Account, "asset/") {
			assets[row.Account] = row.ClosingDebit
		}
	}
	delete(assets, "asset/receivable") // a reversal is a debt until the region, which has no nodes here, collects it
	if len(assets) != 1 || assets["asset/cash-desks"] != "17.00" {
		t.Errorf("the books have %v, want only 17.00 at cash desks", assets)
	}
}

func (w deskWorld) takeCash(t *testing.T) (first cashdesk.Receipt) {
	t.Helper()
	pay := cashdesk.Payment{Account: w.anna.Account, Amount: "30.50", Tendered: "50"}
	w.cashier.Refused(http.StatusConflict, post, receipts, pay)
	w.cashier.Post("/v1/cash/shifts", `{"desk":"Main street","float":[{"amount":"100"}]}`, nil)
	w.cashier.Refused(http.StatusConflict, post, "/v1/cash/shifts", `{}`)
	for _, bad := range []struct{ amount, tendered, field string }{
		{"0", "", "amount"}, {"-1", "", "amount"}, {"1.001", "", "amount"}, {"=1+1", "", "amount"}, {"10", "9", "tendered"},
	} {
		if got := w.cashier.Refused(http.StatusBadRequest, post, receipts, cashdesk.Payment{Account: pay.Account,
			Amount: bad.amount, Tendered: bad.tendered}); got.Field != bad.field {
			t.Errorf("%+v: %+v", bad, got)
		}
	}
	w.cashier.Refused(http.StatusForbidden, post, receipts, cashdesk.Payment{Account: w.Subscriber("Boris", "boris", "south", "").Account, Amount: "1"})
	if w.cashier.Post(receipts, pay, &first); first.Number != "1-0001" || first.Change != "19.50" || first.Cashier != "carla" {
		t.Errorf("the receipt is %+v", first)
	}
	for range 2 {
		containsHTML(t, w.cashier.Do(post, receipts, "twice", cashdesk.Payment{Account: pay.Account, Amount: "5"}).Body, `"1-0002"`)
	}
	w.drawer(t, "1", cashdesk.Drawer{Currency: "EUR", Float: "100.00", Receipts: 2, Received: "35.50", Reversed: "0.00", Expected: "135.50"})
	return first
}

func (w deskWorld) print(t *testing.T, r cashdesk.Receipt) {
	t.Helper()
	for language, word := range map[string]string{"en": "Change", "ru": "Сдача", "ar": "الباقي"} {
		page := w.Page(w.cashier, "/console/cash/receipts/"+r.ID+"/html?language="+language).Body
		if containsHTML(t, page, word, "1-0001", "Anna <script>", "Main street"); strings.Contains(page, "<script>") {
			t.Error("the customer's name is not escaped")
		}
		containsHTML(t, w.cashier.Do(get, receipts+"/"+r.ID+"/pdf?lang="+language, "", nil).Body, "%PDF-", "%%EOF")
	}
}

func (w deskWorld) closeShift(t *testing.T) {
	t.Helper()
	const route, count = "/v1/cash/shifts/1/close", `{"counted":[{"amount":"135"}]}`
	w.User("other", access.Cashier).Refused(http.StatusNotFound, post, route, count)
	w.cashier.Refused(http.StatusBadRequest, post, route, `{"counted":[]}`)
	w.cashier.Post(route, count, nil)
	w.cashier.Refused(http.StatusConflict, post, route, count)
	w.drawer(t, "1", cashdesk.Drawer{
		Currency: "EUR", Float: "100.00", Receipts: 2, Received: "35.50", Reversed: "0.00", Expected: "135.50",
		Counted: "135.00", Difference: "-0.50",
	})
	containsHTML(t, w.Page(w.finance, "/console/cash/shifts?state=differs").Text(), "carla", "0.50")
}

func (w deskWorld) pages(t *testing.T) {
	t.Helper()
	customer := "/console/customers/" + w.anna.Customer
	containsHTML(t, w.Page(w.cashier, customer).Body, customer+"/pay")
	pay := redirect(t, w.Page(w.cashier, customer+"/cash"))
	containsHTML(t, w.Page(w.cashier, redirect(t, w.Page(w.cashier, pay))).Text(), "Open a shift")
	redirect(t, w.SubmitPage(w.cashier, "/console/cash", "_key", "open", "float[0].amount", "40", "float[0].currency", "eur"))
	testkit.Eventually(t, "the search leads to the payment", func() bool {
		return w.Page(w.cashier, "/console/cash?q=anna").Header.Get("Location") == pay
	})
	containsHTML(t, w.Page(w.cashier, pay).Text(), "Cash received")
	containsHTML(t, w.SubmitPage(w.cashier, pay, "_key", "short", "amount", "12", "tendered", "10").Text(), "less than the amount")
	for range 2 {
		done := redirect(t, w.SubmitPage(w.cashier, pay, "_key", "pay", "amount", "12", "tendered", "20"))
		containsHTML(t, w.Page(w.cashier, done).Text(), "Change:", "8.00", "2-0001")
	}
	w.drawer(t, "2", cashdesk.Drawer{Currency: "EUR", Float: "40.00", Receipts: 1, Received: "12.00", Reversed: "0.00", Expected: "52.00"})
}

// reverse hands back a receipt of the closed shift from the open one, and closes that.
func (w deskWorld) reverse(t *testing.T, r cashdesk.Receipt) {
	t.Helper()
	containsHTML(t, w.finance.Refused(http.StatusConflict, post, "/v1/chargebacks",
		map[string]string{"payment": r.ID, "amount": "1", "reason": "mistake"}).Message, "cash receipt")
	page := "/console/cash/receipts/" + r.ID
	redirect(t, w.SubmitPage(w.cashier, page, "_key", "reverse", "reason", "wrong account"))
	containsHTML(t, w.Page(w.cashier, page).Text(), "Ask for the reversal")
	var waiting api.List[struct{ ID string }]
	if w.finance.Get("/v1/approvals", &waiting); len(waiting.Items) != 1 {
		t.Fatalf("waiting for approval: %+v", waiting.Items)
	}
	containsHTML(t, w.Page(w.finance, "/console/approvals/"+waiting.Items[0].ID).Text(), "30.50", "Anna", "1-0001", "wrong account")
	decision := map[string]string{"id": waiting.Items[0].ID, "outcome": "approved"}
	w.cashier.Refused(http.StatusForbidden, post, "/v1/proposals/decide", decision)
	w.finance.Post("/v1/proposals/decide", decision, nil)
	containsHTML(t, w.Page(w.cashier, page).Text(), "Reversed on")
	w.cashier.Refused(http.StatusConflict, post, receipts+"/"+r.ID+"/reverse", `{"reason":"again"}`)

	const closing = "/console/cash/shifts/2/close"
	containsHTML(t, w.SubmitPage(w.cashier, closing, "_key", "close", "counted[0].amount", "20").Text(), "The count is not as expected")
	report := redirect(t, w.SubmitPage(w.cashier, closing, "_key", "close", "_step", "confirm", "counted[0].amount", "21.50"))
	containsHTML(t, w.Page(w.cashier, report).Text(), "Closed", "2-0002", "Reversal")
	w.drawer(t, "2", cashdesk.Drawer{
		Currency: "EUR", Float: "40.00", Receipts: 1, Received: "12.00", Reversed: "30.50", Expected: "21.50",
		Counted: "21.50", Difference: "0.00",
	})
}
