package moneytest

import "slices"

// A line's twin reaches the same result in the ordinary way. It is sold here on its first day, ends on time, keeps its
// holder, and is not moved by the operator. Where a rule makes one of those differ, the twin does as the line does.

// twinOrigin is "sold", unless the pair asks for money back from imported days, which hold none.
func (p *pair) twinOrigin() string {
	if p.origin != "imported" {
		return "sold"
	}
	for i, a := range p.actions {
		from := p.days[i]
		if a.name == "backdated-end" {
			from -= backdatedDays
		}
		if from < p.kind.importedUntil && p.refunds(a) {
			return p.origin
		}
	}
	return "sold"
}

// refunds reports whether an action gives back money for days that are paid.
func (p *pair) refunds(a *lineAction) bool {
	if a.name == "pause" || a.name == "late-payment" && p.payment == "postpaid" {
		return true
	}
	refundable := p.kind.name == "monthly" || p.kind.name == "twofees"
	return refundable && (a.kind == "leaving" || a.kind == "changing")
}

// twinSkips reports whether an action must change nothing, so that the twin leaves it out.
func (p *pair) twinSkips(i int) bool {
	first, second := p.actions[0], p.actions[1]
	if p.offer != "list" || first.kind == "pricing" { // a special price and an add-on stay with the plan and the holder
		return false
	}
	switch name := p.actions[i].name; {
	case name == "move": // a plan change returns the later days, and a barred service pays the new plan from its unbar
		return i == 0 || first.name != "bar" || !p.refunds(second) && p.days[0] != p.days[1]
	case name != "handover":
		return false
	case i == 1: // a stop and a scheduled change end with the holder
		return first.kind != "stopping" && first.name != "scheduled"
	}
	// The new holder's first fee is a new one, and inherited days hold no refundable money.
	sameDay := p.days[0] == p.days[1]
	if sameDay && second.kind != "leaving" && second.kind != "returning" {
		return false
	}
	return p.kind.keptUntil == 0 || !p.refunds(second)
}

func (p *pair) needsTwin() bool {
	if p.status != nil && !p.status.hasTwin(p.actions[1]) {
		return false
	}
	return p.twinOrigin() != p.origin || p.twinSkips(0) || p.twinSkips(1) || p.has("backdated-end")
}

// timelyEnd is the last day that the line's first end names, if that end is backdated.
func (p *pair) timelyEnd() day {
	i := slices.IndexFunc(p.actions[:], func(a *lineAction) bool { return a.name == "end" || a.name == "backdated-end" })
	if i < 0 || p.actions[i].name == "end" {
		return 0
	}
	return p.days[i] - backdatedDays
}

// act takes an action on the line, and its counterpart on the twin.
func (p *pair) act(i int) {
	a := p.actions[i]
	p.line.act(a)
	switch twin := p.twin; {
	case twin == nil:
	case p.line.refused != "":
		if twin.ended && !p.line.ended { // the twin cannot take its timely end back
			p.twin = nil
		}
	case p.twinSkips(i):
	case twin.ended && a.name != "credit-note" && (a.name != "outage" || p.timelyEnd() != 0):
	default:
		twin.act(a)
	}
}

// comparePaidDays wants both twins to have their next fee on the same day.
func (p *pair) comparePaidDays() {
	if p.twin == nil || p.line.ended {
		return
	}
	own, _ := p.line.overview()
	twins, _ := p.twin.overview()
	p.line.want("the next fee's day against the twin's", dayOf(own.NextFeeAt.In(berlin())), dayOf(twins.NextFeeAt.In(berlin())))
	if p.has("move", "handover") && p.kind.name == "arrears" && own.NextFee != twins.NextFee { // both charge the days before
		p.line.want("the cost with the next fee against the twin's", p.line.cost()+own.NextFee, p.twin.cost()+twins.NextFee)
		return
	}
	p.line.want("the next fee against the twin's", own.NextFee, twins.NextFee)
}

// costBeyondTwin is zero, unless something was given back for days after a backdated end.
func (p *pair) costBeyondTwin() costRange {
	first := p.actions[0]
	switch {
	case p.actions[1].name != "backdated-end" || p.kind.keptUntil == 0 && (p.origin != "imported" || first.name != "outage"):
	case first.name == "outage" && p.days[0]-1 <= p.timelyEnd(): // the twin gets that credit too
	case first.name == "outage" || first.kind == "stopping" && p.refunds(first):
		return costRange{least: -stopDays * soldPrice} // a backdated end never charges more, so those days stay free
	case first.name == "credit-note" && p.origin == "backdated" && p.kind.importedUntil <= p.days[0]:
		return costRange{most: p.line.bounds.credited} // its first invoice also has a period that the end cancels
	}
	return costRange{}
}

// compareMoney checks the totals, once all services have ended.
func (p *pair) compareMoney() {
	if p.twin != nil {
		allowed, twins := p.costBeyondTwin(), p.twin.cost()
		if cost := p.line.cost(); cost < twins+allowed.least || cost > twins+allowed.most {
			p.line.want("the cost against the twin's", cost, twins)
		}
	}
	for _, l := range p.lines() {
		cost := l.cost()
		l.checkBounds(cost)
		l.checkDocuments(cost - l.paidElsewhere())
	}
}

// checkDocuments wants the invoices and notes to add up to a cost and its tax. Each may round the tax by a cent.
func (l *pairLine) checkDocuments(cost amount) {
	euro := currencies()[0]
	var total, tax, slack amount
	for _, h := range l.holders {
		documents := l.documents(h.account)
		l.checkTaxGivenBack(documents)
		for _, d := range documents {
			total += d.Total
			tax += d.Tax
			slack += euro.coin
		}
	}
	l.want("the sum of the documents", total, cost)
	if want := euro.share(cost, 19, 119, false); max(tax-want, want-tax) > slack {
		l.want("the tax of the documents", tax, want)
	}
}
