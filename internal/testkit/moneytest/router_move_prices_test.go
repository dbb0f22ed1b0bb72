package moneytest

import (
	"errors"
	"fmt"
	"time"
)

// sessionPrices depend on what a session has used before. %[1]s is a price for each megabyte.
var sessionPrices = []struct {
	name, usage string
	cents       [2]amount // of 8 MB in one session, at 0.10 and at 0.05
}{
	{"setup", `free: {units: 1MB}, rates: [{price: %[1]s per MB, fee: 0.50}]`, [2]amount{120, 85}},
	{"tiers", `rates: [{mode: graduated, tiers: [{up_to: 4MB, price: %[1]s per MB}, {price: 0.01 per MB}]}]`, [2]amount{44, 24}},
	{"falling", `rates: [{mode: volume, tiers: [{up_to: 6MB, price: 0.30 per MB}, {price: %[1]s per MB}]}]`, [2]amount{80, 40}},
	{"minimum", `min_event: 0.60, rates: [{price: %[1]s per MB}]`, [2]amount{80, 60}},
	{"period", `counted: period, rates: [{price: %[1]s per MB, fee: 0.50, next: 5MB}]`, [2]amount{150, 100}},
}

func (w *routerWorld) publishSessionPrices(query, price string) {
	for _, p := range sessionPrices {
		w.site.post("/v1/offerings"+query, fmt.Sprintf(`{id: `+p.name+`, name: `+p.name+`, currency: EUR,
			profile: {session_limit: 1, interim: 60s}, usage: [{name: data, unit: bytes, `+p.usage+`}]}`, price))
	}
}

// beginPricedSessions returns a line at the moving router for each of sessionPrices. Its session has used 3 MB.
func (w *routerWorld) beginPricedSessions() (lines []*movingLine) {
	w.publishSessionPrices("", "0.10")
	for i, p := range sessionPrices {
		lines = append(lines, w.sellPlan(p.name, p.name, p.name, mainRegion, fmt.Sprint("192.0.2.", 100+i)))
	}
	for _, l := range lines {
		w.connects(l)
		w.site.must(l.report(acctInterim, 3))
	}
	return lines
}

// wantPricedAsOne ends those sessions at 8 MB. Each must cost what one session does, also after a re-rating.
func (w *routerWorld) wantPricedAsOne(lines []*movingLine) {
	wantCosts := func(version int) {
		deadline := time.Now().Add(patience / 20)
		for _, p := range sessionPrices {
			want := 50*whole - p.cents[version]*whole/100
			for w.balance(p.name) != want && w.err == nil && time.Now().Before(deadline) {
				time.Sleep(50 * time.Millisecond)
			}
			w.want(fmt.Sprintf("the balance on version %d of %s", version+1, p.name), w.balance(p.name), want.String())
		}
	}
	for _, l := range lines {
		w.site.must(errors.Join(l.report(acctInterim, 2), l.report(acctStop, 3)))
	}
	wantCosts(0)

	w.publishSessionPrices("?urgent=wrong+prices", "0.05")
	var colleague struct{ Token string }
	w.post("/v1/users", object{"login": "colleague", "role": "admin", "new_token": true}, &colleague)
	approver := networkUser{&customer{client: &client{url: w.url, token: colleague.Token}}}
	approver.approveAll()
	w.site.advance(object{"by": "3days"}) // until no late report is expected
	for _, p := range sessionPrices {
		var proposed struct{ Proposal struct{ ID string } }
		w.post("/v1/rerate", object{"offering": p.name, "account": p.name, "version": 1, "corrected": 2, "undercharge": "waive",
			"to": april(13, 0, 0).Format(time.RFC3339), "propose": true, "reason": "wrong prices"}, &proposed)
		approver.approveAll()
		var report struct{ Skipped map[string]int }
		w.post("/v1/rerate", object{"run": proposed.Proposal.ID}, &report)
		w.want("what the re-rating of "+p.name+" skips", report.Skipped, "map[]")
	}
	w.site.must(approver.err)
	wantCosts(1)
}
