package suite_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/sales/dealers"
)

func (w *leadsWorld) commission(month string) string {
	var list api.List[dealers.Commission]
	w.Get("/v1/dealers/SHOP/commissions?month="+month, &list)
	return strings.Join(db.Column(list.Items, func(c dealers.Commission) string { return c.Kind + " " + c.Amount }), ", ")
}

func TestCommission(t *testing.T) {
	w := startLeads(t)
	const shop = "/v1/dealers/SHOP"
	w.refuses(http.StatusConflict, "code", "/v1/dealers", `{"code":"Shop","name":"x"}`)
	w.refuses(http.StatusBadRequest, "code", "/v1/dealers", `{"code":"AAAA-AAAA","name":"x"}`)
	for field, rule := range map[string]string{"fixed": `"0.001"`, "percent": `"101"`, "months": "121", "offering": `"none"`} {
		w.refuses(http.StatusBadRequest, "rules[0]."+field, shop, `{"name":"x","rules":[{"`+field+`":`+rule+`}]}`)
	}
	w.account("ann", "EUR")
	w.account("bob", "EUR")
	early := w.pay("ann", "100.00")
	w.activate("ann", "ann", "home", "shop")
	w.activate("ann", "second", "home", "shop") // no second share of the same payments
	w.activate("bob", "bob", "metered", "shop")
	w.pay("bob", "50.00")
	w.Post(shop, `{"name":"Corner Shop","disabled":true}`, nil) // earlier sales keep their terms
	w.refuses(http.StatusBadRequest, "code", "/v1/leads", `{"name":"x","phone":"123456","code":"shop"}`)
	w.pay("ann", "10.10") // 7.5 % of 110.10 is 8.2575
	w.Post("/v1/payouts", body{"account": "ann", "amount": "10.10", "reason": "paid twice"}, nil)
	const january = "activation 15.00, payment 7.50, activation 15.00, activation 2.00, payment 0.76, reversal -0.76"
	w.Equal("January so far", w.commission(""), january)

	w.SetClock(morningOf(time.February, 1))
	w.Post("/v1/chargebacks", body{"payment": early, "amount": "40.00", "reason": "returned"}, nil)
	w.Equal("January", w.statement("2041-01").Total, "39.50")
	w.Post("/v1/roles", `{"name":"junior","permissions":["dealers:manage","money:read"],"limits":{"books:close":"39"}}`, nil)
	w.Equal("above a limit", w.User("junior", "junior").Do(http.MethodPost, shop+"/statements/2041-01/paid", "",
		`{"reference":"T-1"}`).Status, http.StatusAccepted)
	w.Post(shop+"/statements/2041-01/paid", `{"reference":"T-1"}`, nil)
	w.refuses(http.StatusConflict, "month", shop+"/statements/2041-01/paid", `{"reference":"T-2"}`)

	w.SetClock(morningOf(time.March, 9))
	w.Equal("February", w.statement("2041-02").Total, "-3.00")
	w.refuses(http.StatusConflict, "month", shop+"/statements/2041-02/paid", `{"reference":"T-2"}`)
	var wg sync.WaitGroup
	for _, key := range []string{"one", "two", "one"} {
		wg.Go(func() {
			for w.Do(http.MethodPost, "/v1/deposits", key, body{"account": "ann", "amount": "200.00", "method": "bank"}).
				Status == http.StatusServiceUnavailable {
				t.Log("the database was busy")
			}
		})
	}
	wg.Wait()
	w.SetClock(morningOf(time.March, 11)) // the two months are over
	w.Post("/v1/chargebacks", body{"payment": w.pay("ann", "500.00"), "amount": "100.00", "reason": "returned"}, nil)
	w.Post("/v1/chargebacks", body{"payment": early, "amount": "60.00", "reason": "returned"}, nil)
	var d dealers.Dealer
	w.Post(shop+"/corrections", `{"amount":"-2.00","reason":"never connected"}`, &d)
	w.Equal("March", w.commission(""), "carried -3.00, payment 15.00, payment 15.00, reversal -4.50, correction -2.00")
	w.Equal("accrued and unpaid", d.Accrued+" "+d.Unpaid, "20.50 0.00")
	w.Equal("January afterwards", w.commission("2041-01"), january)
	finance := w.User("fay", access.Finance)
	w.Contains(w.Page(finance, "/console/dealers/SHOP/statements/2041-01?export=csv").Body, "100.00,7.5,7.50", "-10.10,7.5,-0.76")
	w.Contains(w.Page(finance, "/console/dealer-statements?state=paid&dealer=shop").Text(), "39.50", "T-1")
}

func TestReferrals(t *testing.T) {
	w := startLeads(t)
	w.Post("/v1/offerings", `{id: friends, name: Friends, currency: EUR, service: internet, profile: {session_limit: 1, interim: 60s}, overrun: owed,
recurring: [{name: fee, price: 10, every: month}], promotions: [{id: friend, name: Friend, kind: referral, bonus: [{from: "10.00", amount: "5.00"}]},
{id: hello, name: Hello, kind: welcome, bonus: [{from: "10.00", amount: "3.00"}]}]}`, nil)
	for _, name := range []string{"ann", "early", "late", "old"} {
		w.account(name, "EUR")
	}
	w.activate("ann", "ann", "friends", "")
	w.activate("old", "old", "home", "")
	var first, again, none dealers.Referral
	w.Get("/v1/accounts/ann/referral", &first)
	w.Get("/v1/accounts/old/referral", &none)
	w.Equal("without a promotion or a form", none, dealers.Referral{Code: none.Code})
	w.openForm()
	w.apply(http.StatusOK, "name", "Early", "phone", "123456", "consent", "true", "ref", strings.ToLower(first.Code))
	w.Equal("the lead's code", w.query(`SELECT code FROM leads`), first.Code)

	w.pay("early", "20.00")
	for _, name := range []string{"early", "late", "old", "ann"} {
		w.activate(name, name+"2", "friends", first.Code)
		w.pay(name, "30.00")
	}
	for id, want := range map[string]string{"referral%2Fearly": `"ann"`, "welcome%2Fearly": `"20.00"`, "referral%2Flate": `"30.00"`} {
		w.Contains(w.Do(http.MethodGet, "/v1/orders/"+id, "", nil).Body, want)
	}
	w.Equal("bonus orders", w.query(`SELECT id FROM orders ORDER BY id`), "referral/early referral/late welcome/early welcome/late")
	w.Get("/v1/accounts/ann/referral", &again)
	w.Equal("the referral", again, dealers.Referral{Code: first.Code, Link: "https://isp.example/public/apply?ref=" + first.Code, Joined: 2, Rewarded: true})
}
