package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

func TestLists(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	subscriber(c, "a", "Zoe", "north", object{"balance": "30.00"})
	subscriber(c, "b", "Yan", "south", object{"offering": "metered"})
	subscriber(c, "c", "Xenia", "north", nil)
	c.Post("/v1/imports/subscribers", object{"rows": []imports.Row{
		{Name: "Will", Login: "d", Password: "secret", Offering: "home", Region: "south", Balance: "-7.25",
			CustomerID: "d", AccountID: "d", SubscriptionID: "d"},
	}}, nil)
	c.Post("/v1/accounts", `{"id":"e","customer":"a"}`, nil)
	c.Post("/v1/subscriptions", `{"id":"e","account":"e","home":"south","login":"e","password":"secret","offering":"metered"}`, nil)
	var paid struct{ ID string }
	c.Post("/v1/deposits", `{"account":"b","amount":"10.00","method":"card"}`, &paid)
	c.Post("/v1/chargebacks", object{"payment": paid.ID, "amount": "4.00", "reason": "disputed"}, nil)
	c.Post("/v1/customers/change", `{"customer":"b","tags":["vip"]}`, nil)
	c.Post("/v1/orders", `{"id":"o1","subscription":"a","action":"bar","reason":"asked"}`, nil)
	c.Post("/v1/orders", `{"id":"o2","subscription":"b","action":"terminate","reason":"moved"}`, nil)
	c.Exec(`INSERT INTO subscription_status (subscription, region, unpaid) VALUES ('c', 'north', true) ON CONFLICT (subscription) DO UPDATE SET unpaid = true`)

	check := func(client *testkit.Client, want map[string]string) {
		t.Helper()
		for path, ids := range want {
			if got := listed(client, "/v1/"+path+"&limit=2"); got != ids {
				t.Errorf("%s lists %q, want %q", path, got, ids)
			}
		}
	}
	check(c.Client, map[string]string{
		"customers?sort=name": "d c b a", "customers?sort=-created": "d c b a", "customers?region=south": "a b d", "customers?region=south&offering=home": "d",
		"customers?status=unpaid": "c", "customers?balance=negative": "d", "customers?tag=VIP": "b", "customers?to=2001-01-01T00:00:00Z": "",
		"customers?from=2001-01-01T00:00:00Z&kind=individual": "a b c d", "accounts?sort=balance": "d c e b a", "accounts?sort=-id": "e d c b a",
		"accounts?min_balance=0.01&max_balance=6": "b", "accounts?status=active&region=north": "a", "accounts?tag=vip": "b",
		"subscriptions?status=unpaid": "c", "subscriptions?customer=a": "a e", "subscriptions?balance=zero&sort=-login": "e c",
		"payments?method=card": paid.ID, "payments?region=south&min_amount=10": paid.ID, "payments?max_amount=9": "",
		"orders?status=open": "o2 o1", "orders?action=bar": "o1", "orders?subscription=b": "o2", "orders?sort=placed": "o1 o2",
	})
	south := c.User("south", access.Agent, "south")
	check(south.Client, map[string]string{
		"customers?": "a b d", "customers?region=north": "", "customers?min_balance=20": "", "accounts?": "b d e",
		"subscriptions?": "b d e", "payments?": paid.ID, "orders?": "o2",
	})
	if got := get(south.Client, "a"); len(got.Accounts) != 1 || len(got.Subscriptions) != 1 || got.Accounts[0].Region != "south" {
		t.Errorf("a user of the south sees %+v", got)
	}
	south.Refused(http.StatusForbidden, http.MethodGet, "/v1/customers/a/export", nil)

	noc := c.User("noc", access.NOC)
	for _, path := range []string{"customers?balance=negative", "accounts?sort=balance", "payments"} {
		noc.Refused(http.StatusForbidden, http.MethodGet, "/v1/"+path, nil)
	}
	if body := noc.Do(http.MethodGet, "/v1/customers", "", nil).Body; strings.Contains(body, "balance") || !strings.Contains(body, "Zoe") {
		t.Errorf("the NOC gets %s", body)
	}
	for _, path := range []string{"accounts?min_balance=much", "accounts?sort=number&after=x", "customers?sort=name&after=x", "orders?sort=x"} {
		c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/"+path, nil)
	}

	var accounts api.List[records.Account]
	c.Get("/v1/accounts", &accounts)
	for _, a := range accounts.Items {
		s, err := c.Env.Core.Statement.Of(t.Context(), a.ID, 0, 0)
		testkit.Must(t, err)
		if want, _ := money.Sub(s.Closing, s.DebtClosing); a.Balance != want.String() {
			t.Errorf("account %s is listed with %s, and its statement says %s", a.ID, a.Balance, want)
		}
	}
}
