package moneytest

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"
)

// storyZone is loaded once, because the stories convert many times.
var storyZone = sync.OnceValue(berlin)

// storyTable takes stories through the same days of one sandbox. Their lines are in the region that stays connected,
// except those that are about a cut link.
type storyTable struct {
	*world
	stories   []*story
	afterStep func(*storyLine) // for each line that has taken one; may be nil
}

func newStoryTable(t *testing.T, stories []*story) *storyTable {
	w := newFeeWorld(t, firstSale.at(5, 0))
	w.post("/v1/regions", object{"name": otherRegion})
	w.regions++
	table := &storyTable{world: w, stories: stories}
	w.connectThroughRelay() // its restart also starts the new region's node
	w.post("/v1/nas", object{"id": "south", "region": otherRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret})
	w.post("/v1/warnings/settings", object{"price_changes": true, "days_ahead": 3})
	w.post("/v1/collections/policies", object{"class": "standard", "active": true, "minimum": "1.00", "steps": []object{
		{"days": 1, "action": "remind"}, {"days": 3, "action": "late_fee", "fee": "5.00"}, {"days": 12, "action": "suspend"}}})
	files := []string{feePlan("neighbour", planKinds()[0].fees(whole))}
	for i, s := range stories {
		s.id = fmt.Sprintf("s%03d", i)
		files = append(files, s.catalog()...)
		table.cast(s)
	}
	w.publishAll(files)
	for _, s := range stories {
		s.eachPlan(func(plan int, equal bool) {
			if s.plans[plan].net {
				w.post("/v1/billing/tax/net-prices", object{"offering": s.planID(plan, equal), "net": true})
			}
		})
	}
	return table
}

func (t *storyTable) cutsLink() bool {
	return slices.ContainsFunc(t.stories, func(s *story) bool { return s.twist == keepsLink })
}

// cast gives a story its line and its twin.
func (t *storyTable) cast(s *story) {
	south := *t.sandbox
	south.portShift = 100
	newLine := func(role string, steps []storyStep) *storyLine {
		l := &storyLine{pairLine: newPairLine(t.world, &pair{}, s.id+role, "sold"), s: s, router: &south, todo: steps,
			soldAt: saleTime(s.saleDay, s.saleSlot), outcomes: map[int]bool{}, paidFor: map[string]bool{}}
		l.region = otherRegion
		return l
	}
	s.line = newLine("line", s.steps)
	if s.twist != noTwin {
		s.twin = newLine("twin", s.twinSteps())
	}
	switch s.twist {
	case atOtherHours:
		s.twin.soldAt = saleTime(s.saleDay, (s.saleSlot+1)%3)
	case keepsLink:
		s.line.region, s.line.router = mainRegion, t.sandbox
	}
}

// each calls a function for the stories whose requests have all worked.
func (t *storyTable) each(do func(*story)) {
	sideBySide(t.stories, func(s *story) {
		if s.broken[0] == "" {
			do(s)
		}
		for _, l := range s.lines() {
			if l.err != nil {
				s.broken[0] = l.err.Error()
			}
		}
	})
}

func (t *storyTable) eachLine(do func(*storyLine)) {
	t.each(func(s *story) {
		for _, l := range s.lines() {
			do(l)
		}
	})
}

func (t *storyTable) anyLine(test func(*storyLine) bool) bool {
	return slices.ContainsFunc(t.stories, func(s *story) bool { return slices.ContainsFunc(s.lines(), test) })
}

// pass moves the clock. Revenue assurance and other chores wait for the last advance.
func (t *storyTable) pass(to time.Time) {
	request := object{"to": to.Format(time.RFC3339), "postpone_chores": true}
	if t.now = to; t.cut {
		request["without"] = []string{mainRegion}
	}
	t.advance(request)
}

func (t *storyTable) play() {
	for d := firstSale; d < lastStoryDay; d++ {
		if d == august && t.cutsLink() {
			t.cutLinkOverMidnight()
		}
		for slot := range 3 {
			t.sell(saleTime(d, slot))
			t.takeSteps(d, slot)
		}
		if slices.Contains([]day{august + 1, august + 10, august + 16}, d) { // two of them follow a billing run
			t.pass(d.at(22, 30))
			t.each((*story).observe)
		}
	}
	t.pass(lastStoryDay.at(4, 0))
	t.each((*story).observe)
	t.eachLine((*storyLine).leave)
	t.moveTo(t.now.Add(2 * stepLasts))
	t.each((*story).judge)
}

func (t *storyTable) sell(at time.Time) {
	if !t.anyLine(func(l *storyLine) bool { return l.soldAt.Equal(at) }) {
		return
	}
	t.pass(at)
	t.eachLine(func(l *storyLine) {
		if l.soldAt.Equal(at) {
			l.join()
		}
	})
}

func (t *storyTable) takeSteps(d day, slot int) {
	due := func(x storyStep) bool { return x.day == d && x.slot == slot }
	if !t.anyLine(func(l *storyLine) bool { return slices.ContainsFunc(l.todo, due) }) {
		return
	}
	t.pass(stepTime(d, slot))
	t.eachLine(func(l *storyLine) {
		if i := slices.IndexFunc(l.todo, due); i >= 0 {
			l.take(l.todo[i])
		}
	})
	for _, region := range []string{mainRegion, otherRegion} { // the centre gets the usage now, and not in a later step
		node := t.node(region)
		node.post("/v1/cut", nil, nil)
		t.must(node.err)
	}
	t.pass(t.now.Add(stepLasts))
	t.eachLine(func(l *storyLine) {
		for _, check := range l.then {
			check()
		}
		l.then = nil
		if t.afterStep != nil && !l.isTwin() && l.lastStep.Equal(stepTime(d, slot)) {
			t.afterStep(l)
		}
	})
}

func (t *storyTable) cutLinkOverMidnight() {
	t.pass((august - 1).at(22, 0))
	t.setCut(true)
	t.pass(august.at(3, 0))
	t.setCut(false)
	for _, s := range t.stories {
		if s.twist == keepsLink {
			s.line.note("Connect the region again. Its link was cut at 22:00.")
			s.line.promised = nextBill{}
			s.line.forecasts = nil // law 6 compares its fees, which may be booked later and in other pieces
		}
	}
}

func (s *story) observe() {
	s.line.observe()
	s.compareServices()
	s.compareCorrected()
	for _, l := range s.lines() {
		l.invoiced = true
		l.payInvoices()
	}
}

// judge applies the laws about the whole story.
func (s *story) judge() {
	for _, l := range s.lines() {
		l.readAccount()
	}
	l := s.line
	l.timeline()
	l.checkForecasts()
	l.checkNextBill()
	l.checkVolumeIsPaid()
	l.checkFreeVolume()
	l.checkNeighboursFees()
	l.checkMessages()
	l.checkAmountsDue()
	l.checkPromotionsEnd()
	s.compareTotals()
}
