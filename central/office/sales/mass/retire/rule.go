package retire

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/sales/changes/moves"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// decide answers a what-if. In a retirement it prices the candidates of a service, which stays until choose picks one.
func (e *engine) decide(ctx context.Context, x *subject) {
	old, err := e.monthly(ctx, x, x.held, &x.position)
	x.OldBill, x.OldRevenue = old.total, old.revenue
	switch {
	case err != nil:
		x.stays(NotRated)
	case x.Chosen == stay:
		x.stays(Overruled)
	case x.Chosen != "":
		e.rank(ctx, x, old, x.Chosen)
	case e.kind() == Retirement && x.line.Unmoved().Leaves():
		x.stays(Leaving)
	case old.doubt != "":
		x.stays(old.doubt)
	case e.kind() == WhatIf:
		e.imagine(ctx, x)
	default:
		e.rank(ctx, x, old, e.targetsOf(x)...)
	}
}

func (x *subject) stays(reason string) {
	x.Target, x.Reason, x.NewBill, x.NewRevenue, x.Band, x.Discount = "", reason, x.OldBill, x.OldRevenue, 0, 0
}

func (x *subject) takes(target string, b bill) {
	x.Target, x.Reason, x.NewBill, x.NewRevenue, x.Band = target, b.doubt, b.total, b.revenue, bandOf(x.OldBill, b.total)
}

// Bands is the number of ranges in which a bill can rise, and in which it can fall.
const Bands = 3

// bandOf returns 1 for a rise of up to 5 %, 2 up to 10 %, and 3 above. It is negative for a fall.
func bandOf(old, next money.Amount) int {
	size, sign := max(next-old, old-next), cmp.Compare(next, old)
	switch {
	case size <= old/20:
		return sign
	case size <= old/10:
		return 2 * sign
	}
	return Bands * sign
}

// imagine answers a what-if. Under a new version of its plan, a service keeps its promotions and its discount.
func (e *engine) imagine(ctx context.Context, x *subject) {
	o := e.imagined(x.held)
	p, err := e.compile(o, false)
	if err != nil {
		x.stays(NotRated)
		return
	}
	var terms *contract.Position
	if o.ID == x.Offering {
		terms = new(x.position)
		terms.Plan = new(*terms.Plan.At(terms.Now))
		terms.Plan.Coming = &contract.Plan{Offering: p.Offering, Rating: p.Rating, Since: x.Move.At.Unix()}
	}
	if b, err := e.monthly(ctx, x, o, terms); err != nil || b.doubt != "" {
		x.stays(cmp.Or(b.doubt, NotRated))
	} else {
		x.takes(o.ID, b)
	}
}

// candidate is a target that a service can get, if the rules that it breaks are relaxed.
type candidate struct {
	bill
	target  string
	breaks  rules
	slower  bool
	fairUse int64 // see mass.Move
}

// rank finds a service's candidates, and the reason why it stays if it gets none of them.
func (e *engine) rank(ctx context.Context, x *subject, old bill, targets ...string) {
	furthest := 0
	for _, id := range targets {
		c, obstacle := e.consider(ctx, x, old, id)
		if obstacle == "" {
			x.candidates = append(x.candidates, c)
			obstacle = cmp.Or(c.breaks.reasons()...)
		}
		if c.breaks.includes(keepTerm) {
			obstacle = MinimumTerm
		}
		furthest = max(furthest, slices.Index(Reasons(), obstacle))
	}
	slices.SortStableFunc(x.candidates, func(a, b candidate) int { return e.compare(old, a.bill, b.bill) })
	x.stays(Reasons()[furthest])
}

// compare is negative if the rule prefers the first bill. In a tie, the lower one wins, and then the faster plan.
func (e *engine) compare(old, a, b bill) int {
	order := cmp.Or(cmp.Compare(a.total, b.total), cmp.Compare(b.lowest, a.lowest))
	if e.Prefer == "cheapest" {
		return order
	}
	distance := func(x bill) money.Amount { return max(x.total-old.total, old.total-x.total) }
	return cmp.Or(cmp.Compare(distance(a), distance(b)), order)
}

// consider prices a target, or names an obstacle that no setting removes. A choice of staff need only be possible.
func (e *engine) consider(ctx context.Context, x *subject, old bill, id string) (c candidate, obstacle string) {
	arrival, ruled := x.arrivals[id], x.Chosen == ""
	if arrival == nil {
		return c, NotSold
	}
	o, effects := arrival.Target(), arrival.Effects()
	unasked := ruled && e.named[x.Offering] == ""
	switch {
	case !arrival.SameKind() || !e.sells(x, o):
		return c, NotSold
	case unasked && !alike(x.held, o):
		return c, NoLike
	case len(effects.AddOns) > 0:
		return c, AddOns
	case ruled && !sameTerms(x.held, o), unasked && contract.LongerPeriod(x.held, o):
		return c, OtherTerms
	case e.attributes.Drops(x.held.ID, id, x.line.Home):
		return c, Attributes
	}
	b, err := e.monthly(ctx, x, o, nil)
	if err != nil {
		return c, NotRated
	}
	b.doubt = cmp.Or(b.doubt, old.doubt)
	c = candidate{bill: b, target: id}
	throttled := b.lowest < min(old.lowest, whatif.Speed(o.Profile.DownBps))
	if throttled && !moves.SameSpeed(old.lowest, b.lowest) {
		c.fairUse = b.lowest
	}
	c.slower = effects.Slower() || c.fairUse != 0
	switch {
	case !ruled:
		return c, ""
	case throttled && b.lowest == 0: // the service would stop
		return c, Slower
	case b.doubt != "":
		return c, b.doubt
	}
	c.breaks = e.broken(x, old, c)
	return c, ""
}

// broken returns the rules of the terms that a candidate breaks.
func (e *engine) broken(x *subject, old bill, c candidate) (set rules) {
	if c.slower && !e.AllowSlower {
		set |= keepSpeed
	}
	if e.MaxRise != "" && c.total > plusPercent(old.total, e.MaxRise, 1) {
		set |= limitRise
	}
	if x.inTerm && !e.InTerm {
		set |= keepTerm
	}
	return set
}

// sells applies the rules of sale for the day of the move, so that only possible targets are priced.
func (e *engine) sells(x *subject, o *tariff.Offering) bool {
	var faults fault.Collector
	accounts.Eligible(&faults, "offering", e.newest(o.ID), x.buyer, x.Move.At.Unix())
	return faults.Err() == nil && runs.MayBuy(x.billing.Net(o.ID), x.postpaid)
}

// sameTerms reports whether a plan has all services and sessions of the old one.
func sameTerms(old, next *tariff.Offering) bool {
	lacks := func(service string) bool { return !slices.Contains(next.Services, service) }
	return !slices.ContainsFunc(old.Services, lacks) && next.Profile.SessionLimit >= old.Profile.SessionLimit
}
