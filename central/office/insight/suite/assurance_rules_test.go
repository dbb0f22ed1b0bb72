package suite_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/testkit"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestAssurance(t *testing.T) {
	t.Parallel()
	w := newAssuranceWorld(t)
	w.healthy()
	if open := w.run(); len(open) > 0 {
		t.Errorf("a healthy installation has cases: %+v", open)
	}
	want := w.defects()
	var got []string
	paths := map[string]string{}
	for _, c := range w.run() {
		if c.Rule == "payment-to-unknown-account" {
			c.Subject = "line"
		}
		got, paths[c.Rule] = append(got, c.Rule+" "+c.Subject+" "+c.Amount), "/v1/assurance/cases/"+c.ID
		if p := w.Page(w.finance, "/console/assurance-cases/"+c.ID); !strings.Contains(p.Text(), c.Amount) ||
			c.Customer != "" && !strings.Contains(p.Text(), "Mx "+c.Customer) {
			t.Errorf("the page lacks the amount or the customer: %s", p.Text())
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	w.work(paths, len(want))
}

// discount stores one that Fay has given from today on.
func (w *assuranceWorld) discount(service string, d contract.Discount, days int) {
	d.From, d.Until = w.day.Unix(), w.day.AddDate(0, 0, days).Unix()
	testkit.Must(w.T, w.Env.DB.Do(w.T.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		return care.ImportDiscount(ctx, tx, w.Env, w.region, service, d, "loyal", "fay")
	}))
}

// healthy is ordinary life that comes close to the rules.
func (w *assuranceWorld) healthy() {
	w.line("testa", "home", 40, 10)
	w.quarantine(w.session("testa", "n1", 0, 1, 44*gb), 44*gb) // at full speed, and its Stop came again
	w.session("testa", "n2", 55, 1, gb)                        // redialled on another NAS
	w.line("family", "fast", 32)                               // two sessions are allowed, and the fee is two days late
	w.session("family", "n1", 115, 1, gb)                      // the next holder of the address
	w.session("family", "n2", 120, 2, gb)
	w.line("former", "metered")
	w.adjust("former", "manual_charge", "9")
	w.alter(`UPDATE subscriptions SET terminated = true, closed_at = $1 WHERE id = 'former'`, w.day.UnixMicro())
	w.pay("former", "9") // the final debt
	w.settle()
	w.Post("/v1/accounts/testa/invoices", body{}, nil)
	w.adjust("testa", "manual_credit", "2")
	w.discount("testa", contract.Discount{Offering: "home", Percent: tariff.Hundred}, 90)
	w.discount("family", contract.Discount{Offering: "fast", Percent: tariff.Hundred / 2}, 400)
	w.shift("100")
	w.statement(ownIBAN, "11")
}

// defects plants one for each rule. The south has 200 GB of traffic and 50.00 of usage charges, so 4 GB are worth 1.00.
func (w *assuranceWorld) defects() []string {
	w.region = "south"
	w.line("rider", "home", 80)
	w.session("rider", "s1", 0, 10, gb)
	w.line("idle", "home", 10)
	w.line("speedy", "home", 10)
	w.session("speedy", "s1", 0, 11, 90*gb)
	w.line("twice", "home", 10)
	w.session("twice", "s1", 0, 12, gb)
	w.session("twice", "s2", 20, 13, gb)
	w.line("debtor", "metered")
	w.session("debtor", "s1", 10, 10, 7*gb) // rider's device
	w.line("heavy", "metered")
	w.pay("heavy", "60")
	usage := w.session("heavy", "s1", 0, 14, 88*gb)
	usage.Usage.Seconds, usage.Usage.CumulativeSeconds = 36_000, 36_000
	w.charge(usage, 50*money.Micro)
	w.quarantine(usage, 90*gb)
	w.quarantine(usage, 96*gb)
	w.total("s2", 20*gb)
	w.line("test-7", "gratis")
	w.session("test-7", "s3", 0, 15, 12*gb)
	w.line("forever", "home")
	w.settle()

	w.alter(`DELETE FROM network_sessions WHERE nas = 's3'`)
	w.alter(`UPDATE subscription_status SET paid_until = $1 WHERE subscription = 'forever'`, w.day.AddDate(9, 0, 0))
	w.alter(`UPDATE payments SET amount = amount - 6000000 WHERE account = 'testa'`)
	w.adjust("debtor", "manual_charge", "45")
	w.Post("/v1/accounts/debtor/invoices", body{}, nil)
	w.Post("/v1/accounts/debtor/collection-holds", body{"reason": "a friend", "until": w.day.AddDate(0, 0, 20).Format("2006-01-02")}, nil)
	w.alter(`UPDATE invoices SET due_date = $1 WHERE account = 'debtor'`, w.day.Add(-95*day))
	w.alter(`UPDATE bank_imports SET created_at = $2 WHERE id = $1`, w.statement("DE89370400440532013000", "33"), w.day.Add(-8*day))
	for range 9 {
		w.adjust("idle", "manual_credit", "3")
	}
	w.discount("speedy", contract.Discount{Offering: "home", Percent: tariff.Hundred}, 1000)
	w.discount("twice", contract.Discount{Offering: "home", Amount: 19 * money.Micro}, 100)
	w.shift("87.50")
	w.pay("former", "14")
	w.pay("idle", "17")
	return []string{
		"adjustment-cluster fay 29.00", "balance-mismatch testa 6.00", "below-list-price gratis 20.00", "billed-never-online idle 20.00",
		"cash-difference 2 12.50", "duplicate-payment " + w.pay("idle", "17") + " 17.00", "endless-credit debtor 45.00", "endless-free-period forever 20.00",
		"foreign-bank-account DE89370400440532013000 33.00", "login-in-two-places twice 20.00", "nas-totals s2 5.00", "nas-totals s3 3.00",
		"nearly-free speedy 20.00", "nearly-free twice 19.00",
		"never-invoiced rider 20.00", "online-not-billed rider 0.67", "payment-to-closed-account former 14.00", "payment-to-unknown-account line 33.00",
		"shared-address rider 20.00", "shared-mac rider 20.00", "speed-above-plan speedy 15.00", "test-account test-7 0.00", "uncharged-usage heavy 2.00",
	}
}

func (w *assuranceWorld) work(paths map[string]string, total int) {
	const post = http.MethodPost
	cash, fixed := paths["cash-difference"], body{"outcome": "fixed", "note": "done"}
	w.Refused(http.StatusBadRequest, post, cash+"/assign", body{"owner": "carl"})
	w.Refused(http.StatusBadRequest, post, cash+"/close", body{"outcome": "fixed", "note": "x", "recovered": "-1"})
	w.finance.Refused(http.StatusConflict, post, paths["adjustment-cluster"]+"/close", fixed) // her own
	w.finance.Refused(http.StatusConflict, post, paths["nearly-free"]+"/close", fixed)
	w.User("sam", access.Security, "north").Refused(http.StatusForbidden, http.MethodGet, cash, nil)
	w.Post(cash+"/assign", body{"owner": "fay"}, nil)
	w.Post(cash+"/close", fixed, nil)
	w.Refused(http.StatusConflict, post, cash+"/close", fixed)
	w.Post(cash+"/reopen", body{}, nil)
	w.Post(cash+"/close", body{"outcome": "fixed", "note": "paid in", "recovered": "12.50"}, nil)

	// One is accepted, one was only said to be fixed, and one goes away.
	w.Post(paths["below-list-price"]+"/close", body{"outcome": "accepted", "note": "staff"}, nil)
	w.Post(paths["test-account"]+"/close", fixed, nil)
	w.alter(`UPDATE assurance_cases SET closed_at = $1 WHERE rule IN ('test-account', 'below-list-price')`, w.day.Add(-40*day))
	w.SubmitPage(w.finance, "/console/assurance/test-account", "owner", "fay")
	w.Post("/v1/accounts/rider/invoices", body{}, nil)
	w.Post("/v1/assurance/rules/duplicate-payment", body{"disabled": true}, nil)
	w.pay("idle", "17")
	open := w.run()
	if len(open) != total-2 {
		w.T.Errorf("%d cases are open, want %d", len(open), total-2)
	}
	for _, c := range open {
		if c.Found == (c.Rule == "never-invoiced") || (c.Owner == "fay") != (c.Rule == "test-account") {
			w.T.Errorf("after the second run: %+v", c)
		}
	}
	var c assurance.AssuranceCase
	if w.Get(cash, &c); c.Owner != "fay" || c.ClosedBy != "admin" || c.Recovered != "12.50" || c.Employee != "carl" {
		w.T.Errorf("the closed case: %+v", c)
	}
	if p := w.Page(w.finance, "/console/assurance-cases?state=fixed&export=csv"); !strings.Contains(p.Body, "12.50,EUR,paid in") {
		w.T.Errorf("the export: %s", p.Body)
	}
}

//meridian:deep
func TestBrowserAssurance(t *testing.T) {
	w := newAssuranceWorld(t)
	w.shift("87.50")
	w.run()
	b := w.Browser(access.Security)
	b.Open("/console/assurance")
	b.Check("assurance")
	b.Open("/console/assurance-cases?state=open")
	b.Check("assurance-cases")
	b.Click("Cash desk difference")
	b.Check("assurance-case")
	page := b.Path()
	b.Tick("False alarm", true)
	b.Fill("Note", "<b>Counted again</b>")
	b.Click("Close the case")
	b.See("The case was closed.")
	b.Open(page)
	b.See("False alarm", "<b>Counted again</b>")
}
