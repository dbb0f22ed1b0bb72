package moneytest

// Twins can be wrong together, so each line also adds up the agreed prices of its days. That gives one amount for a
// refundable plan at its list price, and a range where the answer would need a model of periods.

type costRange struct{ least, most amount }

type costBounds struct {
	plan, addOns map[day]costRange
	credited     amount // by credit notes, less an exit fee
	discounted   bool   // a day may cost a fifth less
	rise         amount // that a version may add to a day
	top          amount // the highest price of a day so far
}

func newCostBounds(p *pair) costBounds {
	b := costBounds{plan: map[day]costRange{}, addOns: map[day]costRange{}, top: soldPrice}
	for d := soldOn; d <= enteredOn; d++ {
		b.plan[d] = costRange{p.leastOf(soldPrice), soldPrice}
	}
	return b
}

// leastOf is a price after the pair's promotion.
func (p *pair) leastOf(price amount) amount {
	if p.offer == "promoted" {
		return price * 4 / 5
	}
	return price
}

// priceToday notes what today costs, as things stand.
func (l *pairLine) priceToday() {
	b, today := &l.bounds, l.today()
	plan := costRange{l.pair.leastOf(l.tier.perDay), l.tier.perDay + b.rise}
	addOns := costRange{amount(l.addOns) * whole, amount(l.addOns) * whole}
	if b.discounted {
		plan.least = plan.least * 4 / 5
	}
	if l.pair.offer == "grandfathered" && l.pair.has("upgrade", "downgrade", "move", "handover") {
		plan.most += whole // the plan may be bought again
	}
	b.top = max(b.top, plan.most)
	if l.pair.kind.keptUntil != 0 || l.pair.kind.name == "daily" && (today == l.pair.days[0] || today == l.pair.days[1]) {
		plan.most = b.top // a paid period runs on under a cheaper plan
	}
	if len(l.stops) > 0 {
		plan.least, addOns.least = 0, 0
	}
	if l.stoppedBy("pause") && !l.inherited(today) {
		plan.most, addOns.most = 0, 0
	}
	if l.imported(today) {
		plan.most = max(plan.most, soldPrice)
	}
	if l.inherited(today) { // the previous holder has paid it at an earlier plan's price
		plan.most = max(plan.most, b.plan[today].most, b.plan[today-1].most)
	}
	addOns.most = max(addOns.most, b.addOns[today].most) // an add-on's last day is charged
	b.plan[today], b.addOns[today] = plan, addOns
}

// imported reports whether a day was paid in the old system. Such a day holds no refundable money.
func (l *pairLine) imported(d day) bool {
	return l.origin == "imported" && d < l.pair.kind.importedUntil
}

// inherited reports whether an earlier holder may have paid for a day. Such a day holds no refundable money either.
func (l *pairLine) inherited(d day) bool {
	return len(l.holders) > 1 && (d <= l.holder().since || d < l.pair.kind.keptUntil)
}

// priceEnd makes the days after the last one free, unless they may be paid and not refundable.
func (l *pairLine) priceEnd(last day) {
	b := &l.bounds
	for d := last + 1; d <= max(closedOn, l.pair.kind.keptUntil); d++ {
		delete(b.addOns, d)
		switch {
		case d < l.pair.kind.keptUntil:
			b.plan[d] = costRange{most: b.top}
		case l.imported(d):
			b.plan[d] = costRange{most: soldPrice}
		default:
			delete(b.plan, d)
		}
	}
	if l.pair.kind.keptUntil != 0 || l.pair.kind.name == "daily" { // leaving a pause charges the period from this day on
		b.plan[last] = costRange{b.plan[last].least, b.top}
	}
}

// checkBounds finds days that were charged or given back twice.
func (l *pairLine) checkBounds(cost amount) {
	b := &l.bounds
	least, most := -b.credited, -b.credited
	for d, plan := range b.plan {
		least += plan.least + b.addOns[d].least
		most += plan.most + b.addOns[d].most
	}
	if l.pair.has("pause", "late-payment") { // paused days are refunded at the price that a credit note has left of them
		most += max(b.credited, 0) * stopDays / amount(enteredOn-soldOn)
	}
	if cost < least || cost > most {
		l.failf("the line has cost %s, and its days are worth %s to %s", cost, least, most)
	}
}
