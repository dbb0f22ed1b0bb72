package suite_test

import (
	"context"
	"net/http"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
)

func TestAnAgentReadsOnlyTheMessagesOfTheirRegion(t *testing.T) {
	f := startNotify(t)
	f.email(body{})
	f.Post("/v1/accounts", body{"id": "southern", "customer": f.anna.Customer, "currency": "EUR"}, nil)
	f.Post("/v1/subscriptions", body{"account": "southern", "home": "south", "login": "anna2", "password": "a-password", "offering": "metered"}, nil)
	for account, amount := range map[string]money.Amount{f.anna.Account: 111 * money.Micro, "southern": 222 * money.Micro} {
		f.Tx(func(ctx context.Context, tx store.Tx) error {
			return f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{{Kind: invoices.KindDebitNote, Account: account, Currency: "EUR",
				Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "TV", Amount: amount}}}})
		})
	}
	f.emit("paid in the north", "payment.received", 0, nil)
	for _, amount := range []string{"111.00", "222.00", "7.00 EUR"} {
		f.smtp.Wait(t, amount)
	}
	read := func(login string, regions ...string) string {
		return f.User(login, access.Agent, regions...).Do(http.MethodGet, f.path("messages"), "", nil).Body
	}
	north, south := read("nora", "north"), read("sami", "south")
	f.Contains(north, "111.00", "7.00 EUR")
	f.Lacks(north, "222.00")
	f.Contains(south, "222.00")
	f.Lacks(south, "111.00", "7.00 EUR")
	f.Contains(read("both", "north", "south"), "111.00", "222.00", "7.00 EUR")
}
