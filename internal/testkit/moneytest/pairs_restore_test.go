package moneytest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// standing describes what a line's subscribers and staff see of its services, and whether it can log in.
func (l *pairLine) standing() string {
	var seen []string
	for _, h := range l.holders {
		var list struct {
			Items []struct {
				ID, Offering, Login string
				Barred, Terminated  bool
			}
		}
		l.get("/v1/subscriptions?account="+h.account, &list)
		for _, s := range list.Items {
			if s.Terminated {
				seen = append(seen, s.ID+" has ended")
			} else {
				seen = append(seen, fmt.Sprint(s))
			}
		}
	}
	slices.Sort(seen)
	return fmt.Sprint(seen, " served: ", l.world.admits(l.login, "secret"))
}

// awaitRest waits until the region has answered all orders that are due, and the centre has booked its entries.
func (w *world) awaitRest() {
	quiet := 0
	w.await("the region's answers", func() bool {
		var status struct{ Backlog int }
		var open struct {
			Items []struct {
				Action    string
				NotBefore time.Time `json:"not_before"`
			}
		}
		w.node(mainRegion).get("/status", &status)
		w.client().get("/v1/orders?status=open", &open)
		due := status.Backlog
		for _, o := range open.Items {
			due += count(o.NotBefore.Before(time.Now()) && o.Action != "resume") // that one waits for the end of its pause
		}
		quiet = (quiet + 1) * count(due == 0)
		time.Sleep(200 * time.Millisecond) // one answer can cause the next order
		return quiet >= 10
	})
}

// TestEachActionSurvivesARestoreOfTheCentre takes each action of the table of pairs on its own line after a backup.
// Neither the restore nor the release of its holds may change a service.
func TestEachActionSurvivesARestoreOfTheCentre(t *testing.T) {
	t.Parallel()
	if left := time.Until((dayOf(time.Now().In(berlin())) + 1).at(0, 0)); left < 5*time.Minute {
		time.Sleep(left) // the actions name days
	}
	w := &world{sandbox: newInstallation(t, "--zone", zone), regions: 1, now: time.Now().In(berlin())}
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	w.post("/v1/nas", object{"id": "nas", "region": mainRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret})
	w.post("/v1/outages/compensation-rule", object{"per_day": "0.10", "minimum_minutes": 0, "planned_exempt": true})
	var pairs []*pair
	for _, a := range lineActions() {
		if a.name == "backdated-end" { // it needs a service that was entered before today
			continue
		}
		if a.name == "outage" { // the lines were not sold yet yesterday
			a.do = func(l *pairLine) { l.placed(l.mass(l.creditForLastSecond(), "")) }
		}
		p := &pair{id: fmt.Sprint("p", len(pairs)), actions: [2]*lineAction{a, a}, kind: planKinds()[2],
			payment: "prepaid", offer: "list"}
		p.line = newPairLine(w, p, p.id, "backdated")
		pairs = append(pairs, p)
	}
	passed, waived := boundLine(w, "passed", (*pairLine).handOver), boundLine(w, "waived", (*pairLine).endSoonWithoutFee)
	pairs = append(pairs, passed, waived)
	each := func(do func(l *pairLine)) {
		sideBySide(pairs, func(p *pair) { do(p.line) })
		for _, p := range pairs {
			if p.line.err != nil || p.line.refused != "" {
				t.Fatalf("%s: %v %s", p.actions[0].name, p.line.err, p.line.refused)
			}
		}
		w.awaitRest()
	}
	w.publishAll(catalogOf(pairs))
	each(func(l *pairLine) {
		l.addHolder()
		request := l.connection(l.pair.planID(l.tier), l.login)
		request["date"] = (l.today() - backdatedDays).String()
		var made struct{ Subscription string }
		l.post("/v1/service-changes", request, &made)
		l.service, l.steps = made.Subscription, 1
	})
	each(func(l *pairLine) { l.post("/v1/accounts/"+l.holder().account+"/invoices", object{}, nil) })
	backup := filepath.Join(t.TempDir(), "centre.backup")
	w.run("backup", "--to", backup, "--clear-text")

	each(func(l *pairLine) { l.pair.actions[0].do(l) })
	before := map[*pair]string{}
	for _, p := range pairs {
		before[p] = p.line.standing()
	}
	unchanged := func(when string) {
		w.awaitRest()
		for _, p := range pairs {
			if now := p.line.standing(); p != waived && now != before[p] || p.line.err != nil {
				t.Errorf("%s, %s:\n got %s (%v)\nwant %s", p.actions[0].name, when, now, p.line.err, before[p])
			}
		}
	}
	w.stop()
	w.run("restore", "--from", backup, "--centre-only")
	w.up()
	w.awaitLinks(1)
	unchanged("after the restore")
	creditWhileHeld(w, pairs[slices.IndexFunc(pairs, func(p *pair) bool { return p.has("outage") })].line)
	w.await("the scheduled end", func() bool { return strings.Contains(waived.line.standing(), "has ended") })
	unchanged("after the release")
	for _, p := range []*pair{passed, waived} {
		var list struct{ Items []struct{ Reason string } }
		p.line.get("/v1/accounts/"+p.line.holders[0].account+"/adjustments", &list)
		if w.must(p.line.err); strings.Contains(fmt.Sprint(list), "leaving early") {
			t.Errorf("an exit fee that was %s is charged: %v", p.id, list)
		}
	}
	if out, err := w.program("verify", "--dir", w.dir).CombinedOutput(); err != nil {
		t.Errorf("meridian verify: %v\n%s", err, out)
	}
}

// boundLine has a minimum term with an exit fee.
func boundLine(w *world, id string, do func(*pairLine)) *pair {
	p := &pair{id: id, kind: planKinds()[2], payment: "prepaid", offer: "list",
		actions: [2]*lineAction{{name: id, do: do}, {name: "move"}}} // a move brings the plan that has a term
	p.line = newPairLine(w, p, id, "backdated")
	p.line.tier.equal = true
	return p
}

// endSoonWithoutFee leaves an order that still waits in the region when the centre is restored.
func (l *pairLine) endSoonWithoutFee() {
	l.post("/v1/subscriptions/"+l.service+"/waive-exit-fee", object{"reason": "goodwill"}, nil)
	at := time.Now().Add(45 * time.Second).Truncate(time.Second)
	l.post("/v1/orders", object{"subscription": l.service, "action": "terminate", "not_before": at}, nil)
}

// creditForLastSecond declares an outage that has just ended, and returns the request that compensates it.
func (l *pairLine) creditForLastSecond() object {
	end := time.Now().Truncate(time.Second)
	outage := l.pastOutage(object{"customers": []string{l.login}}, end.Add(-time.Second), end)
	return object{"action": "compensate", "outage": outage, "declared_time": true, "reason": "down"}
}

// creditWhileHeld compensates an outage again. That waits for its release, and then for the number series.
func creditWhileHeld(w *world, l *pairLine) {
	var m massChange
	l.post("/v1/mass-changes", l.creditForLastSecond(), &m)
	l.awaitMass(&m, func() bool { return m.State != "previewing" })
	l.post("/v1/mass-changes/"+m.ID+"/start", object{}, nil)
	w.awaitRest()
	var queued struct{ Items []struct{ Attempt int } }
	l.get("/v1/jobs?kind=mass.run&state=queued", &queued)
	l.want("the attempts during the hold", queued.Items, "[{0}]")

	w.post("/v1/recovery/holds/release", object{"kind": "background"})
	w.await("the job to meet the number series", func() bool {
		l.get("/v1/jobs?kind=mass.run&state=queued", &queued)
		return l.err != nil || len(queued.Items) == 1 && queued.Items[0].Attempt > 0
	})
	w.post("/v1/recovery/finish", object{"no_other_documents": true})
	l.awaitMass(&m, func() bool { return m.Rows["ready"] == 0 })
	l.want("the compensation's rows", m.Rows, "map[done:1]")
	w.must(l.err)
}
