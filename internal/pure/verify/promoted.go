package verify

import (
	"math/big"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// promoted checks what promotions have paid of a part whose price has risen by an amount, and
// returns it: no more than their percentage and amount make of it.
func (w *walk) promoted(e *journal.Entry, p *journal.UsagePart, off []journal.PaidSlice, rise wide) (sum wide) {
	if len(off) == 0 {
		return sum
	}
	v, u := &w.a.v2, e.Usage
	price, falls := w.a.prices[offeringKey{u.Offering, u.OfferingVersion}], false
	if price != nil {
		usage := price.component(p.Component)
		falls = usage != nil && usage.Rates[0].Mode == tariff.Volume
	}
	for i := range off {
		x := &off[i]
		took := wide{}.minus(wideOf(int64(x.Amount)))
		sum = sum.sum(took)
		if price == nil {
			continue
		}
		promotion := price.promotions[x.Rule]
		switch {
		case promotion == nil:
			v.fail("%s: usage record %d of session %s, component %s: promotion %s, which discounted %s micro-units, is not in %s@%d", w.here(), u.Number, e.Session, p.Component, x.Rule, took, u.Offering, u.OfferingVersion)
		case falls: // it may have paid for more before, or get back of what it did
		case took.negative() || most(promotion, rise).minus(took).negative():
			v.fail("%s: usage record %d of session %s, component %s: promotion %s discounted %s micro-units from %s: more than it allows", w.here(), u.Number, e.Session, p.Component, x.Rule, took, rise)
		}
	}
	if !falls && rise.minus(sum).negative() {
		v.fail("%s: usage record %d of session %s, component %s: promotions discounted %s micro-units from %s", w.here(), u.Number, e.Session, p.Component, sum, rise)
	}
	return sum
}

// budgeted adds what a promotion has paid of a part to what the cut's entries take of its budget.
func (w *walk) budgeted(p *price, offering string, x *journal.PaidSlice) {
	c := w.coverOf(feed.BudgetBucket(offering, x.Rule))
	if p == nil || p.promotions[x.Rule] == nil {
		c.known = false
	} else if p.promotions[x.Rule].Budget > 0 {
		c.due = c.due.minus(wideOf(int64(x.Amount)))
	}
}

// most is what a promotion takes at most off a price that rises by an amount: a part of a
// micro-unit may be left of the record before.
func most(p *tariff.Promotion, rise wide) wide {
	percent := p.Percent
	if p.Kind == tariff.Trial {
		percent = tariff.Hundred
	}
	for _, t := range p.Tenure {
		percent = max(percent, t.Percent)
	}
	n, _ := new(big.Int).SetString(rise.String(), 10)
	n.Mul(n, big.NewInt(int64(percent)))
	n.Div(n, big.NewInt(int64(tariff.Hundred)))
	return wideOf(n.Int64()).plus(int64(p.Amount) + 1)
}
