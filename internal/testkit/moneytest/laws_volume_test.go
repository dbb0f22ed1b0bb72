package moneytest

import (
	"slices"
	"strings"
	"time"
)

// This file has the laws about volume: 4 and 5. They use bounds that hold however an allowance is kept.

func volumeBetween(all []volumeAt, from, until time.Time) (bytes int) {
	for _, v := range all {
		if !v.at.Before(from) && v.at.Before(until) {
			bytes += v.bytes
		}
	}
	return bytes
}

func (l *storyLine) usedSince(from time.Time) int {
	return volumeBetween(l.downloads, from, l.world.now.Add(time.Second))
}

// boughtAtLeast is the least that can be left of the packs. None expires within a story.
func (l *storyLine) boughtAtLeast() (bytes int) {
	for i, p := range l.packs {
		bytes = max(bytes, (len(l.packs)-i)*packVolume-l.usedSince(p.at))
	}
	return bytes
}

// currentPeriod returns the period that pays for the present, if the allowance has the same calendar.
func (l *storyLine) currentPeriod() (period storyPeriod, found bool) {
	fee := l.s.plans[l.plan()].fee
	if fee.days != fee.volumeDays {
		return period, false
	}
	if !slices.ContainsFunc(l.periods, func(p storyPeriod) bool { return p.holds(l.world.now) }) {
		l.timeline()
	}
	for _, p := range slices.Backward(l.periods) {
		if p.holds(l.world.now) {
			plan, _ := l.s.planOf(p.Offering)
			return p, plan == l.plan()
		}
	}
	return period, false
}

// includedAtLeast is the least that can be left of the included volume: the share of the period's days that are not
// paused, less all usage that may count against it.
func (l *storyLine) includedAtLeast() int {
	plan := l.s.plans[l.plan()]
	if l.s.included(l.plan()) == 0 {
		return 0
	}
	period, found := l.currentPeriod()
	undisturbed := !l.interrupted && len(l.pauses) == 0
	if !found { // a fee in arrears, a yearly one, or a period that runs on under another plan
		return count(undisturbed && l.s.ample()) * max(l.s.included(l.plan())-l.usedSince(time.Time{}), 0)
	}
	var days int
	for d := localDay(period.From); d < localDay(period.Until); d++ {
		days += count(!l.paused(d))
	}
	since := period.From
	resumed := len(l.pauses) > 0 && period.days() < plan.fee.days
	if l.followsChange(period) || resumed || l.s.anyPlan(func(p storyPlan) bool { return p.data.name == "overage" }) {
		since = time.Time{}
	}
	return max(min(days, plan.fee.days)*(l.plan()+1)*includedPerDay-l.usedSince(since), 0)
}

// followsChange reports whether a period began before an earlier one would have ended.
func (l *storyLine) followsChange(period storyPeriod) bool {
	return slices.ContainsFunc(l.periods, func(p storyPeriod) bool {
		inArrears := l.s.plans[l.planOfPeriod(p)].fee.name == "arrears"
		return !p.From.After(period.From) && p.Offering != period.Offering && (inArrears || p.Until.After(period.From))
	})
}

func (l *storyLine) planOfPeriod(p storyPeriod) int {
	plan, _ := l.s.planOf(p.Offering)
	return plan
}

// checkVolumeLeft is called on a paid day.
func (l *storyLine) checkVolumeLeft() {
	included, bought := l.includedAtLeast(), l.boughtAtLeast()
	if included > 0 {
		left := l.shown.left("included")
		l.law(5, left >= included, "%d MB are left of the included volume, and at least %d MB are paid for",
			left/megabyte, included/megabyte)
	}
	if max(included, bought) > megabyte {
		l.law(5, l.served, "the login is refused (%s), with at least %d MB included and %d MB bought",
			l.shown.Cause, included/megabyte, bought/megabyte)
	}
	plan := l.s.plans[l.plan()]
	for _, a := range l.shown.Allowances {
		if a.Name != "included" || a.Left == 0 || a.Until.IsZero() || plan.data.name == "rollover" {
			continue
		}
		if period, found := l.currentPeriod(); found {
			l.law(5, localDay(a.Until) == localDay(period.Until), "the included volume lasts until %s, and its period until %s",
				localDay(a.Until), localDay(period.Until))
		}
	}
}

// dataCharged is what the invoices charge for data, at the plans' prices.
func (l *storyLine) dataCharged() (sum amount) {
	for _, d := range l.invoices {
		for _, x := range d.Lines {
			if d.Kind == "invoice" && strings.HasPrefix(x.Description, "Data") {
				sum += x.Amount
			}
		}
	}
	return sum
}

func (s *story) hasData(names ...string) bool {
	return s.anyPlan(func(p storyPlan) bool { return slices.Contains(names, p.data.name) })
}

// checkFreeVolume wants no charge for volume that was included or bought.
//
// Exception: a minimum is charged as data, whatever was used.
func (l *storyLine) checkFreeVolume() {
	if len(l.downloads) == 0 || l.s.hasData("minimum") {
		return
	}
	var bytes int
	for _, d := range l.downloads {
		bytes += d.bytes - d.free
	}
	most := amount((bytes+megabyte-1)/megabyte) * dearMegabyte
	l.law(5, l.dataCharged() <= most, "data has cost %s, and at most %d MB were neither included nor bought",
		l.dataCharged(), bytes/megabyte)
}

// volumePaidBy is what a period includes, less the share of its fee that was refunded or carried over.
//
// Exception: the first period has a whole allowance, although it may be charged by days.
// Exception: a refund is for whole days, so a day whose volume is used in part may still be refunded.
func (l *storyLine) volumePaidBy(p storyPeriod) int {
	const cent = whole / 100
	plan := l.planOfPeriod(p)
	fee := l.s.plans[plan].fee
	bytes := l.s.included(plan) * p.days() / max(fee.volumeDays, 1)
	if fee.name == "arrears" { // it also charges the later days whose volume is used
		bytes = max(bytes, l.s.included(plan)*int((p.Amount+p.Discount+p.Counted)/cent)/int(l.s.price(plan)/cent))
		bytes += l.s.included(plan) / fee.volumeDays
	}
	var gift int
	if localDay(p.From) == l.s.saleDay {
		gift = max(l.s.included(plan)-bytes, 0)
	}
	paid := p.Amount + p.Counted
	kept := paid
	for _, r := range p.Returned {
		if r.Kind == "refunded" || r.Kind == "carried" {
			kept -= max(r.Amount, -r.Amount)
		}
	}
	if kept == paid {
		return gift + bytes
	}
	return gift + bytes*int(kept/cent)/int(paid/cent) + bytes/max(p.days(), 1)
}

// checkVolumeIsPaid takes the periods around each download, and wants all that was used in them to be paid for.
//
// Exception: data is free on a flat plan and beyond a cap, and overage that is carried is written off at the end.
// Exception: the volume of paused days can be used after the pause. Taking it away would break law 2.
func (l *storyLine) checkVolumeIsPaid() {
	if l.s.hasData("flat", "overage") || l.s.hasData("capped") && l.dataCharged() >= dataCap {
		return
	}
	price := dearMegabyte
	if l.s.hasData("tiered") {
		price = cheapMegabyte
	}
	for _, d := range l.downloads {
		from, until := d.at, d.at.Add(time.Second)
		for _, p := range l.periods {
			if (p.holds(d.at) || localDay(p.Until) == localDay(d.at)) && p.From.Before(from) {
				from = p.From
			}
			if p.holds(d.at) || l.s.plans[l.planOfPeriod(p)].fee.name == "arrears" && p.From.After(d.at) {
				until = laterOf(until, p.Until)
			}
		}
		for _, next := range l.downloads { // a later download of these days may be paid by its own period's successor
			for _, p := range l.periods {
				if next.at.After(d.at) && next.at.Before(until) && p.holds(next.at) {
					until = laterOf(until, p.Until)
				}
			}
		}
		for _, p := range slices.Backward(l.periods) { // a change or a pause cuts a period in arrears short
			inArrears := l.s.plans[l.planOfPeriod(p)].fee.name == "arrears"
			if inArrears && p.From.Before(from) && p.From.In(storyZone()).Month() == from.In(storyZone()).Month() {
				from = p.From
			}
		}
		paid := int(l.dataCharged()*megabyte/price) + volumeBetween(l.packs, time.Time{}, until)
		paid += l.pausedVolume(until)
		if l.s.hasData("rollover") {
			paid += 50 * megabyte // the most that a period inherits
		}
		for _, p := range l.periods {
			if p.From.Before(until) && p.Until.After(from) {
				paid += l.volumePaidBy(p)
			}
		}
		used := volumeBetween(l.downloads, from, until)
		l.law(4, used <= paid+megabyte, "%d MB were used from %s until %s, and only %d MB are paid for",
			used/megabyte, localDay(from), localDay(until), paid/megabyte)
	}
}

// pausedVolume is the most that the days can include which were paused before the last download up to an instant.
func (l *storyLine) pausedVolume(until time.Time) (bytes int) {
	var most int
	l.s.eachPlan(func(plan int, _ bool) { most = max(most, (plan+1)*includedPerDay) })
	for _, p := range l.pauses {
		if volumeBetween(l.downloads, p[1].at(0, 0), until) > 0 {
			bytes += int(p[1]-p[0]) * most
		}
	}
	return bytes
}
