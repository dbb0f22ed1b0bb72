package suite_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/office/billing/collections"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

//meridian:deep
func TestAnImportedSuspensionLastsUntilItsDebtIsPaid(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	f := newBranch(t, w.Centre, "debt")
	f.Post("/v1/collections/calendar", `{"weekend":[],"holidays":[],"from_hour":0,"until_hour":24}`, nil)
	rows, due := withStatus("cut", "suspended"), time.Now().AddDate(0, 0, -30)
	rows[1] = pack.Account{ID: "cut", Customer: "cut", Postpaid: true, CreditLimit: 100 * eur, Balance: -20 * eur}
	f.take(time.Now(), rows, []any{pack.Invoice{ID: "1", Account: "cut", Date: due, Due: due, Total: 20 * eur, Open: 20 * eur}})
	account := f.accounts(f.run("/waves", everyone))["cut"].Account
	path := "/v1/accounts/" + account
	suspended := func(when string, want bool) (a collections.AccountCollections) {
		t.Helper()
		w.RunJob(collections.RunJob)
		f.Get(path+"/collections", &a)
		f.Equal("suspended "+when, len(a.Services) == 1 && a.Services[0].Suspension != "", want)
		return a
	}
	suspended("after the wave", true)
	reprieve := func(route string, request body) {
		f.Post(path+route, request, nil)
		suspended("during "+route, false)
		w.Pass(4 * 24 * time.Hour)
		suspended("after "+route, true)
	}
	reprieve("/collection-holds", body{"reason": "ill", "until": w.Now().AddDate(0, 0, 1).Format(time.DateOnly)})
	reprieve("/promised-payment", body{"amount": "25.00", "days": 2})

	const policy = `{"class":"standard","active":%t,"steps":[{"days":1,"action":"remind"},{"days":%d,"action":"suspend"},
		{"days":20,"action":"terminate"}]}`
	f.Post("/v1/collections/policies", fmt.Sprintf(policy, false, 1), nil)
	var planned struct{ Items []struct{ Actions []string } }
	f.Get("/v1/collections/dry-run?class=standard", &planned)
	f.Want("[{[remind]}]", planned.Items)
	f.Post("/v1/collections/policies", fmt.Sprintf(policy, true, 5), nil)
	a := suspended("under a policy", true)
	f.Want("suspend terminate", a.Stage, a.NextAction)
	f.Post("/v1/deposits", body{"account": account, "amount": "20", "method": "bank"}, nil)
	suspended("after the payment", false)
}
