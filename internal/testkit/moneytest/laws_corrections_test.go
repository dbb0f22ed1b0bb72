package moneytest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// This file has law 8. A corrected story has one mistake, which the next step corrects. Its twin does the right thing.

// storySlip is the mistake of a story.
type storySlip struct {
	mistake      string // as the API names it
	wrong, right int    // plans; right is -1 if no plan should have been sold or changed to
	later        day    // by how many days the right change, pause or end comes later; 0 for nothing, unless right is a plan
	on, until    day    // of the mistake, and of its correction
	number       int    // of the step that is wrong; 0 for the sale

	corrected bool
}

// chooseSlip turns two successive steps into a mistake and its correction.
func (s *story) chooseSlip(dice *rand.Rand, steps []storyStep) {
	i := dice.IntN(len(steps) - 1)
	x := &storySlip{mistake: oneOf(dice, "sale", "plan_change", "plan_change", "plan_change", "pause", "termination", "termination"),
		wrong: dice.IntN(storyPlans), right: -1, later: oneOf[day](dice, 0, 0, 3, 9), on: steps[i].day, number: steps[i].number}
	s.slip = x
	if x.mistake == "sale" {
		i, x.on, x.number, x.right = -1, s.saleDay, 0, s.sold
		x.wrong = (s.sold + 1 + dice.IntN(2)) % storyPlans
	} else {
		steps[i].action = &storyAction{name: "mistake", do: (*storyLine).makeMistake}
	}
	if x.mistake == "plan_change" && dice.IntN(3) > 0 {
		x.right = dice.IntN(storyPlans)
	}
	fix := &steps[i+1]
	fix.action = &storyAction{name: "correction", do: (*storyLine).correctMistake}
	if i >= 0 && steps[i].slot < 2 && dice.IntN(2) == 0 {
		fix.day, fix.slot = steps[i].day, steps[i].slot+1
	}
	x.until = fix.day
}

// soldPlan is the plan that a line is sold.
func (l *storyLine) soldPlan() int {
	x := l.s.slip
	if x == nil || x.mistake != "sale" || l.isTwin() || l.s.prepaid() && l.s.plans[x.wrong].net {
		return l.s.sold
	}
	return x.wrong
}

// makeMistake does the wrong thing or, for the twin, the right one.
func (l *storyLine) makeMistake(storyStep) string {
	x := l.s.slip
	request := object{"process": x.mistake, "subscription": l.service}
	switch {
	case l.isTwin() && !l.s.line.outcomes[x.number], l.isTwin() && x.later == 0 && x.right < 0:
		return ""
	case x.mistake == "pause":
		from := x.on + x.later*day(count(l.isTwin()))
		l.post("/v1/subscriptions/"+l.service+"/pauses", object{"from": from.String(), "until": (from + 12).String()}, nil)
		l.accepted()
		return fmt.Sprintf("Pause from %s until %s.", from, from+12)
	case x.mistake == "termination":
		request["reason"] = "moving"
	case !l.isTwin():
		if x.wrong == l.plan() {
			x.wrong = (x.wrong + 1) % storyPlans
		}
		if x.right == l.plan() || x.right == x.wrong && x.later == 0 || x.right < 0 {
			x.right, x.later = -1, 0
		}
		request["offering"], request["date"] = l.s.planID(x.wrong, false), "now"
	default:
		request["offering"] = l.s.planID(x.right, false)
	}
	if l.isTwin() && x.later > 0 {
		request["date"] = (x.on + x.later).String()
	}
	l.post("/v1/service-changes", request, nil)
	l.accepted()
	return fmt.Sprint("Order ", request, ".")
}

// correction is the request that leads to what the twin has done.
func (s *story) correction() object {
	x := s.slip
	request := object{"mistake": x.mistake, "reason": "a slip"}
	if x.right >= 0 {
		request["offering"] = s.planID(x.right, false)
	}
	if x.later > 0 && x.mistake != "sale" {
		request["date"] = (x.on + x.later).String()
		if x.mistake == "pause" {
			request["until"] = (x.on + x.later + 12).String()
		}
	} else if x.right < 0 {
		request["undo"] = true
	}
	return request
}

// correctionRefusals are the reasons for which the manual lets a correction be refused.
func correctionRefusals() []string {
	return []string{"paused, barred or unpaid at the time", "already has a running order", "an add-on requires",
		"this is what was ordered", "already has a pause in these days", "not the service's last action",
		"cannot be scheduled again", "between a net price and a price with tax"}
}

func (l *storyLine) correctMistake(storyStep) string {
	x := l.s.slip
	rightWasDone := x.number == 0 || l.s.line.outcomes[x.number] && (l.s.twin.outcomes[x.number] || x.later == 0 && x.right < 0)
	if l.isTwin() || !rightWasDone {
		return ""
	}
	var shown struct{ Card struct{ Total amount } }
	var made struct{ Successor string }
	path, request := "/v1/subscriptions/"+l.service+"/correction", l.s.correction()
	x.corrected = l.submit(func() { l.post(path+"/preview", request, &shown) }, path, request, &made)
	if !x.corrected {
		allowed := slices.ContainsFunc(correctionRefusals(), func(why string) bool { return strings.Contains(l.refused, why) })
		l.law(8, allowed, "the correction is refused")
		l.s.checked[8] = 0
		return fmt.Sprint("Correct: ", request, ".")
	}
	if made.Successor != "" {
		l.service, l.shown, l.order = made.Successor, storyService{}, nil
	}
	// Exception: an allowance of money counts in the balance, and comes back with the service.
	returns := x.mistake == "termination" && strings.Contains(l.s.extra.allowance, "unit: money")
	if x.mistake != "pause" && !returns && !l.s.anyPlan(hasMinimum) { // a minimum is charged like usage
		l.expectCost("the correction's preview", shown.Card.Total)
	}
	return fmt.Sprint("Correct: ", request, ".")
}

func hasMinimum(p storyPlan) bool { return p.data.name == "minimum" }

// lostDays counts the days on which the mistake has stopped the service or its add-on.
func (s *story) lostDays() day {
	x := s.slip
	switch {
	case x.mistake == "pause":
		return x.until - x.on
	case x.mistake == "termination", x.mistake == "plan_change" && s.does("add-on"):
		return max(x.until-x.on-1, 0)
	}
	return 0
}

// agrees reports whether a corrected line and its twin have been allowed the same steps since.
//
// Exception: usage under a wrong plan stays as it was charged, so only one of the two may have used up its volume.
func (s *story) agrees() bool {
	x := s.slip
	return x != nil && x.corrected && !slices.ContainsFunc(s.steps, func(y storyStep) bool {
		return y.action.name == "renew" && s.line.outcomes[y.number] != s.twin.outcomes[y.number]
	})
}

// compareCorrected wants a corrected customer to have what the twin has.
func (s *story) compareCorrected() {
	if !s.agrees() {
		return
	}
	s.twin.observe()
	describe := func(l *storyLine) string {
		if l.over() {
			return "terminated"
		}
		served := l.admitted(l.login) || l.shown.Cause == "allowance_used"
		return fmt.Sprintf("plan %d, served %t, next fee on %s", l.plan()+1, served, localDay(l.shown.NextFeeAt))
	}
	own, twins := describe(s.line), describe(s.twin)
	s.line.law(8, own == twins, "the service is {%s}, and its twin {%s}", own, twins)
}

// grossFees is the sum of the documents' lines with their tax, without usage.
func (l *storyLine) grossFees() (sum amount) {
	for _, d := range l.invoices {
		for _, x := range d.Lines {
			if x.Kind != "usage" && x.Kind != "rounding" && x.Component != "data" && x.Component != "extra" {
				sum += x.Net + x.Tax
			}
		}
	}
	return sum
}

// compareCorrectedFees wants the fees of both to be the same, within the cents that a split period is rounded by.
//
// Exception: days without service are not charged. TestACorrectedCustomerEndsUpAsTheTwin has their exact price.
// Exception: a period that fell due on a day without service is never begun if the service ends before it resumes.
// Exception: volume that a login has reserved at a plan change is not used, which can save a day.
// Exception: no minimum spend is due for days under a wrong plan that does not count the same usage.
// Exception: a credit note for half of the last invoice finds another invoice after a correction.
func (s *story) compareCorrectedFees() {
	x := s.slip
	if !s.agrees() || slices.ContainsFunc(s.steps, func(y storyStep) bool { return y.action.name == "credit note" && y.number > x.number }) {
		return
	}
	const dearestDay = 5 * whole // with tax, a price rise and the add-on
	own, twins := s.line.grossFees(), s.twin.grossFees()
	saved, most := twins-own, amount(s.lostDays())*dearestDay
	if len(s.line.downloads) > 0 && s.anyPlan(func(p storyPlan) bool { return p.data.allowance != "" }) {
		most += dearestDay
	}
	if s.lostDays() > 0 && (s.does("end") || s.does("later end") || x.mistake == "termination" && x.later > 0) {
		most += 3 * 31 * whole * 119 / 100
	}
	if s.anyPlan(hasMinimum) {
		most += 1845 * whole / 100 // 15.50 with tax
	}
	cents := amount(1+3*count(s.hasNetPrices())) * whole / 100
	s.line.law(8, -cents <= saved && saved <= most+cents, "the customer's fees are %s, and the twin's %s", own, twins)
}
