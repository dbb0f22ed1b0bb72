package moneytest

import (
	"slices"
	"strings"
)

// importedStatus is what a line brings from its old system. It stands for the pair's first action, which a twin that
// was sold here takes in the ordinary way.
type importedStatus struct {
	name, kind string
	on         day
	columns    string // see statusColumns
	debt       amount
	sold       func(*pairLine) // nil if there is no twin
	imported   func(*pairLine)
	always     string // the second actions that run without -all-variants
	never      string // one that would end the status
}

const (
	statusColumns = "status,discount_percent,term_until,exit_fee,ends_at"
	noticeDay     = closedOn - 2 // the last day of service
	importedDebt  = 5 * whole
)

func importedStatuses() []*importedStatus {
	return []*importedStatus{
		{name: "discount", kind: "pricing", on: august - 1, columns: ",20,,,", always: "upgrade outage",
			sold: (*pairLine).giveDiscount, imported: func(l *pairLine) { l.bounds.discounted = true }},
		{name: "term", kind: "pricing", on: august - 1, columns: ",,2030-03-01,10,", always: "move handover", never: "version",
			imported: func(l *pairLine) { l.bounds.credited -= 10 * whole }},
		{name: "notice", kind: "pricing", on: august - 1, columns: ",,,," + (noticeDay + 1).String(), always: "pause end",
			never: "handover", sold: (*pairLine).giveNotice, imported: (*pairLine).expectEnd},
		{name: "pause", kind: "stopping", on: august, columns: "paused,,,,", always: "move add-on",
			sold: (*pairLine).takeHoliday, imported: (*pairLine).resumeLater},
		{name: "late-payment", kind: "stopping", on: august, columns: "suspended,,,,", debt: importedDebt,
			always: "downgrade end", never: "payout", sold: (*pairLine).payLate, imported: (*pairLine).payDebtLater},
		{name: "bar", kind: "stopping", on: august - 1, columns: "blocked,,,,", always: "upgrade version",
			sold: (*pairLine).bar, imported: (*pairLine).bar},
	}
}

func (s *importedStatus) take(l *pairLine) {
	if l.origin == "imported" {
		s.imported(l)
		return
	}
	s.sold(l)
}

// hasTwin is false where a timely end would come before the status. It is also false where it matters that the twin was
// charged for August before its pause: that period keeps its price, is served after a chargeback, and runs during a bar.
func (s *importedStatus) hasTwin(second *lineAction) bool {
	charged := s.on == august && slices.Contains([]string{"version", "discount", "bar"}, second.name)
	unpaid := s.name == "pause" && second.name == "late-payment"
	return s.sold != nil && second.name != "backdated-end" && !charged && !unpaid
}

// importedPairs pairs each status with a second action. Such a line has no invoice to credit.
func importedPairs() (all []*pair) {
	for _, s := range importedStatuses() {
		for i, second := range lineActions() {
			chosen := *allVariants || slices.Contains(strings.Fields(s.always), second.name)
			if !chosen || second.name == s.never || second.name == "credit-note" {
				continue
			}
			p := &pair{
				actions: [2]*lineAction{{name: s.name, kind: s.kind, do: s.take}, second}, days: [2]day{s.on, august + 1},
				kind: planKinds()[0], origin: "imported", payment: "postpaid", offer: "list", status: s,
			}
			if i%2 == 0 && s.debt == 0 {
				p.payment = "prepaid"
			}
			all = append(all, p)
		}
	}
	return all
}

func (l *pairLine) giveNotice() {
	l.confirm(l.termination(noticeDay))
	l.expectEnd()
}

func (l *pairLine) expectEnd() {
	l.later[noticeDay+1] = append(l.later[noticeDay+1], func() {
		if !l.ended {
			l.priceEnd(noticeDay)
			l.ended, l.stops = true, nil
		}
	})
}

func (l *pairLine) resumeLater() {
	var pauses struct{ Items []struct{ ID string } }
	l.get("/v1/subscriptions/"+l.service+"/pauses", &pauses)
	l.want("the imported pauses", len(pauses.Items), 1)
	for _, p := range pauses.Items {
		l.stop("pause", func() { l.post("/v1/pauses/"+p.ID+"/end", object{}, nil) })
	}
}

func (l *pairLine) payDebtLater() {
	l.stop("pause", func() { l.pay(l.holder(), importedDebt) })
}
