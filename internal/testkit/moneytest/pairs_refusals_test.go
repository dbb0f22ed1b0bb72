package moneytest

import (
	"slices"
	"strings"
)

// listedRefusal allows some actions to be refused with certain words, in certain circumstances.
type listedRefusal struct {
	actions, words string
	when           func(*pairLine) bool
}

func listedRefusals() []listedRefusal {
	ended := func(l *pairLine) bool { return l.ended }
	handedOver := func(l *pairLine) bool { return len(l.holders) > 1 }
	waiting := func(l *pairLine) bool { return l.waiting != nil || l.pair.has("notice") }
	after := func(actions ...string) func(*pairLine) bool {
		return func(l *pairLine) bool {
			return slices.Contains(actions, l.pair.actions[0].name) && l.pair.line.steps == 2
		}
	}
	// Yesterday was without service, is credited already, or belongs to a holder whom the login no longer names.
	nothingLost := func(l *pairLine) bool {
		return l.ended || l.bounds.plan[l.today()-1].least == 0 || l.holder().since == l.today()
	}
	runsOnImported := func(l *pairLine) bool { return after("downgrade")(l) && l.imported(l.today()) }
	return []listedRefusal{
		{"upgrade scheduled", "paid elsewhere would count only", runsOnImported},
		{"late-payment pause bar upgrade downgrade scheduled move discount handover end backdated-end", "is terminated", ended},
		{"add-on", "requires offering", ended},
		{"upgrade downgrade scheduled move handover", "already has a running order", waiting},
		{"scheduled", "no paid period is running", func(l *pairLine) bool { return len(l.stops) > 0 }},
		{"upgrade", "the balance does not cover the change", after("late-payment")}, // a chargeback has emptied it
		{"pause", "already has a pause", after("pause")},
		{"late-payment", "already has a pause", after("late-payment")},
		{"discount", "already has a discount", after("discount")},
		{"outage", "is left to credit", nothingLost},
		{"outage", "has already been credited", func(l *pairLine) bool { return after("outage", "backdated-end")(l) && nothingLost(l) }},
		{"payout", "only 0.00 can be paid out", func(l *pairLine) bool { return l.stoppedBy("no money") }},
		{"handover", "paused within a period that is not refundable", func(l *pairLine) bool { return l.stoppedBy("pause") }},
		{"handover", "unused days of an earlier plan", after("upgrade", "scheduled")},
		{"handover", "cannot all begin where the paid days end", func(l *pairLine) bool { return l.pair.kind.name == "twofees" }},
		{"credit-note", "already count towards another plan", after("upgrade", "scheduled")},
		{"backdated-end", "entered after this day", handedOver},
	}
}

func (l *pairLine) refusalIsListed(action string) bool {
	return slices.ContainsFunc(listedRefusals(), func(r listedRefusal) bool {
		return slices.Contains(strings.Fields(r.actions), action) && strings.Contains(l.refused, r.words) && r.when(l)
	})
}
