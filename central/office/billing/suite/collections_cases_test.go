package suite_test

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

// Kill Bill's issues 1997 and 687.
func TestAPaidServiceIsNotSuspendedForAnothersDebt(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	internet := f.Subscriber("Anna", "internet", "north", "")
	var tv struct{ ID string }
	f.Post("/v1/subscriptions", body{"account": internet.Account, "home": "north", "login": "tv", "password": "secret", "offering": "home"}, &tv)
	f.bill(internet.Account, internet.Subscription, "6000.00")
	f.pay(internet.Account, "6000.00")
	f.bill(internet.Account, tv.ID, "300.00")
	f.policy(`{"days":10,"action":"suspend"}`)

	f.run("2027-03-10")
	f.want(internet.Account, "300.00")
	f.run("2027-03-11")
	f.want(internet.Account, "300.00 suspend tv")
	f.wantOrders(tv.ID, "pause")
	f.setDay("2027-03-12")
	f.pay(internet.Account, "299.99")
	f.want(internet.Account, "0.01 suspend tv")
	f.pay(internet.Account, "0.01")
	f.want(internet.Account, "0.00")
	f.wantOrders(tv.ID, "pause resume")
	f.wantOrders(internet.Subscription, "")
}

// The run picks two accounts, and its transaction for the first takes a snapshot in which the invoice is unpaid. Then both
// are paid: one during its transaction, and one before it. The run waits for that where it reads the clock.
func TestAPaymentRacesTheRun(t *testing.T) {
	t.Parallel()
	var racing atomic.Bool
	paid := make(chan struct{})
	f := startCollections(t, "2027-03-01", func(c *central.Config) {
		now := c.OfficeClock
		c.OfficeClock = func() time.Time {
			if testkit.CalledFrom("collections.(*Service).collect(") {
				racing.Store(true)
				select {
				case <-paid:
				case <-t.Context().Done():
				}
			}
			return now()
		}
	})
	anna, boris := f.Subscriber("Anna", "anna", "north", ""), f.Subscriber("Boris", "boris", "north", "")
	f.bill(anna.Account, anna.Subscription, "300.00")
	f.bill(boris.Account, boris.Subscription, "300.00")
	f.policy(`{"days":10,"action":"remind"},{"days":10,"action":"slow_down","speed_kbps":512},{"days":10,"action":"suspend"}`)
	f.Await("no earlier run is under way", f.idle)

	f.setDay("2027-03-11")
	f.Post("/v1/collections/runs", body{}, nil)
	f.Await("the run has taken its snapshot", racing.Load)
	f.pay(anna.Account, "300.00")
	f.pay(boris.Account, "300.00")
	close(paid)
	f.Await("the runs are done", f.idle)
	f.Equal("accounts that the run picked", f.Number(`SELECT max(done) FROM jobs WHERE kind = $1`, collections.RunJob), 2)

	for _, s := range []testkit.Subscriber{anna, boris} {
		f.want(s.Account, "0.00")
		f.wantOrders(s.Subscription, "")
		if told := f.events(s.Account); len(told) != 0 {
			t.Errorf("a customer who has paid is told %v", told)
		}
	}
}

// Invoice Ninja's issues 2330 and 7790.
func TestALateFeeAndAReminderComeOnce(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	s := f.Subscriber("Anna", "anna", "north", "")
	v := f.bill(s.Account, s.Subscription, "1000.00")
	f.policy(`{"days":1,"action":"late_fee","percent":"10"},{"days":1,"action":"remind"},{"days":5,"action":"suspend"}`)
	f.run("2027-03-02", testkit.Serve(t, f.Config))
	f.run("2027-03-02", slices.Repeat([]*testkit.Centre{f.Centre}, 21)...)

	f.want(s.Account, "1100.00 late_fee")
	a := f.account(s.Account)
	if len(a.Invoices) != 2 || a.Invoices[0].ID != v.ID || !a.Invoices[1].LateFee || a.Invoices[1].Overdue != "100.00" {
		t.Fatalf("the documents are %+v", a.Invoices)
	}
	var invoice struct{ Total string }
	var credit struct{ Balance string }
	f.Get("/v1/invoices/"+v.ID, &invoice)
	if f.Get("/v1/accounts/"+s.Account+"/credit", &credit); invoice.Total != "1000.00" || credit.Balance != "-1100.00" {
		t.Errorf("the invoice is over %s, and the balance is %s", invoice.Total, credit.Balance)
	}
	// The suspension would fall on a Saturday.
	reminder := map[string]string{"action": "remind", "amount": "1100000000", "invoices": v.Number + ", " + a.Invoices[1].Number,
		"due": "2027-03-01", "days": "1", "next_action": "suspend", "next_date": "2027-03-08"}
	if told := f.events(s.Account); len(told) != 2 || told[0]["fee"] != "100.00" || !maps.Equal(told[1], reminder) {
		t.Errorf("the events are %v, want a fee and %v", told, reminder)
	}
}

// Kill Bill's cases B028 and B029. Its states OD1, OD2 and OD3 are a reminder, a suspension and a hand-over here.
// The region credits the blocked days: TestSuspensionForDebtCreditsTheBlockedDays in edge/fsm has that amount.
func TestStagesFollowTheEarliestUnpaidInvoice(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2012-05-31")
	s := f.Subscriber("Anna", "anna", "north", "")
	f.bill(s.Account, s.Subscription, "249.95")
	f.policy(`{"days":30,"action":"remind"},{"days":40,"action":"suspend"},{"days":50,"action":"agency"}`)
	for _, c := range []struct{ day, want string }{
		{"06-08", "249.95"}, {"06-16", "249.95"}, {"06-24", "249.95"}, {"06-29", "249.95"},
		{"06-30", "249.95 remind"}, {"07-02", "499.90 remind"}, {"07-08", "499.90 remind"}, {"07-09", "499.90 remind"},
		{"07-10", "499.90 suspend anna"}, {"07-16", "499.90 suspend anna"}, {"07-18", "499.90 suspend anna"}, {"07-20", "499.90 agency anna"},
	} {
		f.run("2012-" + c.day)
		if f.want(s.Account, c.want); c.day == "06-30" {
			f.bill(s.Account, s.Subscription, "249.95")
		}
	}
	f.pay(s.Account, "499.90")
	f.want(s.Account, "0.00")
	f.wantOrders(s.Subscription, "pause resume")
	var recall struct{ Items []collections.Handover }
	if f.Get("/v1/collections/handovers?state=paid", &recall); len(recall.Items) != 1 {
		t.Errorf("to recall from the agency: %+v", recall.Items)
	}
}

func TestPromisesAndHoldsStopTheSteps(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	promised, held := f.Subscriber("Anna", "anna", "north", ""), f.Subscriber("Boris", "boris", "north", "")
	f.bill(promised.Account, promised.Subscription, "20.00")
	f.bill(held.Account, held.Subscription, "20.00")
	f.policy(`{"days":1,"action":"suspend"},{"days":2,"action":"late_fee","fee":"5.00"}`)
	f.run("2027-03-02")
	f.want(promised.Account, "20.00 suspend anna")
	f.want(held.Account, "20.00 suspend boris")

	f.Post("/v1/accounts/"+promised.Account+"/promised-payment", body{"amount": "25.00", "days": 2}, nil)
	f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/accounts/"+held.Account+"/collection-holds", body{"reason": "In hospital", "until": "2027-03-01"})
	f.Post("/v1/accounts/"+held.Account+"/collection-holds", body{"reason": "In hospital", "until": "2027-03-03"}, nil)
	for account, cause := range map[string]string{promised.Account: "promise", held.Account: "hold"} {
		f.want(account, "20.00 suspend "+cause)
		if !slices.ContainsFunc(f.events(account), func(e map[string]string) bool { return e["undone"] == "suspend" && e["cause"] == cause }) {
			t.Errorf("no restoration by a %s in %v", cause, f.events(account))
		}
	}
	f.run("2027-03-03")
	f.want(promised.Account, "20.00 suspend promise")
	f.want(held.Account, "20.00 suspend hold")

	f.run("2027-03-05")
	f.want(promised.Account, "25.00 suspend anna")
	f.want(held.Account, "25.00 suspend boris")
	f.wantOrders(held.Subscription, "pause pause resume")

	f.Post("/v1/collections/policies", `{"class":"standard","active":false,"steps":[]}`, nil)
	f.run("2027-03-05")
	f.want(held.Account, "25.00 suspend policy")
	f.wantOrders(held.Subscription, "pause pause resume resume")
}

func TestBadPoliciesAreRefused(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	for _, c := range []struct{ field, rest string }{
		{"steps", `"steps":[]`},
		{"minimum", `"minimum":"-1","steps":[{"days":1,"action":"remind"}]`},
		{"steps[0].days", `"steps":[{"days":-1,"action":"remind"}]`},
		{"steps[0].action", `"steps":[{"days":1,"action":"restore"}]`},
		{"steps[1].days", `"steps":[{"days":5,"action":"remind"},{"days":4,"action":"remind"}]`},
		{"steps[0].fee", `"steps":[{"days":1,"action":"late_fee"}]`},
		{"steps[0].fee", `"steps":[{"days":1,"action":"late_fee","fee":"0.001"}]`},
		{"steps[0].fee", `"steps":[{"days":1,"action":"remind","fee":"1.00"}]`},
		{"steps[0].percent", `"steps":[{"days":1,"action":"late_fee","percent":"101"}]`},
		{"steps[0].speed_kbps", `"steps":[{"days":1,"action":"slow_down"}]`},
		{"steps[1].action", `"steps":[{"days":1,"action":"suspend"},{"days":2,"action":"suspend"}]`},
		{"steps[1].action", `"steps":[{"days":1,"action":"suspend"},{"days":2,"action":"write_off"}]`},
		{"steps[1].action", `"steps":[{"days":1,"action":"write_off"},{"days":2,"action":"remind"}]`},
		{"agency", `"agency":" ","steps":[{"days":1,"action":"agency"}]`},
	} {
		got := f.Do(http.MethodPost, "/v1/collections/policies", f.Env.NewID(), `{"class":"standard","active":true,`+c.rest+`}`)
		if got.Status != http.StatusBadRequest || !strings.Contains(got.Body, `"`+c.field+`"`) {
			t.Errorf("%s: status %d, want an error in %s: %s", c.rest, got.Status, c.field, got.Body)
		}
	}
	f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/collections/policies", `{"class":"nobody","active":false,"steps":[]}`)
	if stored := f.Texts(`SELECT class FROM collection_policies`); len(stored) != 0 {
		t.Errorf("stored policies: %v", stored)
	}
}

func TestAConsolidatedInvoiceNeedsAllItsRegions(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	payer, branch := f.Subscriber("Head office", "head", "north", ""), f.Subscriber("Branch", "branch", "south", "")
	own := f.bill(payer.Account, payer.Subscription, "20.00")
	joint, err := store.Run(t.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		v := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: payer.Account, Currency: "EUR", Due: f.Env.Now(),
			Lines: []invoices.Line{
				{Kind: invoices.LineManual, Account: branch.Account, Subscription: branch.Subscription,
					Description: "Service", Amount: 700 * money.Micro},
			}}
		return v, f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	testkit.Must(f.T, err)
	f.policy(`{"days":1,"action":"remind"}`)
	f.run("2027-03-02")
	var h collections.CollectionHold
	f.Post("/v1/invoices/"+joint.ID+"/disputes", body{"amount": "100.00", "reason": "No signal"}, &h)
	f.want(payer.Account, "620.00 remind")

	user := f.User("nora", access.Finance, "north")
	var a collections.AccountCollections
	user.Get("/v1/accounts/"+payer.Account+"/collections", &a)
	if a.Overdue != "20.00" || a.Disputed != "" || len(a.Invoices) != 1 || len(a.Steps) != 1 || a.Steps[0].Invoice != own.ID || len(a.Holds) != 0 {
		t.Errorf("the user sees %+v", a)
	}
	var debtors struct{ Items []collections.Debtor }
	if user.Get("/v1/collections/debtors", &debtors); len(debtors.Items) != 1 || debtors.Items[0].Overdue != "20.00" {
		t.Errorf("the user's debtors are %+v", debtors.Items)
	}
	release := "/v1/accounts/" + payer.Account + "/collection-holds/" + h.ID + "/release"
	user.Refused(http.StatusForbidden, http.MethodPost, release, body{})
	f.want(payer.Account, "620.00 remind")
	f.User("both", access.Finance, "north", "south").Post(release, body{}, nil)
	f.want(payer.Account, "720.00 remind")
}
