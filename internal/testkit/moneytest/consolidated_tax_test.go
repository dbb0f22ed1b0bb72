package moneytest

import "testing"

// A head office in main gets the invoice for its branch in another region too. Each line costs 119.00 with tax.
func TestTheTaxOfAConsolidatedInvoiceStaysWithItsRevenue(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, april(1, 6, 0))
	s.post("/v1/regions", object{"name": otherRegion})
	s.stop() // the next start runs the new region
	s.up()
	(&world{sandbox: s}).awaitLinks(2)
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	s.post("/v1/offerings", outagePlan("home", "price: 119.00, every: month"))
	c := &customer{client: s.client(), site: s, t: t, id: "head"}
	for _, x := range []struct{ id, parent, region string }{{"head", "", mainRegion}, {"branch", "head", otherRegion}} {
		c.post("/v1/customers", object{"id": x.id, "kind": "company", "name": x.id, "parent": x.parent}, nil)
		c.post("/v1/accounts", object{"id": x.id, "customer": x.id, "currency": "EUR"}, nil)
		c.post("/v1/accounts/"+x.id+"/credit-limit", object{"amount": "1000"}, nil)
		c.do("/v1/subscriptions", object{"account": x.id, "home": x.region, "login": x.id, "password": "secret", "offering": "home"}, nil)
	}
	c.post("/v1/accounts/head/billing-profile", object{"consolidated": true}, nil)
	s.advance(object{"to": "2028-04-10"})
	c.bill()
	c.want("the invoice", c.invoice.Total, "238.00")
	var books struct {
		Behind bool
		Items  []struct{ Revenue amount }
	}
	s.await("the books", func() bool {
		c.get("/v1/books/branches?from=2028-04-01", &books)
		return !books.Behind
	})
	c.want("the regions' revenue", books.Items, "[{100.00} {100.00}]")
	s.verify()
}
