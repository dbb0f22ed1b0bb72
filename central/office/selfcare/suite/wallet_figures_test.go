package suite_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// Three fees have fractions of a minor unit, as a region of an older feature level charges them.
func TestABalanceIsOneFigureOnEveryPage(t *testing.T) {
	t.Parallel()
	w := startWallet(t)
	agent := w.User("olga", access.Agent)
	for _, c := range []struct{ currency, fee, paid, rows, charges, balance string }{
		{"JPY", "100.4", "1,000", "1000 -100 -101 -100", "301", "699"},
		{"EUR", "100.004", "1,000.00", "1000.00 -100.00 -100.01 -100.00", "300.01", "699.99"},
		{"KWD", "100.0004", "1,000.000", "1000.000 -100.000 -100.001 -100.000", "300.001", "699.999"},
	} {
		id, in := strings.ToLower(c.currency), func(amount string) string { return amount + " " + c.currency }
		w.Post("/v1/offerings", fmt.Sprintf(`{id: %s, name: Plain, currency: %s, service: internet, overrun: owed,
			recurring: [{name: line, price: 100, every: month}], profile: {session_limit: 1, interim: 60s}}`, id, c.currency), nil)
		w.Post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
		w.Post("/v1/accounts", object{"id": id, "customer": id, "currency": c.currency}, nil)
		w.Post("/v1/subscriptions", object{"id": id, "account": id, "home": "north", "login": id, "password": "secret", "offering": id}, nil)
		w.Post("/v1/deposits", object{"account": id, "amount": "1000", "currency": c.currency, "method": "bank"}, nil)
		for n := range int64(3) {
			w.book(journal.Entry{Kind: journal.KindRecurring, Account: id, Subscription: id, Bucket: id + "/cash", Unit: journal.Unit(c.currency),
				Amount: testkit.Micro(c.fee), Quantity: 86400, Ref: fmt.Sprintf("%s/line/%d", id, time.Now().Unix()-n*86400), Offering: id, Version: 1})
		}

		var a care.Activity
		w.Get("/v1/accounts/"+id+"/activity?period=since_payment", &a)
		var rows []string
		for _, row := range a.Rows {
			rows = append(rows, row.Shown)
		}
		w.Equal("the statement's rows", strings.Join(rows, " "), c.rows)
		page, me := "/console/customers/"+id, w.site.SignIn(id)
		w.Contains(w.Page(agent, page).Text(), in(c.balance), in(strings.ReplaceAll(c.paid, "1,000", "100")))
		w.Contains(w.Page(agent, page+"/statement?period=since-payment").Text(),
			"Payments and credits "+in(c.paid), "Charges "+in(c.charges), "Closing balance "+in(c.balance))
		w.Contains(me.Page("/my/").Text(), in(c.balance))
		w.Contains(me.Page("/my/expenses?period=since-payment").Text(), "Paid in "+in(c.paid), "Spent "+in(c.charges), "Balance after "+in(c.balance))
	}
}
