package suite_test

import (
	"net/http"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/payments/books"
	"meridian/central/office/payments/cashdesk"
	"meridian/central/office/testkit"
)

func TestRepeatedCashIsListed(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	anna, carla, farid := c.Subscriber("Anna", "anna", "north", ""), c.User("carla", access.Cashier), c.User("farid", access.Finance)
	take := func(cashier testkit.User, amount string) (r cashdesk.Receipt) {
		cashier.Post(receipts, cashdesk.Payment{Account: anna.Account, Amount: amount, OpenShift: true}, &r)
		return r
	}
	first := take(carla, "30")
	c.Equal("the first receipt", first.DuplicateOf, "")
	c.Equal("another amount", take(carla, "31").DuplicateOf, "")
	c.Equal("the same amount at another desk", take(farid, "30").DuplicateOf, first.ID)
	c.Contains(c.Page(farid, "/console/duplicate-payments").Text(), "Anna", "30.00")
	c.Exec(`UPDATE payments SET at_us = at_us - 660000000`)
	c.Equal("the same amount after eleven minutes", take(carla, "30").DuplicateOf, "")
}

func TestCashInTheConsoleBelongsToAShift(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	w := deskWorld{c, c.User("carla", access.Cashier, "north"), c.User("farid", access.Finance), c.Subscriber("Anna", "anna", "north", "")}
	customer := "/console/customers/" + w.anna.Customer
	pay := func(user testkit.User, key, method, amount, step string) testkit.Page {
		return w.SubmitPage(user, customer+"/pay", "_key", key, "account", w.anna.Account, "method", method, "amount",
			amount, "reference", "INV-7", "_step", step)
	}
	payOut := func(key, amount, step string) testkit.Page {
		return w.SubmitPage(w.finance, customer+"/payout", "_key", key, "method", "cash", "amount", amount, "reason", "overpaid", "_step", step)
	}

	w.Contains(pay(w.cashier, "a", "cash", "30", "").Text(), "You have no open shift")
	for range 2 {
		redirect(t, pay(w.cashier, "a", "cash", "30", "confirm"))
	}
	w.Lacks(pay(w.cashier, "b", "cash", "5", "").Text(), "You have no open shift")
	redirect(t, pay(w.cashier, "b", "cash", "5", "confirm"))
	redirect(t, pay(w.cashier, "c", "card", "100", "confirm"))
	w.drawer(t, "1", cashdesk.Drawer{Currency: "EUR", Float: "0.00", Receipts: 2, Received: "35.00", Reversed: "0.00", Expected: "35.00"})
	receipt := w.Text(`SELECT id FROM payments WHERE reference = '1-0001 INV-7'`)
	w.Equal("where a receipt is reversed", redirect(t, w.Page(w.finance, customer+"/reverse-payment?payment="+receipt)), "/console/cash/receipts/"+receipt)

	w.Contains(payOut("d", "20", "").Text(), "Open a shift under Cash desk first")
	w.Contains(payOut("d", "20", "confirm").Text(), "no open shift")
	w.finance.Post("/v1/cash/shifts", `{"float":[{"amount":"50"}]}`, nil)
	w.Contains(payOut("e", "50.01", "confirm").Text(), "holds only 50.00 EUR")
	for range 2 {
		redirect(t, payOut("f", "20", "confirm"))
	}
	w.drawer(t, "2", cashdesk.Drawer{Currency: "EUR", Float: "50.00", Received: "0.00", Reversed: "0.00", PaidOut: "20.00", Expected: "30.00"})
	w.Contains(w.Page(w.finance, "/console/cash/shifts/2").Text(), "2-0001", "Anna", "−20.00")
	w.cashier.Refused(http.StatusForbidden, post, "/v1/cash/payouts", body{"account": w.anna.Account, "amount": "1", "reason": "asked"})

	w.Post("/v1/deposits", body{"account": w.anna.Account, "amount": "7.00", "method": "cash"}, nil)
	var day api.List[cashdesk.DayCash]
	w.finance.Get("/v1/cash/day", &day)
	w.Equal("the day's report", day.Items, []cashdesk.DayCash{
		{Shift: 1, Cashier: "carla", Currency: "EUR", Receipts: 2, Received: "35.00", Reversed: "0.00", PaidOut: "0.00"},
		{Shift: 2, Cashier: "farid", Currency: "EUR", Received: "0.00", Reversed: "0.00", PaidOut: "20.00"},
		{Currency: "EUR", Receipts: 1, Received: "7.00", Reversed: "0.00", PaidOut: "0.00"}})
	w.Contains(w.Page(w.finance, "/console/cash/day").Text(), "Outside a shift", "7.00")
	w.Lacks(w.Page(w.cashier, "/console/cash/day").Text(), "Outside a shift", "farid")
	w.Lacks(w.Page(w.finance, "/console/cash/day?day=2020-01-01").Text(), "carla")
	w.finance.Refused(http.StatusBadRequest, get, "/v1/cash/day?day=soon", nil)

	var balance books.Report[books.TrialBalanceRow]
	testkit.Eventually(t, "the books are up to date", func() bool {
		w.finance.Get("/v1/books/trial-balance?through="+w.Env.Now().UTC().AddDate(0, 0, 1).Format(time.DateOnly), &balance)
		return !balance.Behind
	})
	closing := map[string]string{}
	for _, row := range balance.Items {
		closing[row.Account] = row.ClosingDebit
	}
	w.Equal("cash at cash desks", closing["asset/cash-desks"], "15.00")
}

//meridian:deep
func TestBrowserTakesAndPaysOutCash(t *testing.T) {
	w := testkit.Start(t)
	anna := w.Subscriber("Anna", "anna", "north", "")
	w.Post("/v1/deposits", body{"account": anna.Account, "amount": "7.00", "method": "cash"}, nil)
	b := w.Browser(access.Finance)
	b.Open("/console/customers/" + anna.Customer + "/pay")
	b.Fill("Amount", "30")
	b.Click("Continue")
	b.Axe()
	b.Screenshot("cash-no-shift")
	b.Click("Take 30.00 EUR")
	b.Open("/console/customers/" + anna.Customer + "/payout")
	b.Check("cash-payout")
	b.Fill("Amount", "10")
	b.Tick("Cash from your drawer", true)
	b.Fill("Reason", "Overpaid")
	b.Click("Continue")
	b.Click("Pay out 10.00 EUR")
	b.Open("/console/cash/day")
	b.See("Shift 1", "30.00", "10.00", "Outside a shift", "7.00")
	b.Check("cash-day")
}
