package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/care/fixedlimit"
	"meridian/central/office/testkit"
	"meridian/internal/pure/tariff"
)

type postpaidWorld struct{ *testkit.World }

func route(s testkit.Subscriber, name string) string {
	return "/v1/accounts/" + s.Account + "/" + name
}

func adjustment(kind, amount string) map[string]string {
	return map[string]string{"kind": kind, "amount": amount, "reason": "the reason"}
}

func (w postpaidWorld) credit(s testkit.Subscriber) (out postpaid.AccountCredit) {
	w.Get(route(s, "credit"), &out)
	return out
}

// expect checks that every view of an account gives the same "balance, limit, available".
func (w postpaidWorld) expect(t *testing.T, s testkit.Subscriber, want string) {
	t.Helper()
	type figures struct {
		Balance, Available string
		Limit              string `json:"credit_limit"`
	}
	var account figures
	var list, overview, customer struct{ Items, Accounts []figures }
	w.Get("/v1/accounts/"+s.Account, &account)
	w.Get("/v1/accounts?customer="+s.Customer, &list)
	w.Get("/v1/customers/"+s.Customer+"/overview", &overview)
	w.Get("/v1/customers/"+s.Customer, &customer)
	c := w.credit(s)
	if !c.Postpaid {
		c.CreditLimit = ""
	}
	for i, got := range []figures{account, list.Items[0], overview.Accounts[0], customer.Accounts[0], {c.Balance, c.Available, c.CreditLimit}} {
		if text := got.Balance + ", " + got.Limit + ", " + got.Available; text != want {
			t.Errorf("view %d shows %s, want %s", i, text, want)
		}
	}
}

func TestPostpaid(t *testing.T) {
	t.Parallel()
	w := postpaidWorld{testkit.Start(t)}
	step(t, w.World, "billing", func(t *testing.T) { testBilling(t, w) }) // first, while no second person can approve net prices
	for name, test := range map[string]func(*testing.T, postpaidWorld){
		"small": testSmallLimit, "limit": testLimit, "classes": testClasses, "adjustments": testAdjustments, "approval": testApproval, "pages": testPages,
	} {
		step(t, w.World, name, func(t *testing.T) { test(t, w) })
	}
	step(t, w.World, "promise", func(t *testing.T) { testPromise(t, w) }) // last, because it moves the clock
}

func testLimit(t *testing.T, w postpaidWorld) {
	s := w.Subscriber("Lena Limit", "lena", "north", "10.00")
	w.expect(t, s, "10.00, , 10.00")
	w.Post(route(s, "credit-limit"), `{"amount":"100.00","kind":"fixed"}`, nil)
	w.expect(t, s, "10.00, 100.00, 110.00")
	w.Post(route(s, "adjustments"), adjustment("manual_charge", "70"), nil)
	w.expect(t, s, "-60.00, 100.00, 40.00")
	w.Post(route(s, "credit-limit"), `{}`, nil)
	w.expect(t, s, "-60.00, 50.00, 0.00")
	w.Post(route(s, "prepaid"), `{}`, nil)
	w.Post("/v1/deposits", map[string]string{"account": s.Account, "amount": "65", "method": "cash"}, nil)
	w.expect(t, s, "5.00, , 5.00")

	var payments api.List[struct{ Amount string }]
	var activity struct{ Rows []struct{ Kind string } }
	w.Get("/v1/payments?customer="+s.Customer, &payments)
	if w.Get(route(s, "activity"), &activity); len(payments.Items) != 2 || fmt.Sprint(activity.Rows) != "[{payment} {manual_charge} {payment}]" {
		t.Errorf("a limit shows as money: %+v, %+v", payments.Items, activity.Rows)
	}
	for _, amount := range []string{"", "-1", "ten", "1.001", "99999999999999999999"} {
		if got := w.Refused(400, post, route(s, "credit-limit"), map[string]string{"amount": amount}); got.Field != "amount" {
			t.Errorf("%s: %+v", amount, got)
		}
	}
	w.Refused(404, post, "/v1/accounts/nobody/credit-limit", `{"amount":"1"}`)
	w.User("limit-agent", access.Agent).Refused(403, post, route(s, "credit-limit"), `{"amount":"1"}`)
}

func testSmallLimit(t *testing.T, w postpaidWorld) {
	s := w.Subscriber("Sam Small", "sam", "north", "")
	var sub struct{ Offering string }
	w.Get("/v1/subscriptions/"+s.Subscription, &sub)
	fees := []tariff.Recurring{{Price: 59_900_000, Every: tariff.Period{Unit: tariff.Month, Count: 1}}}
	for body, listed := range map[string]bool{
		`{"amount":"59.89","kind":"fixed"}`: true, `{"amount":"59.90","kind":"fixed"}`: false,
		`{"amount":"50.00","kind":"usage"}`: false,
	} {
		w.Post(route(s, "credit-limit"), body, nil)
		report, err := store.Read(t.Context(), w.Env.DB, "test", func(ctx context.Context, tx store.Tx) (fixedlimit.Report, error) {
			return fixedlimit.TooSmall(ctx, tx, w.Env, sub.Offering, fees, 100)
		})
		found := slices.Contains(report.Accounts, fixedlimit.Account{ID: s.Account, Limit: 59_890_000, Needed: 59_900_000})
		named := slices.ContainsFunc(report.Accounts, func(a fixedlimit.Account) bool { return a.ID == s.Account })
		if err != nil || found != listed || named != listed || report.Count != len(report.Accounts) {
			t.Errorf("%s: %+v, %v", body, report, err)
		}
	}
	if got := w.Refused(400, post, route(s, "credit-limit"), `{"kind":"soft"}`); got.Field != "kind" {
		t.Errorf("an unknown kind: %+v", got)
	}
}

func testClasses(t *testing.T, w postpaidWorld) {
	s := w.Subscriber("Clara Class", "clara", "north", "")
	w.Post("/v1/credit-classes", `{"id":"students","name":"Students","limit":"15"}`, nil)
	w.Post("/v1/credit-classes", `{"id":"dinars","name":"Dinars","currency":"KWD","limit":"1.500"}`, nil)
	w.Post(route(s, "credit-limit"), `{"class":"students"}`, nil)
	w.Post("/v1/credit-classes", `{"id":"students","name":"Students","limit":"25"}`, nil)
	w.expect(t, s, "0.00, 15.00, 15.00")
	w.Refused(409, post, route(s, "promised-payment"), `{"amount":"1"}`)
	w.Refused(409, post, route(s, "credit-limit"), `{"class":"dinars"}`)
	w.Refused(400, post, route(s, "credit-limit"), `{"class":"none"}`)
	w.Refused(400, post, "/v1/credit-classes", `{"id":"x","name":"X","limit":"1","promise_amount":"5"}`)

	w.Post("/v1/customers", `{"id":"firm","kind":"company","name":"Firm"}`, nil)
	w.Post("/v1/accounts", `{"id":"firm-1","customer":"firm","currency":"JPY"}`, nil)
	var got postpaid.AccountCredit
	w.Refused(409, post, "/v1/accounts/firm-1/credit-limit", `{}`)
	if w.Post("/v1/accounts/firm-1/credit-limit", `{"amount":"5000"}`, &got); !got.Postpaid ||
		got.Available != "5000.00" || got.Class.ID != postpaid.BusinessClass {
		t.Errorf("an account in another currency, without a subscription: %+v", got)
	}
}

func testPromise(t *testing.T, w postpaidWorld) {
	s, path := w.Subscriber("Pavel Promise", "pavel", "north", ""), "promised-payment"
	w.Refused(400, post, route(s, path), `{"amount":"30.01"}`)
	w.Refused(400, post, route(s, path), `{"amount":"20","days":6}`)
	w.User("promise-agent", access.Agent).Post(route(s, path), `{"amount":"20","days":3}`, nil)
	w.expect(t, s, "0.00, , 20.00")
	w.Refused(409, post, route(s, path), `{"amount":"5"}`)
	w.Post(route(s, "adjustments"), adjustment("manual_charge", "12"), nil)

	w.Pass(3 * day)
	testkit.Eventually(t, "the promised payment expires", func() bool { return w.credit(s).Promised == "" })
	w.expect(t, s, "-12.00, , 0.00")
	if got := w.Refused(409, post, route(s, path), `{"amount":"20"}`); !strings.Contains(got.Message, "too early") {
		t.Errorf("within the interval: %+v", got)
	}
	w.Pass(27 * day)
	w.Refused(409, post, route(s, path), `{"amount":"12"}`)
	w.Post(route(s, path), `{"amount":"20"}`, nil)
	w.expect(t, s, "-12.00, , 8.00")
	w.Post(route(s, path+"/cancel"), `{}`, nil)
	w.expect(t, s, "-12.00, , 0.00")
}

func testAdjustments(t *testing.T, w postpaidWorld) {
	s := w.Subscriber("Adam Adjust", "adam", "north", "")
	path := route(s, "adjustments")
	for range 2 {
		w.Do(post, path, "visit", adjustment("manual_charge", "40"))
	}
	w.Refused(409, post, path, adjustment("write_off", "40.01"))
	w.Post(path, adjustment("write_off", "40"), nil)
	w.Post(path, adjustment("manual_credit", "9"), nil)
	w.Post(route(s, "credit-limit"), `{"amount":"100"}`, nil)
	w.Post(path, adjustment("manual_charge", "4"), nil)
	w.expect(t, s, "5.00, 100.00, 105.00")
	w.Refused(400, post, path, adjustment("late_fee", "1"))
	w.Refused(400, post, path, adjustment("manual_charge", "0"))
	w.Refused(400, post, path, `{"kind":"manual_charge","amount":"1","reason":" "}`)

	var first, rest api.List[postpaid.ManualAdjustment]
	w.Get(path+"?limit=3", &first)
	w.Get(path+"?after="+first.Next, &rest)
	var got []string
	for _, a := range slices.Concat(first.Items, rest.Items) {
		got = append(got, a.Kind+" "+a.Amount)
	}
	if want := "manual_charge 4.00, manual_credit 9.00, write_off 40.00, manual_charge 40.00"; strings.Join(got, ", ") != want {
		t.Errorf("the list is %v", got)
	}
}

func testBilling(t *testing.T, w postpaidWorld) {
	s := w.Subscriber("Nina Net", "nina", "north", "")
	charge := map[string]string{"kind": "manual_charge", "amount": "6", "reason": "cable", "tax_code": "STD"}
	if got := w.Refused(400, post, route(s, "adjustments"), charge); got.Field != "tax_code" {
		t.Errorf("a code without a rate: %+v", got)
	}
	w.Post("/v1/taxes", `{"code":"STD","percent":"20%"}`, nil)
	w.Post(route(s, "adjustments"), charge, nil)

	w.Post(route(s, "credit-limit"), `{"amount":"50","kind":"fixed"}`, nil)
	w.Post("/v1/subscriptions", map[string]string{"account": s.Account, "home": "north", "login": "nina-2", "password": "secret", "offering": "metered"}, nil)
	w.Post("/v1/billing/tax/net-prices", `{"offering":"metered","net":true}`, nil)
	w.Refused(409, post, route(s, "prepaid"), `{}`)
	w.expect(t, s, "-6.00, 50.00, 44.00")
}

func testApproval(t *testing.T, w postpaidWorld) {
	s, finance := w.Subscriber("Olga Over", "olga", "north", ""), w.User("approval-finance", access.Finance)
	got := finance.Do(post, route(s, "adjustments"), "", adjustment("manual_credit", "10000.01"))
	var held struct{ Proposal struct{ ID string } }
	if err := json.Unmarshal([]byte(got.Body), &held); err != nil || got.Status != http.StatusAccepted {
		t.Fatalf("above the limit: %+v", got)
	}
	w.expect(t, s, "0.00, , 0.00")
	if page := w.Page(w.User("approval-admin", access.Admin), "/console/approvals").Text(); !strings.Contains(page, "Credit 10,000.01") {
		t.Errorf("the inbox says: %s", page)
	}
	w.Post("/v1/proposals/decide", map[string]string{"id": held.Proposal.ID, "outcome": "approved"}, nil)
	w.expect(t, s, "10000.01, , 10000.01")
}

func testPages(t *testing.T, w postpaidWorld) {
	s, u := w.Subscriber("Paula Page", "paula", "north", ""), w.User("pages-finance", access.Finance)
	base := "/console/customers/" + s.Customer
	shows := func(p testkit.Page, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if !strings.Contains(p.Text(), text) || strings.Contains(p.Body, "<script>x") {
				t.Errorf("status %d, and %q is not in: %s", p.Status, text, p.Text())
			}
		}
	}
	limit := []string{"mode", "postpaid", "class", "trusted", "_key", "limit"}
	shows(w.SubmitPage(u, base+"/credit-limit", limit...), "New limit", "200.00")
	shows(w.SubmitPage(u, base+"/credit-limit", append(limit, "amount", "1.234")...), "too many decimals")
	w.SubmitPage(u, base+"/credit-limit", append(limit, "_step", "confirm")...)
	for range 2 {
		w.SubmitPage(u, base+"/adjust", "kind", "manual_charge", "amount", "15", "reason", "<script>x</script>", "_key", "charge", "_step", "confirm")
	}
	w.SubmitPage(u, base+"/promised-payment", "amount", "10", "days", "2", "_key", "promise")
	w.expect(t, s, "-15.00, 200.00, 210.00")
	shows(w.Page(u, base+"/credit"), "Postpaid", "On usage only", "Trusted", "Manual charge", "End promised payment", "210.00")
	shows(w.Page(u, base+"/history"), "Credit limit set to 200.00", "Promised payment of 10.00", "Manual charge")
	shows(w.Page(u, base+"/statement"), "Manual charge")
	w.SubmitPage(u, base+"/end-promise", "_key", "end")
	w.expect(t, s, "-15.00, 200.00, 200.00")

	class := []string{"id", "vip", "name", "VIP", "limit", "900", "promise_amount", "50", "promise_days", "7"}
	w.SubmitPage(u, "/console/credit-classes/edit", append(class, "_key", "class")...)
	shows(w.SubmitPage(u, "/console/credit-classes/edit", append(class, "_key", "again")...), "Another class has this code.")
	shows(w.Page(u, "/console/credit-classes"), "VIP", "900.00", "for 7 days")
}

//meridian:deep
func TestBrowserCredit(t *testing.T) {
	w := postpaidWorld{testkit.Start(t)}
	s, b := w.Subscriber("Anna Petrova", "anna", "north", "12.00"), w.Browser(access.Finance)
	b.Open("/console/customers/" + s.Customer + "/credit-limit")
	b.Check("credit-limit")
	b.Fill("Credit limit", "120")
	b.Click("Continue")
	b.Click("Apply")
	b.Click("Add adjustment")
	b.Tick("Manual charge", true)
	b.Fill("Amount with tax", "45")
	b.Fill("Reason", "Technician's visit")
	b.Click("Continue")
	b.Axe()
	b.Screenshot("credit-adjust")
	b.Click("Book 45.00")
	b.See("The adjustment was booked.", "33.00", "120.00 EUR available") // a charge that is not due leaves the limit alone
	b.Check("credit")
	b.Open("/console/credit-classes")
	b.Check("credit-classes")
}
