package suite_test

import (
	"flag"
	"fmt"
	"net/http"
	"runtime"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/journal"
	"meridian/internal/takeover/pack"
)

var companyLines = flag.Int("company-lines", 200, "lines of the larger account in TestWorkOnOneAccount")

// companyRows is one account with an add-on for each line. Of ten services, one is paused and one has given notice.
// Every tenth line has a next plan.
func companyRows(lines int) []any {
	rows := []any{
		pack.Plan{ID: "tv", Price: 5 * eur, Service: "tv", AddOn: true}, pack.Plan{ID: "fast", Price: 30 * eur},
		pack.Customer{ID: "firm", Name: "Firm"}, pack.Account{ID: "firm", Customer: "firm", Postpaid: true},
	}
	for i := range 2 * lines {
		s := pack.Subscription{ID: fmt.Sprintf("s%05d", i), Account: "firm", Plan: "tv", PaidUntil: nextYear(4, 1)}
		if i >= lines {
			s.Plan, s.Login, s.Password = "p", s.ID, "secret"
		}
		switch {
		case i%10 == 1:
			s.Status = "paused"
		case i%10 == 2:
			s.EndsAt = nextYear(6, 1)
		case i%10 == 3 && i >= lines:
			s.NextPlan, s.NextPlanAt = "fast", nextYear(5, 1)
		}
		rows = append(rows, s)
	}
	return rows
}

type cost struct {
	step  string
	bytes uint64
}

// companyCosts takes one account from its package to an invoice, and returns the memory that each step allocates.
func companyCosts(t *testing.T, lines int) (costs []cost) {
	w := testkit.StartAt(t, nextYear(3, 16))
	f := newBranch(t, w.Centre, "firm")
	measure := func(step string, do func()) {
		var before, after runtime.MemStats
		began := time.Now()
		runtime.ReadMemStats(&before)
		do()
		runtime.ReadMemStats(&after)
		costs = append(costs, cost{step, after.TotalAlloc - before.TotalAlloc})
		t.Logf("%s: %d kB, %v", step, costs[len(costs)-1].bytes>>10, time.Since(began).Round(time.Millisecond))
	}
	measure("package", func() { f.uploadRows(nextYear(3, 14), companyRows(lines)) })
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.waiveAll()
	measure("dry run", func() { f.Equal("the dry run passes", f.run("/dry-runs", "{}").Result.Passed, true) })
	measure("import", func() { f.run("/waves", everyone) })
	f.Equal("services", w.Number(`SELECT count(*) FROM subscriptions`), 2*lines)

	account, customer := w.Text(`SELECT id FROM accounts`), w.Text(`SELECT id FROM customers`)
	line := w.Text(`SELECT id FROM subscriptions WHERE login = $1`, fmt.Sprintf("s%05d", 2*lines-1))
	clerk, me := w.User("clerk", access.Admin), portaltest.New(t, w.Centre).SignIn(customer)
	pages := func(when string) {
		for _, path := range []string{"", "/service?service=" + line, "/history"} {
			measure("the customer's page "+path[:min(len(path), 8)]+when, func() {
				f.Equal(path, w.Page(clerk, "/console/customers/"+customer+path).Status, http.StatusOK)
			})
		}
		for _, path := range []string{"/my/", "/my/services"} {
			measure(path+when, func() { f.Equal(path, me.Page(path).Status, http.StatusOK) })
		}
		measure("timeline"+when, func() { w.Get("/v1/subscriptions/"+line+"/timeline", nil) })
		measure("next bill"+when, func() { w.Get("/v1/accounts/"+account+"/next-bill", nil) })
		measure("preview"+when, func() { w.Get("/v1/subscriptions/"+line+"/order-preview?offering=home", nil) })
	}
	pages("")
	measure("payment", func() { w.Post("/v1/deposits", body{"account": account, "amount": "100.00", "method": "import"}, nil) })

	w.SetClock(nextYear(4, 2))
	var fees []journal.Entry
	offerings := w.Texts(`SELECT offering FROM subscriptions ORDER BY id`)
	for i, id := range w.Texts(`SELECT id FROM subscriptions ORDER BY id`) {
		fees = append(fees, journal.Entry{
			Kind: journal.KindOwed, At: nextYear(4, 1).UnixMicro(), Account: account, Subscription: id, Unit: "EUR",
			Bucket: account + "/cash", Amount: 5 * eur, Quantity: 30 * 86400, Offering: offerings[i], Version: 1,
			Ref: fmt.Sprintf("%s/fee/%d", id, nextYear(4, 1).Unix()),
		})
	}
	measure("fees", func() { w.Settle("north", fees...) })
	var invoice struct{ Total string }
	measure("invoice", func() { w.Post("/v1/accounts/"+account+"/invoices", body{}, &invoice) })
	f.Equal("the invoice", invoice.Total, fmt.Sprintf("%d.00", 10*lines))
	pages(", billed")
	measure("plan change", func() {
		w.Post("/v1/orders", body{"subscription": line, "action": "change_offering", "offering": "home"}, nil)
	})
	return costs
}

// It counts the allocations of the whole process, so it runs alone.
//
//meridian:deep
func TestWorkOnOneAccountGrowsInStepWithItsServices(t *testing.T) {
	var costs [2][]cost
	for i, lines := range []int{*companyLines / 10, *companyLines} {
		if !t.Run(fmt.Sprint(lines, " lines"), func(t *testing.T) { costs[i] = companyCosts(t, lines) }) {
			return
		}
	}
	const background = 20 << 20 // what the centre's jobs may allocate during a step
	for i, small := range costs[0] {
		if large := costs[1][i]; large.bytes > 15*small.bytes+background {
			t.Errorf("%s: %d kB, and %d kB for ten times the services", small.step, small.bytes>>10, large.bytes>>10)
		}
	}
}
