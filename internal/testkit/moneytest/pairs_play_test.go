package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// sideBySide calls a function for all items, several at a time.
func sideBySide[T any](items []T, do func(T)) {
	var wg sync.WaitGroup
	running := make(chan struct{}, 2*workers)
	for _, item := range items {
		running <- struct{}{}
		wg.Go(func() {
			defer func() { <-running }()
			do(item)
		})
	}
	wg.Wait()
}

// pairTable takes pairs through the same days of one sandbox.
type pairTable struct {
	*world
	pairs  []*pair
	nights map[day]func() // what happens to the installation after a day
}

// newFeeWorld starts a sandbox that bills on schedule and answers logins.
func newFeeWorld(t *testing.T, start time.Time) *world {
	w := &world{sandbox: newSandbox(t, start), regions: 1, now: start}
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	w.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	w.post("/v1/nas", object{"id": "nas", "region": mainRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret})
	return w
}

func newPairTable(t *testing.T, pairs []*pair) *pairTable {
	w := newFeeWorld(t, soldOn.at(0, 1))
	for i, p := range pairs {
		p.id = fmt.Sprintf("p%03d", i)
		p.line = newPairLine(w, p, p.id+"line", p.origin)
		if p.needsTwin() {
			p.twin = newPairLine(w, p, p.id+"twin", p.twinOrigin())
		}
	}
	w.publishAll(catalogOf(pairs))
	return &pairTable{world: w, pairs: pairs}
}

func (p *pair) lines() []*pairLine {
	if p.twin == nil {
		return []*pairLine{p.line}
	}
	return []*pairLine{p.line, p.twin}
}

func (p *pair) failed() bool {
	return slices.ContainsFunc(p.lines(), func(l *pairLine) bool { return l.err != nil })
}

// each calls a function for the pairs that have not failed.
func (t *pairTable) each(do func(*pair)) {
	sideBySide(slices.DeleteFunc(slices.Clone(t.pairs), (*pair).failed), do)
}

func (t *pairTable) eachLine(do func(*pairLine)) {
	t.each(func(p *pair) {
		for _, l := range p.lines() {
			do(l)
		}
	})
}

func (t *pairTable) linesOf(origin string) (all []*pairLine) {
	for _, p := range t.pairs {
		all = append(all, p.lines()...)
	}
	return slices.DeleteFunc(all, func(l *pairLine) bool { return l.origin != origin })
}

// finishStep waits long enough for a final invoice, and runs the checks of the actions.
func (t *pairTable) finishStep() {
	t.moveTo(t.now.Add(20 * time.Minute))
	t.eachLine(func(l *pairLine) {
		for _, check := range l.then {
			check()
		}
		l.then = nil
	})
}

func (t *pairTable) play() {
	sideBySide(t.linesOf("sold"), (*pairLine).sell)
	t.moveTo(enteredOn.at(0, 1)) // a backdated anniversary has the time of day of its entry
	sideBySide(t.linesOf("backdated"), (*pairLine).sell)
	t.importLines(t.linesOf("imported"))
	for d := enteredOn + 1; d <= closedOn; d++ {
		t.playDay(d)
		if night := t.nights[d]; night != nil {
			night()
		}
	}
	t.each((*pair).comparePaidDays)
	t.compareWithTimelines()
	t.eachLine((*pairLine).leave)
	t.finishStep()
	t.each((*pair).compareMoney)
}

func (t *pairTable) playDay(d day) {
	t.moveTo(d.at(9, 0))
	t.eachLine((*pairLine).beginDay)
	if d >= august { // the first stops end then
		t.settle()
	}
	for i := range 2 {
		if !slices.ContainsFunc(t.pairs, func(p *pair) bool { return p.days[i] == d }) {
			continue
		}
		t.each(func(p *pair) {
			if p.days[i] == d {
				p.act(i)
			}
		})
		t.finishStep()
	}
	t.each(func(p *pair) {
		if p.twin != nil && p.timelyEnd() == d {
			p.twin.leave()
		}
	})
	t.each((*pair).checkAccess)
	if d == august-1 {
		t.each(func(p *pair) { p.line.expectNextFees() })
	}
}

// beginDay checks what the night has charged, and ends the stops that are over.
func (l *pairLine) beginDay() {
	for _, do := range l.later[l.today()] {
		do()
	}
	if l.ended {
		return
	}
	if l.waiting != nil && l.waitsFor <= l.today() {
		l.priceToday()
		l.take(*l.waiting)
		l.waiting = nil
	}
	for len(l.stops) > 0 && l.stops[0].until == l.today() {
		l.stops[0].end()
		l.stops = l.stops[1:]
	}
	l.priceToday()
}

// act takes an action. A refusal must be listed, and change nothing.
func (l *pairLine) act(a *lineAction) {
	l.steps++
	l.refused = ""
	before := l.cost()
	a.do(l)
	l.story = append(l.story, fmt.Sprintf("%s %s, at a cost so far of %s %s", l.today(), a.name, before, l.refused))
	if l.refused != "" {
		if !l.refusalIsListed(a.name) {
			l.failf("%s meets a refusal that is not listed: %s", a.name, l.refused)
		}
		l.then = []func(){func() { l.want("the cost after a refusal", l.cost(), before) }}
	}
	if !l.ended {
		l.priceToday()
	}
}

// checkAccess logs in. A line without money is served in its paid days, and otherwise as its twin is.
func (p *pair) checkAccess() {
	l := p.line
	if l.today() < p.days[0]-1 || p.status != nil && l.steps == 0 {
		return
	}
	served := l.world.admits(l.login, "secret")
	switch {
	case l.ended || l.stoppedBy("pause") || l.stoppedBy("bar"):
		l.want("a stopped line is served", served, false)
	case !l.stoppedBy("no money"):
		l.want("the line is served", served, true)
	default:
		if shown, _ := l.overview(); shown.PaidUntil.After(l.world.now) {
			l.want("a paid day is served", served, true)
		}
		if p.twin != nil && !p.twin.ended && p.twin.region == mainRegion {
			l.want("the access against the twin's", served, l.world.admits(p.twin.login, "secret"))
		}
	}
}

// expectNextFees wants the night to charge what the customer's page announces for it.
func (l *pairLine) expectNextFees() {
	if l.ended || len(l.stops) > 0 || l.creditWaits {
		return
	}
	tomorrow, before := l.today()+1, l.cost()
	var announced amount
	_, services := l.overview()
	for _, s := range services {
		if s.NextFeeAt.Before(tomorrow.at(9, 0)) {
			announced += s.NextFee
		}
	}
	l.later[tomorrow] = append(l.later[tomorrow], func() {
		l.want("the night's charge against the next fees", l.cost()-before, announced)
	})
}

// report describes a failure with each line's actions and charges. It is empty if the pair has passed.
func (p *pair) report() string {
	if !p.failed() {
		return ""
	}
	var failures, details []string
	for _, l := range p.lines() {
		if l.err != nil {
			failures = append(failures, fmt.Sprint(l.login, ": ", l.err))
		}
		details = append(details, fmt.Sprintf("  %s (%s): %s", l.login, l.origin, strings.Join(l.story, "; ")))
		for _, h := range l.holders {
			details = append(details, "    "+l.world.client().lastCharges(h.account))
		}
	}
	return strings.Join(append(failures, details...), "\n")
}

func (c *client) lastCharges(account string) string {
	var statement struct {
		Lines []struct {
			At           time.Time
			Kind, Amount string
		}
	}
	c.get("/v1/accounts/"+account+"/statement?from=2029-06-01T00:00:00Z", &statement)
	var lines []string
	for _, l := range statement.Lines[max(len(statement.Lines)-16, 0):] {
		lines = append(lines, fmt.Sprint(l.At.In(berlin()).Format("2 Jan "), l.Kind, " ", l.Amount))
	}
	return strings.Join(lines, ", ")
}
