package charging

import (
	"slices"

	"meridian/internal/pure/rating"
)

// Beside are sessions that go on beside each other with what a period has counted: each has its
// own steps, fee, bounds and promotions. The zero value has none.
type Beside[K comparable] struct {
	by   K // the one at hand
	left map[K]left
}

type left struct {
	event rating.Event
	draws []Draw
}

// Turn has a session go on, or begin, and tells whether another was charged last.
func (b *Beside[K]) Turn(p *rating.Plan, component int, by K, begins bool, t *rating.Tally, draws *[]Draw) bool {
	if b.by == by {
		return false
	}
	next, event := p.Leave(component, *t)
	if b.left == nil {
		b.left = map[K]left{}
	}
	b.left[b.by] = left{event, slices.Clone(*draws)}
	if b.by = by; !begins {
		x := b.left[by]
		*t, *draws = p.Enter(component, next, x.event), Own(p, component, *draws, x.draws)
	}
	return true
}

// Take has a session be the one at hand.
func (b *Beside[K]) Take(by K) { b.by = by }

// Follow puts what others have begun by an old version in the terms of another.
func (b *Beside[K]) Follow(p *rating.Plan, component int, old *rating.Plan) {
	for k, x := range b.left { // each on its own
		x.event = p.Stands(component, old, x.event)
		b.left[k] = x
	}
}

// Clone copies it.
func (b *Beside[K]) Clone() Beside[K] {
	c := Beside[K]{by: b.by, left: make(map[K]left, len(b.left))}
	for k, x := range b.left {
		c.left[k] = x
	}
	return c
}

// Own are the draws with which a session goes on that others have gone on beside: what
// allowances took is the period's, what promotions did its own, but of a price that may fall.
func Own(p *rating.Plan, component int, shared, own []Draw) (out []Draw) {
	if p.Falls(component) {
		return shared
	}
	for _, d := range shared {
		if !ofPromotion(d) {
			out = append(out, d)
		}
	}
	return append(out, Kept(p, component, own)...)
}
