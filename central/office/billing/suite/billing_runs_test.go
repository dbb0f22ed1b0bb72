package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

func profileOf(s testkit.Subscriber) string {
	return "/v1/accounts/" + s.Account + "/billing-profile"
}

func TestEachChargeIsOnOneInvoice(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	anna, ivan, idle, quarterly := w.subscriber("anna"), w.subscriber("ivan"), w.subscriber("idle"), w.subscriber("quarterly")
	w.Post(profileOf(ivan), `{"zone":"Europe/Moscow","language":"ru","term_days":30}`, nil)
	w.Post(profileOf(quarterly), `{"cycle":"quarterly"}`, nil)
	discounted := func(e *journal.Entry) { e.Detail = "price 12.00; Spring (spring) -3.00" }
	w.settle(fee(anna, "04-01", "4.00", discounted), fee(anna, "04-01", "5.00", discounted, kind(journal.KindOwed)), fee(anna, "05-01", "12.00"),
		usage(anna, "04-02 10:00", "1.004"), usage(anna, "04-30 23:59", "2.004"), usage(anna, "05-01 00:00", "0.004"),
		usage(ivan, "04-30 20:00", "3.00"), usage(ivan, "04-30 21:00", "5.00"), usage(ivan, "04-30 22:00", "7.00"), usage(idle, "04-10 10:00", "0.007"),
		usage(quarterly, "04-10 10:00", "6.00"))
	w.setClock("05-02 12:00")

	preview := w.run("", "cycles", "preview")
	w.wantTotals(anna.Account, "")
	run := w.run("", "cycles")
	if run.Invoices != 2 || !slices.Equal(run.Totals, []runs.RunTotal{{Currency: "EUR", Amount: "27.00"}}) || !slices.Equal(run.Totals, preview.Totals) ||
		!slices.Equal(run.Incomplete, []string{"north"}) {
		t.Errorf("the run is %+v, and its preview %+v", run, preview)
	}
	w.wantLast(anna.Account, `
Line 04-01..04-30 1 less 3.00 20% 9.00
Line 05-01..05-31 1 20% 12.00
Data 04-02..04-30 3008000 bytes 20% 3.01
rounding 20% -0.01
invoice 24.00, tax 4.00`)
	// April ends at 21:00 UTC in Moscow, in the middle of a row of charges.
	if v := w.wantLast(ivan.Account,
		"\nТрафик 04-30..04-30 3000000 bytes 20% 3.00\ninvoice 3.00, tax 0.50"); !v.To.Equal(at("04-30")) ||
		!v.Due.Equal(at("06-01")) {
		t.Errorf("the period ends on %s, and it is due on %s", v.To, v.Due)
	}
	w.wantTotals(idle.Account, "")

	// Late usage waits for the next invoice, also when the projections are rebuilt.
	w.settle(usage(anna, "04-30 08:00", "1.50"))
	var job jobs.Job
	w.Post("/v1/projections/rebuild", "{}", &job)
	testkit.Eventually(t, "the rebuild is done", func() bool { w.Get("/v1/jobs/"+job.ID, &job); return job.State == jobs.Done })
	if again := w.run("", "cycles"); again.Invoices != 0 {
		t.Errorf("the same cycle was billed again: %+v", again)
	}
	w.run("04-30 21:30")
	w.wantTotals(ivan.Account, "3.00 5.00")
	w.wantTotals(quarterly.Account, "6.00")
	w.run("")
	w.wantTotals(ivan.Account, "3.00 5.00 7.00")
	w.wantLast(anna.Account, `
Data (earlier period) 04-30..04-30 1500000 bytes 20% 1.50
Data 05-01..05-01 4000 bytes 20% 0.00
rounding 20% 0.01
invoice 1.51, tax 0.25`)
	if again := w.run(""); again.Invoices != 0 {
		t.Errorf("charges were billed twice: %+v", again)
	}

	// A refund alone makes a credit note.
	w.settle(fee(anna, "05-03", "6.00", kind(journal.KindCredit)))
	w.setClock("05-04")
	w.run("")
	if v := w.wantLast(anna.Account, "\nRefund for unused days: line 05-03..05-31 0 20% -6.00\ncredit_note -6.00, tax -1.00"); !v.Booked {
		t.Error("the credit note would refund the money again")
	}
	w.consistent()
	if got := w.Refused(http.StatusBadRequest, http.MethodPost, "/v1/billing/runs", map[string]any{"until": at("06-01")}); got.Field != "until" {
		t.Errorf("a future instant: %+v", got)
	}
}

func TestTax(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	anna, embassy := w.subscriber("anna"), w.subscriber("embassy")
	w.Post("/v1/entities", `{"id":"polar","name":"Polar Net","regions":["north"]}`, nil)
	w.Post("/v1/billing/tax/rates", map[string]string{"entity": "polar", "code": "STD", "percent": "25", "from": at("04-16").Format(time.DateOnly)}, nil)
	w.Post(profileOf(embassy), `{"tax_exemption":"Diplomatic mission","entity":"default"}`, nil)

	w.Post("/v1/billing/tax/net-prices", `{"offering":"business","net":true}`, nil)
	w.Refused(http.StatusConflict, http.MethodPost, "/v1/billing/tax/net-prices", `{"offering":"home","net":true}`)
	w.Post("/v1/customers", `{"id":"acme","kind":"company","name":"Acme"}`, nil)
	w.Post("/v1/accounts", `{"id":"acme","customer":"acme"}`, nil)
	const sale = `{"id":"acme","account":"acme","home":"north","login":"acme","password":"secret","offering":"business"}`
	w.Refused(http.StatusConflict, http.MethodPost, "/v1/subscriptions", sale)
	w.Refused(http.StatusConflict, http.MethodPost, "/v1/orders",
		map[string]string{"subscription": anna.Subscription, "action": "change_offering", "offering": "business"})
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		return w.Env.Core.Payments.SetCreditLimitTx(ctx, tx, payments.CreditLimit{Account: "acme", Amount: 10_000_000_000, Postpaid: true})
	})
	w.Post("/v1/subscriptions", sale, nil)

	w.settle(usage(anna, "04-15 10:00", "12.00"), usage(anna, "04-16 10:00", "10.00"), fee(embassy, "04-01", "12.00"),
		fee(testkit.Subscriber{Account: "acme", Subscription: "acme"}, "04-01", "8180.00", func(e *journal.Entry) { e.Offering = "business" }))
	w.setClock("05-02")
	w.run("", "cycles")
	if v := w.wantLast(anna.Account, `
Data 04-15..04-15 12000000 bytes 20% 12.00
Data 04-16..04-16 10000000 bytes 25% 10.00
invoice 22.00, tax 4.00`); v.Entity != "polar" {
		t.Errorf("issued by %s", v.Entity)
	}
	if v := w.wantLast(embassy.Account, "\nLine 04-01..04-30 1 0% 12.00\ninvoice 12.00, tax 0.00"); v.Entity != "default" ||
		v.Taxes[0].Exemption != "Diplomatic mission" {
		t.Errorf("issued by %s with %+v", v.Entity, v.Taxes)
	}
	w.wantLast("acme", "\nLine 04-01..04-30 1 9.975% 8180.00\ninvoice 8995.96, tax 815.96")

	for field, body := range map[string]string{
		"zone": `{"zone":"Mars/Base"}`, "language": `{"language":"xx"}`, "anniversary": `{"anniversary":"31"}`,
		"consolidated": `{"consolidated":true}`,
	} {
		if got := w.Refused(http.StatusBadRequest, http.MethodPost, profileOf(anna), body); got.Field != field {
			t.Errorf("%s: %+v", body, got)
		}
	}
}

// unit creates a unit of a company, whose customer, account and subscription have one id.
func (w *billingWorld) unit(id, parent string) testkit.Subscriber {
	w.Post("/v1/customers", map[string]string{"id": id, "kind": "company", "name": "Unit " + id, "parent": parent}, nil)
	w.Post("/v1/accounts", map[string]string{"id": id, "customer": id}, nil)
	w.Post("/v1/subscriptions", map[string]string{"id": id, "account": id, "home": "north", "login": id, "password": "secret", "offering": "fibre"}, nil)
	return testkit.Subscriber{Customer: id, Account: id, Subscription: id}
}

func TestCompanyInvoice(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	head, branch := w.unit("head", ""), w.unit("branch", "head")
	shop, own := w.unit("shop", "branch"), w.unit("own", "head")
	w.Post(profileOf(own), `{"consolidated":true}`, nil) // it keeps an invoice of its own
	month := func(from string) {
		owed := kind(journal.KindOwed)
		w.settle(fee(head, from, "1.00", owed), fee(branch, from, "2.00", owed), fee(shop, from, "4.00", owed), fee(own, from, "8.00", owed))
		w.setClock(from + " 12:00")
		w.run("", "cycles")
	}
	month("04-01")
	var p runs.AccountBilling
	if w.Post(profileOf(head), `{"consolidated":true}`, &p); p.Branches != 2 {
		t.Errorf("the profile is %+v", p)
	}
	month("05-01")
	for account, want := range map[string]string{"head": "1.00 7.00", "branch": "2.00", "shop": "4.00", "own": "8.00 8.00"} {
		w.wantTotals(account, want)
	}
	var subtotals []string
	for _, s := range w.documents("head")[1].Shares {
		subtotals = append(subtotals, fmt.Sprint(s.Account, " ", s.Total))
	}
	if got := strings.Join(subtotals, ", "); got != "head 1.00, branch 2.00, shop 4.00" {
		t.Errorf("subtotals: %s", got)
	}
	w.Refused(http.StatusConflict, http.MethodPost, "/v1/accounts/shop/invoices", "{}")
	w.consistent()
}

func TestOutliersAndBadAccounts(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	var all []testkit.Subscriber
	for _, login := range []string{"usual", "released", "discarded", "untaxed", "unsold"} {
		all = append(all, w.subscriber(login))
	}
	usual, released, discarded, untaxed, unsold := all[0], all[1], all[2], all[3], all[4]
	w.setClock("04-01")
	w.run("") // the periods begin here
	var april [][]journal.Entry
	for _, s := range all {
		april = append(april, usage(s, "04-10 10:00", "20.00"))
	}
	w.settle(april...)
	w.setClock("05-02")
	w.run("", "cycles")

	w.settle(usage(usual, "05-10 10:00", "25.00"), usage(released, "05-10 10:00", "900.00"), usage(discarded, "05-10 10:00", "900.00"),
		usage(untaxed, "05-10 10:00", "20.00"), usage(unsold, "05-10 10:00", "20.00"))
	w.Exec(`UPDATE daily_charges SET tax_code = 'GONE' WHERE account = $1 AND invoice = ''`, untaxed.Account) // fails when it is planned
	w.Post(profileOf(unsold), `{}`, nil)
	w.Exec(`UPDATE billing_profiles SET entity = 'gone' WHERE account = $1`, unsold.Account) // fails its whole transaction
	w.setClock("06-02")
	run := w.run("", "cycles")
	listed := w.exceptions(run)
	if e := listed[released.Account]; run.Invoices != 1 || run.Held != 2 || run.Failed != 2 ||
		e.State != runs.Held || e.Total != "900.00" || e.Previous != "20.00" ||
		!strings.Contains(listed[untaxed.Account].Problem, "GONE") || !strings.Contains(listed[unsold.Account].Problem, "legal entity") {
		t.Fatalf("%+v lists %+v", run, listed)
	}
	w.wantTotals(usual.Account, "20.00 25.00")

	w.Post("/v1/billing/tax/rates", `{"entity":"default","code":"GONE","percent":"5"}`, nil)
	w.Post(profileOf(unsold), `{"entity":""}`, nil)
	if again := w.run("", "cycles"); again.Invoices != 2 || again.Held != 2 || again.Failed != 0 {
		t.Errorf("after the repairs: %+v", again)
	}

	// A total that has changed needs a second look.
	w.settle(usage(released, "05-20 10:00", "1.00"))
	release := "/v1/billing/drafts/" + listed[released.Account].Invoice + "/release"
	for _, issued := range []bool{false, true} {
		var out runs.Billed
		if w.Post(release, "{}", &out); out.Total != "901.00" || (out.Number != "") != issued || (out.State == string(invoices.Draft)) == issued {
			t.Errorf("released as %+v", out)
		}
	}
	w.Refused(http.StatusConflict, http.MethodPost, release, "{}")
	w.Post("/v1/billing/drafts/"+listed[discarded.Account].Invoice+"/discard", "{}", nil)
	if now := w.exceptions(run); now[released.Account].State != runs.Released || now[discarded.Account].State != runs.Discarded {
		t.Errorf("after the decisions: %+v", now)
	}
	var decided runs.Run
	w.Get("/v1/billing/runs/"+run.ID, &decided)
	w.Equal("the run's invoices and held drafts", []int64{decided.Invoices, decided.Held}, []int64{run.Invoices + 1, 0})
	w.Equal("its total", amount(decided.Totals[0].Amount), amount(run.Totals[0].Amount)+amount("901.00"))
	w.wantTotals(discarded.Account, "20.00")

	w.Exec(`INSERT INTO adjustments (id, account, kind, amount, currency, description, reason, tax_code, created_at, created_by)
		VALUES ('goodwill', $1, 'manual_credit', -870000000, 'EUR', 'Goodwill', 'a test', 'STD', $2, 'admin')`, discarded.Account, at("06-01 12:00"))
	for range 2 {
		w.Post("/v1/accounts/"+discarded.Account+"/invoices", "{}", nil)
	}
	w.wantLast(discarded.Account, `
Data (earlier period) 05-10..05-10 900000000 bytes 20% 900.00
Goodwill 06-01..06-01 0 20% -870.00
invoice 30.00, tax 5.00`)
	w.consistent()
}

func TestSchedule(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	anna := w.subscriber("anna")
	// step lets the schedule act at a time. The server's own loop may be the one that starts the run.
	step := func(now string, wantRuns int64) {
		t.Helper()
		w.setClock(now)
		_, err := w.Server.Office().Billing.Schedule(t.Context())
		testkit.Must(t, err)
		var runs struct{ Items []runs.Run }
		if w.Get("/v1/billing/runs", &runs); int64(len(runs.Items)) != wantRuns {
			t.Fatalf("at %s there are %d runs, want %d", now, len(runs.Items), wantRuns)
		}
		for _, run := range runs.Items {
			await(t, w.Centre, run.ID)
		}
	}
	w.settle(usage(anna, "03-10 10:00", "1.00"), watermark("04-01 01:00"))
	step("04-02", 0)
	w.Post("/v1/billing/settings", `{"scheduled":true,"wait_days":2}`, nil)
	step("04-02 01:00", 1)

	w.settle(usage(anna, "04-10 10:00", "2.00"), watermark("04-30 23:00"))
	step("05-01 06:00", 1)
	w.settle(usage(anna, "04-30 23:30", "0.50"), watermark("05-01 01:00"), usage(anna, "05-10 10:00", "4.00"))
	step("05-01 07:00", 2)

	step("06-02 23:00", 2) // the region is offline
	step("06-03 00:01", 3)
	w.wantTotals(anna.Account, "1.00 2.50 4.00")

	var order struct{ ID string }
	w.Post("/v1/orders", map[string]string{"subscription": anna.Subscription, "action": "terminate"}, &order)
	w.settle(usage(anna, "06-02 10:00", "8.00"), []journal.Entry{{Kind: journal.KindOrder, At: at("06-03 00:01").UnixMicro(),
		Account: anna.Account, Subscription: anna.Subscription, Ref: order.ID, Detail: "executed"}})
	w.setClock("06-03 12:00")
	testkit.Eventually(t, "the final invoice is issued", func() bool { return len(w.documents(anna.Account)) == 4 })
	if v := w.wantLast(anna.Account, "\nData 06-02..06-02 8000000 bytes 20% 8.00\ninvoice 8.00, tax 1.33"); v.Reason != "Final invoice" {
		t.Errorf("the reason is %q", v.Reason)
	}
}
