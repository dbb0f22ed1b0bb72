package rating

import (
	"math"

	"meridian/internal/pure/money"
)

// Linear is the price of a component that sells whole steps at one price and has nothing else: no
// fee, tier, window, destination, free unit, minimum or maximum.
type Linear struct {
	Rule  string // that its slices name
	step  uint64
	price exactly
	den   uint64
}

// Linear returns a component's price if it is of that kind, else nil.
func (p *Plan) Linear(component int) *Linear {
	c := &p.components[component]
	if !p.Resumes(component) || c.volume || len(c.zones) != 1 || c.zones[0].always == nil || len(c.zones[0].windowed) > 0 ||
		c.freeUnits+c.freeEvents > 0 || c.minEvent > 0 || min(c.maxEvent, c.maxPeriod) < math.MaxInt64 {
		return nil
	}
	r := c.zones[0].always
	g := &r.segments[0]
	if len(r.segments) > 1 || g.to < math.MaxInt64 || g.flat > 0 || r.fee > 0 || r.maxCost < math.MaxInt64 {
		return nil
	}
	return &Linear{Rule: p.rules[g.rule].name, step: uint64(g.step), price: g.price, den: c.den}
}

// Cost is what Plan.Rate charges for so many counts from the beginning. False: too many, or too dear,
// to say it here.
func (l *Linear) Cost(quantity int64) (money.Amount, bool) {
	if quantity < 0 || quantity > math.MaxInt64/4 {
		return 0, false
	}
	steps := uint64(quantity)
	if l.step != 1 { // to divide takes long
		steps = (steps + l.step - 1) / l.step
	}
	whole, _, ok := l.price.times(steps, l.den)
	return money.Amount(whole), ok && whole <= math.MaxInt64/4
}
