package moneytest

import (
	"testing"
	"time"
)

// TestAFewRandomSequences plays the first quarter of some sequences, which includes a billing run.
//
//meridian:everyday
func TestAFewRandomSequences(t *testing.T) {
	t.Parallel()
	const sequences, days = 6, 180
	c, last := newCalendar(0, days), rounds/4
	for c.rounds[last].cut { // verify needs the region's whole ledger
		last++
	}
	if c.rounds[last].at.Month() == c.rounds[0].at.Month() {
		t.Fatal("the rounds end in their first month: give the calendar more days")
	}
	var all []*sequence
	for seed := 1; len(all) < sequences; seed++ {
		if s := newSequence(seed); s.steps[0].round < last/4 {
			all = append(all, s)
		}
	}
	runBatch(t, c, all, last)
}

const meteredPlan = `{id: home, name: Home, currency: EUR, service: internet, overrun: owed,
profile: {session_limit: 1, interim: 60s}, reservation: {quota: 10MB, ttl: 180s},
recurring: [{name: fee, price: 30.00, every: month, anchor: calendar, proration: actual-days}],
usage: [{name: data, unit: bytes, rates: [{price: 1.00 per GB}]}]}`

//meridian:everyday
func TestFromRADIUSThroughACutLinkToAPaidInvoice(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.April, 16, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), regions: 1, now: start}
	w.connectThroughRelay()
	w.post("/v1/offerings", meteredPlan)
	w.post("/v1/nas", object{
		"id": "nas", "region": mainRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret,
	})
	c := &customer{client: w.client(), site: w.sandbox, t: t, id: "anna"}
	c.open("home")
	w.session(c.id, start, 500_000_000)
	w.moveTo(start.Add(time.Hour))
	c.want("the balance after 15 of 30 days and 0.5 GB", c.balance(c.id), "-15.50")

	w.setCut(true)
	w.awaitOutage(w.node(mainRegion))
	c.want("a wrong password without the centre", w.admits(c.id, "wrong"), "false")
	c.want("a login without the centre", w.admits(c.id, "secret"), "true")
	w.session(c.id, w.now, 2_000_000_000)
	w.moveTo(start.Add(3 * time.Hour))
	c.want("the centre's balance while the link is cut", c.balance(c.id), "-15.50")

	w.setCut(false)
	w.moveTo(start.Add(24 * time.Hour))
	c.bill()
	c.want("the invoice", c.invoice.Total, "17.50")
	c.wantMoney("-17.50", "0.00", "invoice 17.50")

	c.pay("17.50", c.invoice.Number)
	c.want("the invoice's state", c.newest("invoice").State, "paid")
	c.wantMoney("0.00", "0.00")
	w.verify()
}
