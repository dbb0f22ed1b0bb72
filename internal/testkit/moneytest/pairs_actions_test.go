package moneytest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// lineAction is a row and a column of the table of pairs. Its function sends the requests, compares the preview with
// the outcome, and notes what has been agreed.
type lineAction struct {
	name, kind string
	do         func(*pairLine)
	rise       amount // of the price per day, if it leads to another plan
}

func lineActions() []*lineAction {
	return []*lineAction{
		{"late-payment", "stopping", (*pairLine).payLate, 0},
		{"pause", "stopping", (*pairLine).takeHoliday, 0},
		{"bar", "stopping", (*pairLine).bar, 0},
		{"upgrade", "changing", func(l *pairLine) { l.changeNow(whole) }, whole},
		{"downgrade", "changing", func(l *pairLine) { l.changeNow(-whole) }, -whole},
		{"scheduled", "changing", (*pairLine).scheduleUpgrade, whole},
		{"move", "changing", (*pairLine).moveToEqualPlan, 0},
		{"version", "pricing", (*pairLine).publishVersion, 0},
		{"discount", "pricing", (*pairLine).giveDiscount, 0},
		{"add-on", "pricing", (*pairLine).buyAddOn, 0},
		{"credit-note", "returning", (*pairLine).creditFirstInvoice, 0},
		{"outage", "returning", (*pairLine).creditYesterday, 0},
		{"payout", "returning", (*pairLine).payOutAll, 0},
		{"handover", "leaving", (*pairLine).handOver, 0},
		{"end", "leaving", (*pairLine).endToday, 0},
		{"backdated-end", "leaving", func(l *pairLine) { l.endOn(l.today() - backdatedDays) }, 0},
	}
}

// accepted reports whether the requests so far have succeeded. It turns a refusal into the outcome of the action.
func (l *pairLine) accepted() bool {
	var why refusal
	if errors.As(l.err, &why) {
		l.refused, l.err = why.Error(), nil
	}
	return l.err == nil && l.refused == ""
}

// expectCharge wants the line's cost to rise by an amount from now until the sandbox has settled.
func (l *pairLine) expectCharge(what string, sum amount) {
	before := l.cost()
	l.then = append(l.then, func() { l.want("the charge against "+what, l.cost()-before, sum) })
}

type shownChange struct {
	At   time.Time
	Cost struct {
		Total, Tax amount
		FeesUntil  amount `json:"fees_until"`
		Short      bool
		NextFee    amount    `json:"next_fee"`
		NextFeeAt  time.Time `json:"next_fee_at"`
	}
	Termination struct{ Refund, Debt, Bonuses amount }
	AddOns      []struct{ Total amount } `json:"add_ons"`
}

func (l *pairLine) preview(request object) (shown shownChange, ok bool) {
	l.post("/v1/service-changes/preview", request, &shown)
	return shown, l.previewAccepted("/v1/service-changes", request)
}

// previewAccepted is accepted for a preview. If that was refused, it wants the change to be refused with the same words.
func (l *pairLine) previewAccepted(path string, request object) bool {
	var previewed, changed refusal
	if errors.As(l.err, &previewed) {
		other := l.world.client()
		other.post(path, request, nil)
		if !errors.As(other.err, &changed) || changed.Error() != previewed.Error() {
			l.err = nil
			l.failf("the preview is %s, and its change gets: %v", previewed, other.err)
		}
	}
	return l.accepted()
}

// confirm carries out a change. A refusal is a failure now, because the preview has not shown it.
func (l *pairLine) confirm(request object) (subscription string) {
	var made struct{ Subscription string }
	l.post("/v1/service-changes", request, &made)
	return made.Subscription
}

func (l *pairLine) stop(cause string, end func()) {
	l.stops = append(l.stops, lineStop{cause, l.today() + stopDays, end})
}

// payLate leaves a prepaid account without money for some days. A postpaid one is suspended until it pays.
func (l *pairLine) payLate() {
	h := l.holder()
	if !l.prepaid() {
		l.pause(object{"cause": "debt", "reason": "unpaid", "from": l.today().String()})
		due := l.today() + stopDays
		l.later[due] = append(l.later[due], func() { l.pay(h, -l.balance(h.account)) })
		return
	}
	if sum := min(l.balance(h.account), ampleMoney); sum > 0 {
		l.post("/v1/chargebacks", object{"payment": h.payment, "amount": sum, "reason": "recalled"}, nil)
		l.paid -= sum
	}
	l.stop("no money", func() { l.fund(h) })
}

// takeHoliday returns early, by day. At midnight, twins by anniversary can be in different days of their periods.
func (l *pairLine) takeHoliday() {
	from, until := l.today().String(), (l.today() + 2*stopDays).String()
	var shown struct {
		AtStart amount `json:"at_start"`
		AddOns  []struct {
			AtStart amount `json:"at_start"`
		} `json:"add_ons"`
	}
	l.get("/v1/subscriptions/"+l.service+"/pause-preview?from="+from+"&until="+until, &shown)
	for _, addOn := range shown.AddOns {
		shown.AtStart += addOn.AtStart
	}
	request := object{"cause": "holiday", "from": from, "until": until}
	if !l.previewAccepted("/v1/subscriptions/"+l.service+"/pauses", request) {
		return
	}
	l.expectCharge("the pause's preview", shown.AtStart)
	l.pause(request)
	if l.refused != "" {
		l.failf("the pause is refused after its preview: %s", l.refused)
	}
}

func (l *pairLine) pause(request object) {
	var placed struct{ ID string }
	l.post("/v1/subscriptions/"+l.service+"/pauses", request, &placed)
	if l.accepted() {
		l.stop("pause", func() { l.post("/v1/pauses/"+placed.ID+"/end", object{}, nil) })
	}
}

func (l *pairLine) bar() {
	order := func(action string) {
		l.post("/v1/orders", object{"subscription": l.service, "action": action}, nil)
	}
	order("bar")
	if l.accepted() && !l.stoppedBy("bar") {
		l.stop("bar", func() { order("unbar") })
	}
}

func (l *pairLine) planChange(to tier, date string) object {
	return object{"process": "plan_change", "subscription": l.service, "offering": l.pair.planID(to), "date": date}
}

// take notes a new plan. The add-ons of the old one end.
func (l *pairLine) take(to tier) { l.tier, l.addOns = to, 0 }

func (l *pairLine) changeNow(rise amount) {
	to := tier{perDay: l.tier.perDay + rise}
	request := l.planChange(to, "now")
	shown, ok := l.preview(request)
	if !ok {
		return
	}
	for _, addOn := range shown.AddOns {
		shown.Cost.Total += addOn.Total
	}
	if !shown.Cost.Short {
		l.expectCharge("the change's preview", shown.Cost.Total)
	}
	l.confirm(request)
	l.take(to)
}

// scheduleUpgrade orders a dearer plan for the renewal, or for tomorrow if that is over.
func (l *pairLine) scheduleUpgrade() {
	to := tier{perDay: l.tier.perDay + whole}
	request := l.planChange(to, max(august, l.today()+1).String())
	if l.pair.kind.name == "30days" {
		request["date"] = "period_end"
	}
	shown, ok := l.preview(request)
	if !ok {
		return
	}
	before, steps, foreseeable := l.cost(), l.steps, len(l.stops) == 0 && l.addOns == 0 && !l.creditWaits
	l.confirm(request)
	l.waiting, l.waitsFor = &to, dayOf(shown.At.Add(time.Hour).In(berlin()))
	if shown.Cost.NextFeeAt.Before(l.waitsFor.at(9, 0)) { // the change is made just before the renewal
		shown.Cost.Total += shown.Cost.NextFee
	}
	l.later[l.waitsFor] = append(l.later[l.waitsFor], func() {
		if foreseeable && l.steps == steps && !l.ended {
			l.want("the charge against the scheduled change's preview", l.cost()-before, shown.Cost.FeesUntil+shown.Cost.Total)
		}
	})
}

// placed reports whether a mass change has placed its row. A skipped row is a refusal.
func (l *pairLine) placed(m massChange) bool {
	l.want(fmt.Sprint("the rows that failed ", m.Notes), m.Rows["failed"], 0)
	if l.accepted() && (m.Rows["skipped"] > 0 || len(m.Rows) == 0) {
		l.refused = fmt.Sprint("skipped: ", m.Notes)
	}
	return l.accepted()
}

// moveToEqualPlan is the operator's move. A second one undoes the first.
func (l *pairLine) moveToEqualPlan() {
	to, before := tier{perDay: l.tier.perDay, equal: !l.tier.equal}, l.cost()
	m := l.mass(object{"action": "change_plan", "offering": l.pair.planID(to), "force": true}, "subscriptions", l.service)
	if !l.placed(m) {
		return
	}
	var shown amount
	for _, total := range m.Totals {
		shown += total.Amount
	}
	if l.addOns == 0 && !l.stoppedBy("no money") { // the preview leaves add-ons out, and assumes payment
		l.then = append(l.then, func() { l.want("the charge against the move's preview", l.cost()-before, shown) })
	}
	l.take(to)
}

// publishVersion raises the prices of all the pair's plans from tomorrow. The twin has the same plans.
func (l *pairLine) publishVersion() {
	l.bounds.rise += whole
	if l != l.pair.line {
		return
	}
	var files []string
	for _, t := range l.pair.tiers() {
		files = append(files, l.pair.versionFile(t, l.bounds.rise, l.today()+1))
	}
	l.post("/v1/offerings?urgent=test", strings.Join(files, "---\n"), nil)
}

func (l *pairLine) giveDiscount() {
	request := object{"percent": "20", "until": (l.today() + 400).String(), "reason": "loyal"}
	l.post("/v1/subscriptions/"+l.service+"/discounts", request, nil)
	if l.accepted() {
		l.bounds.discounted = true
	}
}

func (l *pairLine) buyAddOn() {
	request := l.connection(l.pair.planID(l.tier)+"-tv", fmt.Sprint(l.login, "-tv", l.steps))
	shown, ok := l.preview(request)
	if !ok {
		return
	}
	if len(l.stops) == 0 { // otherwise it is first charged when the plan resumes
		l.expectCharge("the add-on's preview", shown.Cost.Total)
	}
	l.confirm(request)
	l.addOns++
}

func (l *pairLine) creditFirstInvoice() {
	const sum = 5 * whole
	account := l.holders[0].account
	l.try("/v1/accounts/"+account+"/invoices", object{}, nil)
	for _, d := range slices.Backward(l.documents(account)) {
		if d.Kind != "invoice" {
			continue
		}
		l.post("/v1/invoices/"+d.ID+"/credit-notes", object{"amount": sum, "reason": "slow"}, nil)
		if l.accepted() {
			l.bounds.credited += sum
		}
		return
	}
	l.failf("there is no invoice to credit")
}

// creditYesterday compensates an outage of a whole day, which then costs nothing if the line was in service.
func (l *pairLine) creditYesterday() {
	lost := l.today() - 1
	outage := l.pastOutage(object{"customers": []string{l.login}}, lost.at(0, 0), l.today().at(0, 0))
	if !l.placed(l.compensate(outage)) {
		return
	}
	l.creditWaits = !l.prepaid() || l.pair.kind.name == "arrears"
	was := l.bounds.plan[lost]
	l.bounds.plan[lost] = costRange{most: was.most - was.least}
}

// payOutAll pays out all that is payable, which must not make leaving a debt. Then the money is paid in again.
func (l *pairLine) payOutAll() {
	h := l.holder()
	if !l.prepaid() {
		l.pay(h, ampleMoney)
	}
	sum := l.payable(h.account)
	l.expectCharge("a payout", 0)
	l.post("/v1/payouts", object{"account": h.account, "amount": max(sum, whole), "reason": "asked for"}, nil)
	if !l.accepted() {
		return
	}
	l.paid -= sum
	l.then = append(l.then, func() {
		if !l.ended && l.pair.kind.name != "arrears" {
			var shown shownChange
			l.post("/v1/service-changes/preview", l.termination(l.today()), &shown)
			l.want("the debt for leaving after a payout", shown.Termination.Debt, amount(0))
		}
		h.payment = l.pay(h, sum)
	})
}

// expectSettlement wants a leaver's balance to be what the preview has shown.
func (l *pairLine) expectSettlement(h *lineHolder, shown shownChange) {
	s := shown.Termination
	l.then = append(l.then, func() {
		l.want("the leaver's balance against the preview", l.balance(h.account), s.Refund+s.Bonuses-s.Debt)
	})
}

func (l *pairLine) handOver() {
	old := l.holder()
	next := l.addHolder()
	request := object{"process": "handover", "subscription": l.service, "customer": next.customer,
		"account": next.account, "password": "secret", "take_over_term": true}
	before := l.balance(next.account)
	shown, ok := l.preview(request)
	if !ok {
		l.holders = l.holders[:len(l.holders)-1]
		l.paid -= before
		return
	}
	l.expectSettlement(old, shown)
	l.then = append(l.then, func() {
		l.want("the new holder's charge against the preview", before-l.balance(next.account), shown.Cost.Total)
	})
	l.service = l.confirm(request)
	if l.tier.equal { // the new holder signs this plan's term, which the twin's plan lacks
		l.then = append(l.then, func() {
			l.try("/v1/subscriptions/"+l.service+"/waive-exit-fee", object{"reason": "a handover"}, nil)
		})
	}
	l.stops = slices.DeleteFunc(l.stops, func(s lineStop) bool { return s.cause != "bar" })
	l.addOns, l.waiting = 0, nil
}

func (l *pairLine) termination(last day) object {
	return object{"process": "termination", "subscription": l.service, "reason": "moving", "date": last.String()}
}

func (l *pairLine) endToday() { l.endOn(l.today()) }

// leave ends a line that is still running. To save time, it has a preview only where credits can affect that.
func (l *pairLine) leave() {
	switch {
	case l.ended:
	case l == l.pair.line && l.pair.has("outage", "credit-note"):
		l.act(&lineAction{name: "end", do: (*pairLine).endToday})
	default:
		l.confirmEnd(l.today())
	}
}

func (l *pairLine) endOn(last day) {
	shown, ok := l.preview(l.termination(last))
	if !ok {
		return
	}
	l.expectSettlement(l.holder(), shown)
	l.confirmEnd(last)
}

func (l *pairLine) confirmEnd(last day) {
	l.confirm(l.termination(last))
	l.priceEnd(last)
	l.ended, l.stops, l.waiting = true, nil, nil
}
