package suite_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

func nextYear(month time.Month, day int) time.Time {
	return time.Date(time.Now().Year()+1, month, day, 0, 0, 0, 0, time.UTC)
}

// billed is a postpaid subscriber of the plan p, whose last invoice has paid for March.
type billed struct {
	pack.Subscription
	account pack.Account
	last    pack.Invoice
}

func billedRows(id string, change func(*billed), morePlans ...string) []any {
	b := billed{service(id), pack.Account{ID: id, Customer: id, Postpaid: true},
		pack.Invoice{ID: id, Account: id, Date: nextYear(3, 1), Total: 20 * eur}}
	b.PaidUntil = nextYear(4, 1)
	change(&b)
	rows := []any{pack.Customer{ID: id, Name: "Customer " + id}, b.account, b.Subscription, b.last}
	for _, plan := range morePlans {
		b.ID, b.Login, b.Plan = id+plan, id+plan, plan
		rows = append(rows, b.Subscription)
	}
	return rows
}

func (b *billed) inArrears(status string, month time.Month) {
	b.Arrears, b.Status, b.PaidUntil = true, status, nextYear(month, 1)
}

// billedBranch is extracted on 14 March and grandfathered on the 16th. The plan cheap is mapped to home.
func billedBranch(t *testing.T, rows ...[]any) *branch {
	w := testkit.StartAt(t, nextYear(3, 16))
	f := newBranch(t, w.Centre, "bills")
	f.uploadRows(nextYear(3, 14), append(rows, []any{
		pack.Plan{ID: "cheap", Price: 15 * eur},
		pack.Plan{ID: "net", Price: 100 * eur, PricePerMB: eur / 1000, NetPrice: true, TaxRate: "23"},
		pack.Plan{ID: "tv", Price: 50 * eur, NetPrice: true, TaxRate: "8", Service: "tv", AddOn: true},
	})...)
	f.Post(f.path+"/plans", branches.MapRequest{Plan: list[branches.Plan](f, f.path+"/plans")[1].Key, Offering: "home"}, nil)
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.waiveAll()
	return f
}

// dryRunOutcomes returns each account's errors, or else the cause and the amounts of its next bills.
func (f *branch) dryRunOutcomes() map[string]string {
	out := map[string]string{}
	for _, p := range f.problems(f.run("/dry-runs", "{}")) {
		if p.Severity == branches.Error && p.Remedy != "" {
			out[p.Account] += p.Message + "; "
		}
	}
	type row struct {
		Source, Cause string
		Next          []struct{ Day, Total string }
	}
	for _, r := range list[row](f, f.path+"/bills") {
		out[r.Source] = r.Cause
		for _, b := range r.Next {
			out[r.Source] += fmt.Sprintf(", %s %s", b.Day[len("2000-"):], b.Total)
		}
	}
	return out
}

//meridian:deep
func TestADryRunForecastsBillsOrRefuses(t *testing.T) {
	t.Parallel()
	const usual, uncharged = ", 04-01 20.00, 05-01 20.00, 06-01 20.00", "would never be charged"
	const late = "other_day, 04-15 40.00, 05-15 20.00, 06-15 20.00"
	cases := []struct {
		want   string
		change func(*billed)
	}{
		{"equal" + usual, func(*billed) {}},
		{"other_price" + usual, func(b *billed) { b.Plan, b.last.Total = "cheap", 15*eur }},
		{"unexplained" + usual, func(b *billed) { b.last.Total = 17 * eur }},
		{"discount_ends, 04-01 10.00, 05-01 20.00, 06-01 20.00", func(b *billed) {
			b.inArrears("", 3)
			b.DiscountPercent, b.DiscountUntil, b.last.Total = "50", nextYear(4, 1), 10*eur
		}},
		{"discount_ends" + usual, func(b *billed) {
			b.inArrears("", 3)
			b.DiscountPercent, b.DiscountUntil, b.last.Total = "50", nextYear(3, 1), 10*eur
		}},
		{late, func(b *billed) { b.PaidUntil, b.last.Date = nextYear(3, 15), nextYear(2, 15) }},
		{late, func(b *billed) { b.Arrears, b.PaidUntil, b.last.Date = true, nextYear(2, 15), nextYear(2, 15) }},
		{uncharged, func(b *billed) { b.inArrears("paused", 3); b.PausedUntil = nextYear(3, 15) }},
		{uncharged, func(b *billed) { b.inArrears("", 3); b.EndsAt = nextYear(3, 15) }},
		{uncharged, func(b *billed) { b.inArrears("", 1); b.EndsAt = nextYear(3, 15) }},
		{"stopped, 05-01 10.00, 06-01 20.00, 07-01 20.00", func(b *billed) { // its finding is waived
			b.inArrears("paused", 1)
			b.PausedUntil = nextYear(4, 16)
		}},
		{"04-01 20.00, 05-01 20.00", func(b *billed) { b.PaidUntil, b.account.BillingDay = nextYear(3, 15), 1 }},
		{"more than a period ago", func(b *billed) { b.inArrears("", 1) }},
		{"billing_day", func(b *billed) { b.account.BillingDay = 32 }},
		{"days_to_pay", func(b *billed) { b.account.DaysToPay = "366" }},
		{"days_to_pay", func(b *billed) { b.account.DaysToPay = "soon" }},
		{"plan is not in the package", func(b *billed) { b.Plan = "untaxed" }},
		{"plan is not in the package", func(b *billed) { b.Plan = "overtaxed" }},
	}
	rows := [][]any{
		{pack.Plan{ID: "untaxed", Price: eur, NetPrice: true}, pack.Plan{ID: "overtaxed", Price: eur, TaxRate: "123"}},
		billedRows("two", func(*billed) {}, "net", "tv"),
		billedRows("dormant", func(b *billed) { b.inArrears("paused", 1) }),
		billedRows("settled", func(b *billed) { b.inArrears("paused", 4) }),
		append(billedRows("cancelled", func(*billed) {}),
			pack.Invoice{ID: "wrong", Account: "cancelled", Date: nextYear(3, 5), Total: 300 * eur},
			pack.Invoice{ID: "note", Account: "cancelled", Date: nextYear(3, 6), Total: -300 * eur}),
	}
	for i, c := range cases {
		rows = append(rows, billedRows(fmt.Sprint("case", i), c.change))
	}
	f := billedBranch(t, rows...)
	got := f.dryRunOutcomes()
	f.Equal("after a cancelled invoice", got["cancelled"], "equal"+usual)
	for i, c := range cases {
		if text := got[fmt.Sprint("case", i)]; !strings.Contains(text, c.want) {
			t.Errorf("case %d: got %q, want %q", i, text, c.want)
		}
	}
	f.Contains(got["two"], "04-01 197.00") // 20.00, 123.00 and 54.00 for an add-on that follows either plan
	f.Want("stopped stopped", got["dormant"], got["settled"])

	f.Post("/v1/billing/settings", `{"scheduled":true}`, nil)
	got = f.dryRunOutcomes()
	for i, c := range cases {
		if c.want == late {
			c.want = "other_day, 03-17 20.00, 04-15 20.00, 05-15 20.00"
		}
		f.Contains(got[fmt.Sprint("case", i)], c.want)
	}
}

//meridian:deep
func TestEachPlanKeepsItsTaxInTheParallelRunAndTheStatement(t *testing.T) {
	t.Parallel()
	charge := func(kind string, day int, amount money.Amount) pack.Charge {
		return pack.Charge{ID: kind, Account: "a", Kind: kind, Time: nextYear(2, day), Amount: amount}
	}
	f := billedBranch(t, billedRows("a", func(b *billed) { b.Plan = "net" }, "tv"), []any{
		charge("fee", 1, (123+54)*eur), charge("usage", 6, 123*eur),
		pack.Session{Login: "a", Start: nextYear(2, 5), Stop: nextYear(2, 6), DownBytes: 100_000 << 20},
	})
	line := f.accounts(f.run("/parallel-runs", "{}"))["a"]
	f.Want("equal 300.00", line.Class, line.New)
	f.run("/waves", everyone)
	statements := f.run("/statements", `{"tax_percent":"19"}`).Result.Statements
	f.Equal("statements", len(statements), 2)
	for _, s := range statements {
		f.Want("150.00 150.00 150.00", s.Values["listed"], s.Values["agreed"], s.Values["charged"])
	}
}
