package suite_test

import (
	"cmp"
	"testing"

	"meridian/central/office/sales/changes"
	"meridian/central/office/testkit"
)

func TestAPlanCarriesItsTerm(t *testing.T) {
	w := testkit.Shared(t)
	contracts := func() int64 { return w.Number(`SELECT count(*) FROM contracts`) }
	others := contracts()
	plan := func(term string) string {
		return `{id: bound, name: Bound, currency: EUR, recurring: [{name: fee, price: 20, every: month}], term: ` + term + `}`
	}
	w.Refused(400, "POST", "/v1/offerings", plan(`{months: 121}`))
	w.Post("/v1/offerings", plan(`{months: 24, exit_fee: 240}`), nil)
	ann, bob := w.Subscriber("Ann Lee", "ann", "north", "100"), w.Subscriber("Bob Ray", "bob", "north", "100")
	w.Post("/v1/subscriptions", testkit.Body{"id": "second", "account": ann.Account, "home": "north", "login": "second",
		"password": "secret", "offering": "bound"}, nil)
	var outlook struct{ Terms []changes.Term }
	w.Get("/v1/customers/"+ann.Customer+"/service-changes", &outlook)
	w.Want("1 240.00 1", len(outlook.Terms), cmp.Or(outlook.Terms...).ExitFee, contracts()-others)

	w.Post("/v1/offerings", plan(`{months: 12, exit_fee: 60}`), nil)
	w.Contains(w.Do("GET", "/v1/offerings/bound", "", nil).Body, "exit_fee: 60")
	w.Want("2", w.Number(`SELECT count(*) FROM offerings WHERE id = 'bound'`))

	offline := w.Refused(409, "POST", "/v1/service-changes",
		testkit.Body{"process": "handover", "subscription": "second", "customer": bob.Customer, "password": "another"})
	w.Contains(offline.Message, "region does not respond")
}
