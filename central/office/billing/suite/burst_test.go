package suite_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/billing/burst"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/pure/journal"
)

func burstManual(t *testing.T) string {
	text, err := os.ReadFile("../../../../docs/office/burstable.md")
	testkit.Must(t, err)
	return strings.Join(strings.Fields(strings.ReplaceAll(string(text), "\n", " ¶ ")), " ")
}

// startBurst publishes the manual's plan, and one with twice the committed rate whose prices exclude tax.
func startBurst(t *testing.T) *billingWorld {
	w := startBilling(t)
	_, plan, _ := strings.Cut(burstManual(t), "```yaml")
	plan, _, _ = strings.Cut(strings.ReplaceAll(plan, " ¶ ", "\n"), "```")
	w.Post("/v1/offerings", plan, nil)
	w.Post("/v1/offerings", strings.ReplaceAll(plan, "100", "200"), nil)
	w.Post("/v1/billing/tax/net-prices", testkit.Body{"offering": "leased-200", "net": true}, nil)
	return w
}

// leasedLine is a postpaid subscriber of leased-100.
func (w *billingWorld) leasedLine(name, region string) testkit.Subscriber {
	s := testkit.Subscriber{Customer: name, Account: name, Subscription: name}
	w.Post("/v1/customers", testkit.Body{"id": name, "kind": "company", "name": name}, nil)
	w.Post("/v1/accounts", testkit.Body{"id": name, "customer": name, "currency": "EUR"}, nil)
	w.Post("/v1/accounts/"+name+"/credit-limit", testkit.Body{"amount": "5000"}, nil)
	w.Post("/v1/subscriptions", testkit.Body{"id": name, "account": name, "home": region, "login": name, "password": "secret", "offering": "leased-100"}, nil)
	return s
}

// rates are n samples in a row at rates in kbit/s. An offering may be followed by its version, as in leased-100@2.
func rates(s testkit.Subscriber, offering string, from time.Time, n int, down, up uint64) (entries []journal.Entry) {
	id, _, newer := strings.Cut(offering, "@")
	list := make([]journal.Sample, n)
	for i := range list {
		list[i] = journal.Sample{Account: s.Account, Subscription: s.Subscription, Offering: id, Version: map[bool]uint32{false: 1, true: 2}[newer],
			Slot: from.Unix() + int64(i)*journal.SlotSeconds, Down: down * 1000 * journal.SlotSeconds / 8, Up: up * 1000 * journal.SlotSeconds / 8}
	}
	for part := range slices.Chunk(list, 500) {
		e := journal.SamplesEntry("bng-1", part)
		e.At = time.Unix(part[len(part)-1].Slot, 0).UnixMicro()
		entries = append(entries, e)
	}
	return entries
}

// executed places an order, and returns the region's result.
func (w *billingWorld) executed(s testkit.Subscriber, when string, order testkit.Body) []journal.Entry {
	var placed struct{ ID string }
	order["subscription"] = s.Subscription
	w.Post("/v1/orders", order, &placed)
	return []journal.Entry{
		{Kind: journal.KindOrder, At: at(when).UnixMicro(), Account: s.Account, Subscription: s.Subscription,
			Ref: placed.ID, Detail: "executed"},
	}
}

func (w *billingWorld) burstAt(s testkit.Subscriber, when string) (p burst.BurstPeriod) {
	w.T.Helper()
	w.Get("/v1/subscriptions/"+s.Subscription+"/burst?samples=true&at="+at(when).Format(time.RFC3339), &p)
	return p
}

// manualExample sends the April of the manual. The peak of 143.2 Mbit/s comes in two parts, as from two nodes.
func (w *billingWorld) manualExample(s testkit.Subscriber) {
	const plan = "leased-100"
	slot := func(n int) time.Time { return at("04-01").Add(time.Duration(n) * 5 * time.Minute) }
	w.settle(rates(s, plan, slot(0), 3000, 60_000, 5000), rates(s, plan, slot(3000), 400, 900_000, 120_000), rates(s, plan, slot(3400), 100, 100_000, 120_000))
	w.settle(rates(s, plan, slot(3400), 100, 43_200, 0), rates(s, plan, slot(3640), 5000, 60_000, 5000))
}

func burstLine(month, percentile, committed, rest string) string {
	return fmt.Sprintf("\nBurst, %s %d: 95th percentile %s Mbit/s, committed %s Mbit/s%s", month, year, percentile, committed, rest)
}

//meridian:deep
func TestBurstIsChargedOnceForEachPeriod(t *testing.T) {
	t.Parallel()
	w := startBurst(t)
	w.Post("/v1/billing/settings", testkit.Body{"outlier_factor": 0}, nil)
	acme, quiet, mover, far := w.leasedLine("acme", "north"), w.leasedLine("quiet", "north"), w.leasedLine("mover", "north"), w.leasedLine("far", "south")
	w.setClock("04-30 23:00")
	w.manualExample(acme)
	w.settle(rates(quiet, "leased-100", at("04-10"), 432, 900_000, 0), fee(quiet, "04-01", "12.00"))
	w.Settle("south", rates(far, "leased-100", at("04-02"), 400, 0, 110_000)...)
	// 10 days on the old plan, and 10 on the new. The day of the change is the new plan's, and the last day counts.
	w.settle(rates(mover, "leased-100", at("04-05"), 152, 130_000, 0),
		w.executed(mover, "04-11 12:00", testkit.Body{"action": "change_offering", "offering": "leased-200"}))
	w.settle(rates(mover, "leased-200", at("04-12"), 127, 0, 260_000), w.executed(mover, "04-20 06:00", testkit.Body{"action": "terminate"}))
	// An order for the plan that a line has moves it to the newest version. The days before it are still charged.
	stayer := w.leasedLine("stayer", "north")
	w.settle(rates(stayer, "leased-100", at("04-05"), 152, 130_000, 0),
		w.executed(stayer, "04-11 12:00", testkit.Body{"action": "change_offering", "offering": "leased-100"}))
	w.Want("20.00", w.burstAt(stayer, "04-05").Amount)
	running := w.burstAt(acme, "04-30")
	w.Want("false 8628 143200000 86.40", running.Closed, running.Samples, running.PercentileBps, running.Amount)

	w.setClock("05-01 01:00")
	w.settle(watermark("05-01 00:01"))
	w.run("", "cycles", "preview")
	w.run("", "cycles")
	v := w.wantLast(acme.Account, burstLine("April", "143.2", "100", " 04-01..04-30 0 20% 86.40\ninvoice 86.40, tax 14.40"))
	p := w.burstAt(acme, "04-15")
	w.Want("true 8640 8500 432 143200000 120000000 43200000 8500", p.Closed, p.Samples, p.Measured, p.Dropped, p.DownBps, p.UpBps, p.ExcessBps, len(p.List))
	w.Contains(strings.ReplaceAll(burstManual(t), " ¶ ", " "), "has 8640 samples, so 432 are dropped",
		"| 400 | 900 | 120 | | 100 | 143.2 | 120 | | 8000 | 60 | 5 |",
		"excess is 43.2 Mbit/s, which costs "+v.Total.String(), v.Tax.String()+" of that is tax")
	w.wantLast(mover.Account, burstLine("April", "130", "100", ", days: 10 of 30 04-01..04-10 0 20% 20.00")+
		burstLine("April", "260", "200", ", days: 10 of 30 04-11..04-20 0 20% 40.00\ninvoice 68.00, tax 11.33"))
	w.wantTotals(quiet.Account, "12.00")
	w.wantTotals(stayer.Account, "20.00")
	w.wantTotals(far.Account, "") // its region is cut off
	for account, want := range map[string][]string{
		acme.Account:  {"Leased line 100", "143.2 Mbit/s", "The highest 432 are dropped"},
		quiet.Account: {"Excess 0 Mbit/s"},
	} {
		file := w.Do(http.MethodGet, "/v1/invoices/"+w.documents(account)[0].ID+"/pdf", "", nil).Body
		w.Contains(strings.Join(pdftest.Open(t, "burst-"+account, []byte(file)).Pages(), " "), want...)
	}
	var revenue struct{ Totals []map[string]any }
	w.Get("/v1/reports/revenue?period=this_year", &revenue)
	// The core dates the charges by the real clock. This year has the fee of 12.00, 8.00 of added tax, and 23.06 of included tax.
	w.Contains(fmt.Sprint(revenue.Totals), "revenue:-11.06", "charged:20.00")

	// Late samples, a rebuild and a restore change nothing. The region that is back is charged for all its samples.
	w.settle(rates(acme, "leased-100", at("04-20"), 1000, 800_000, 0), rates(mover, "leased-200", at("04-21"), 1000, 800_000, 0))
	var job jobs.Job
	w.Post("/v1/projections/rebuild", "{}", &job)
	w.Await("the rebuild is done", func() bool { w.Get("/v1/jobs/"+job.ID, &job); return job.State == jobs.Done })
	w.Want("8500 86.40", len(w.burstAt(acme, "04-15").List), w.burstAt(acme, "04-15").Amount)
	w.Post("/v1/offerings", "{id: leased-100, name: Leased line 100, currency: EUR, service: internet, services: "+
		"[burst], overrun: owed, profile: {session_limit: 1, interim: 60s},"+
		"usage: [{name: burst, service: burst, unit: units, free: {units: 100}, rates: [{price: 5.00, next: 1}], tax: STD}]}", nil)
	w.settle(rates(acme, "leased-100", at("05-01"), 1, 1000, 0), rates(acme, "leased-100@2", at("05-10"), 500, 100_500,
		0), rates(quiet, "leased-100@2", at("05-10"), 500, 100_500, 0))
	w.setClock("06-01 01:00")
	w.Settle("south", append(rates(far, "leased-100", at("04-20"), 33, 0, 120_000), watermark("06-01 00:01")...)...)
	w.settle(watermark("06-01 00:01"))
	w.run("", "cycles")
	w.run("")
	w.wantTotals(acme.Account, "86.40 1.00") // May keeps the version of its first sample
	w.wantTotals(quiet.Account, "12.00 5.00")
	w.wantTotals(mover.Account, "68.00")
	w.wantLast(far.Account, burstLine("April", "110", "100", " 04-01..04-30 0 20% 20.00\ninvoice 20.00, tax 3.33"))
	w.Equal("the period before May", w.burstAt(acme, "05-15").Previous, at("04-01"))
	invoicesWorld{w.World, w.Server.Office().Invoices}.verify()

	// Samples expire, and closed periods stay.
	w.SetClock(at("06-01").AddDate(1, 0, 0))
	w.settle([]journal.Entry{testkit.Watermark(w.Now())})
	w.run("", "cycles")
	w.Want("0 0 86.40", w.Number(`SELECT count(*) FROM rate_samples`), len(w.burstAt(acme, "04-15").List), w.burstAt(acme, "04-15").Amount)

	w.Refused(http.StatusNotFound, http.MethodGet, "/v1/subscriptions/"+w.subscriber("anna").Subscription+"/burst", nil)
	w.Refused(http.StatusBadRequest, http.MethodGet, "/v1/subscriptions/acme/burst?at=April", nil)
}

//meridian:deep
func TestBrowserBurst(t *testing.T) {
	w := startBurst(t)
	acme := w.leasedLine("acme", "north")
	w.setClock("04-30 23:00")
	w.manualExample(acme)
	w.setClock("05-12 01:00")
	for day := range 11 {
		w.settle(rates(acme, "leased-100", at("05-01 09:00").AddDate(0, 0, day), 100, uint64(70_000+day*9000), 30_000))
	}
	w.settle(watermark("05-12"))
	w.run("", "cycles")
	id := w.documents(acme.Account)[0].ID
	staff, own := w.Browser(access.Admin), portaltest.New(t, w.Centre).View(w.User("agent", access.Admin), acme.Customer).Browser()
	for _, language := range [][2]string{{"ar", "السرعة المضمونة"}, {"ru", "Гарантированная полоса"}, {"en", "Committed rate"}} {
		file := w.Do(http.MethodGet, "/v1/invoices/"+id+"/pdf?lang="+language[0], "", nil).Body
		w.Contains(strings.Join(pdftest.Open(t, "burst-"+language[0], []byte(file)).Pages(), " "), "432")
		w.Contains(w.Do(http.MethodGet, "/v1/invoices/"+id+"/html?lang="+language[0], "", nil).Body, language[1])
		staff.Open("/console/customers/" + acme.Customer)
		staff.Language(language[0])
		staff.See(language[1])
		staff.Screenshot("burst-customer-" + language[0])
		own.Open("/my/services")
		own.Language(language[0])
		own.See(language[1])
		own.Screenshot("burst-self-care-" + language[0])
	}
	own.See("95th percentile so far", "Charge if it stays so")
	staff.Click("Previous period")
	staff.See("Charge for the excess", "86.40")
	staff.Axe()
}
