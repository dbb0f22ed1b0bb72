package suite_test

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
)

func TestInvoiceLinesNameTheirLogins(t *testing.T) {
	t.Parallel()
	o := startForms(t)
	path := "/v1/invoices/" + o.bonn.ID
	subscription := o.bonn.Lines[0].Subscription
	var latest string
	issue := func() (login string) {
		o.Tx(func(ctx context.Context, tx store.Tx) error {
			v := &invoices.Invoice{Account: o.bonn.Account, Currency: "EUR",
				Lines: []invoices.Line{{Subscription: subscription, Service: "Films", Kind: "fee", Amount: cent}}}
			err := o.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
			latest = "/v1/invoices/" + v.ID
			login = v.Lines[0].Login
			return err
		})
		return login
	}

	o.Exec(`UPDATE subscriptions SET login = 'renamed~a1b2c3' WHERE id = $1`, subscription)
	o.Equal("after a handover", issue(), "renamed")
	forms := []string{"", "/html", "/ubl"}
	for _, form := range forms {
		o.Contains(fetch(t, o.Client, path+form), "boris")
	}
	o.Contains(o.Page(o.User("finance", access.Finance), "/console/invoices/"+o.bonn.ID).Text(), "boris")

	o.Exec(`INSERT INTO offerings (id, version, valid_from, body, hash, published_at) VALUES ('tv', 1, 0, '{"service":"tv"}', '', 0)`)
	o.Exec(`UPDATE subscriptions SET offering = 'tv' WHERE id = $1`, subscription)
	o.Equal("television", issue(), "")
	o.Contains(fetch(t, o.Client, latest+"/ubl"), "Films, Markt 1, Bonn")
	addresses := []map[string]string{{"kind": "home", "street": "Markt 1", "city": "Bonn"}}
	addSite := func(street string) {
		addresses = append(addresses, map[string]string{"kind": "service", "street": street, "city": "Bonn"})
		o.Post("/v1/customers/change", map[string]any{"customer": o.bonn.Customer, "addresses": addresses}, nil)
		issue()
	}
	addSite("Ufer 2")
	o.Contains(fetch(t, o.Client, latest+"/html"), "Ufer 2, Bonn")
	addSite("Ufer 3")
	o.Lacks(fetch(t, o.Client, latest+"/html"), "Ufer")

	o.Exec(`UPDATE subscriptions SET offering = 'home', terminated = true WHERE id = $1`, subscription)
	o.Post("/v1/customers/"+o.bonn.Customer+"/erase", "{}", nil)
	for _, form := range forms {
		o.Lacks(fetch(t, o.Client, path+form), "boris")
	}
	o.Equal("after the erasure", issue(), "")
}
