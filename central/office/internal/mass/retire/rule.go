package retire

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/accounts"
	"meridian/central/fault"
	"meridian/central/office/internal/moves/sample"
	"meridian/internal/contract"
	"meridian/internal/money"
	"meridian/internal/tariff"
)

// decide gives a service its target and its bills, or the reason why it stays.
func (e *engine) decide(ctx context.Context, x *subject) {
	old, err := e.monthly(ctx, x, x.held, &x.position)
	x.OldBill, x.OldRevenue = old.total, old.revenue
	switch {
	case err != nil:
		x.stays(NotRated)
	case x.Chosen == stay:
		x.stays(Overruled)
	case x.Chosen != "":
		e.chooseAmong(ctx, x, old, x.Chosen)
	case x.inTerm && !e.InTerm:
		x.stays(MinimumTerm)
	case old.doubt != "":
		x.stays(old.doubt)
	case e.kind() == WhatIf:
		e.imagine(ctx, x)
	default:
		e.chooseAmong(ctx, x, old, e.Targets...)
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

func (e *engine) chooseAmong(ctx context.Context, x *subject, old bill, targets ...string) {
	var best bill
	var target string
	furthest := 0
	for _, id := range targets {
		b, obstacle := e.consider(ctx, x, old, id)
		if obstacle != "" {
			furthest = max(furthest, slices.Index(Reasons(), obstacle))
		} else if target == "" || e.compare(old, b, best) < 0 {
			target, best = id, b
		}
	}
	if target == "" {
		x.stays(Reasons()[furthest])
		return
	}
	best.doubt = cmp.Or(best.doubt, old.doubt)
	x.takes(target, best)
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

// consider prices a target, or says what is in its way. A choice of staff need only be possible.
func (e *engine) consider(ctx context.Context, x *subject, old bill, id string) (b bill, obstacle string) {
	if !slices.Contains(e.Targets, id) {
		return b, NotSold
	}
	o, ruled := x.targets[id], x.Chosen == ""
	switch {
	case !e.sells(x, o):
		return b, NotSold
	case len(x.addOns.Ending(o, x.Subscription)) > 0:
		return b, AddOns
	case ruled && !sameTerms(x.held, o):
		return b, OtherTerms
	case ruled && !e.AllowSlower && slower(&x.held.Profile, &o.Profile):
		return b, Slower
	}
	switch b, err := e.monthly(ctx, x, o, nil); {
	case err != nil:
		return b, NotRated
	case !ruled:
		return b, ""
	case b.doubt != "":
		return b, b.doubt
	case b.lowest < old.lowest && (!e.AllowSlower || b.lowest == 0):
		return b, Slower
	case e.MaxRise != "" && b.total > plusPercent(old.total, e.MaxRise, 1):
		return b, Dearer
	default:
		return b, ""
	}
}

// sells applies the rules of sale.
func (e *engine) sells(x *subject, o *tariff.Offering) bool {
	var faults fault.Collector
	accounts.Eligible(&faults, "offering", e.newest(o.ID), x.buyer, x.Move.At.Unix())
	sameKind := o.Service == x.held.Service && (len(o.Requires) > 0) == (len(x.held.Requires) > 0)
	return faults.Err() == nil && sameKind && (x.postpaid || !x.billing.Net(o.ID))
}

func slower(old, next *tariff.Profile) bool {
	return sample.Speed(next.DownBps) < sample.Speed(old.DownBps) || sample.Speed(next.UpBps) < sample.Speed(old.UpBps)
}

// sameTerms reports whether a plan has all services and sessions of the old one, and asks for no longer payment.
func sameTerms(old, next *tariff.Offering) bool {
	lacks := func(service string) bool { return !slices.Contains(next.Services, service) }
	return !slices.ContainsFunc(old.Services, lacks) && next.Profile.SessionLimit >= old.Profile.SessionLimit &&
		contract.LongestMonths(next) <= contract.LongestMonths(old)
}
