package fsm

import (
	"slices"

	"meridian/edge/balance"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A promotion with a budget or a count for all customers together is given here as far
// as this region's slices of them go, whether or not the centre can be reached. Where
// nothing is left the promotion is not there, and the charge says so.

// limited tells whether a promotion has a limit for all customers together.
func limited(p *tariff.Promotion) bool { return p.Budget > 0 || p.Count > 0 }

// leftOf answers what is left here for the promotions of an offering; nil when none of
// them has a limit.
func (s *State) leftOf(o *tariff.Offering) func(id string) (money.Amount, int64) {
	if !slices.ContainsFunc(o.Promotions, func(p tariff.Promotion) bool { return limited(&p) }) {
		return nil
	}
	return func(id string) (money.Amount, int64) {
		return money.Amount(s.sliceLeft(feed.BudgetBucket(o.ID, id))), s.sliceLeft(feed.CountBucket(o.ID, id))
	}
}

// sliceLeft is what is available in a slice, nothing where the region has none.
func (s *State) sliceLeft(bucket string) int64 {
	if b := s.buckets.get(bucket); b != nil {
		return b.Available()
	}
	return 0
}

// draw takes what promotions took off a charge, or gave for a payment, from the region's
// slices: ref names the charge or payment.
func (s *State) draw(sub *Subscription, o *tariff.Offering, ref string, off []rating.Reduction) {
	for i := range off {
		p := o.Promotion(off[i].Promotion)
		if p == nil {
			continue
		}
		if p.Budget > 0 {
			s.drawFrom(feed.BudgetBucket(o.ID, p.ID), sub, ref, &off[i], int64(off[i].Amount))
		}
		if p.Count > 0 {
			s.drawFrom(feed.CountBucket(o.ID, p.ID), sub, ref, &off[i], 1)
		}
	}
}

func (s *State) drawFrom(bucket string, sub *Subscription, ref string, r *rating.Reduction, n int64) {
	b := s.buckets.get(bucket)
	invariant.Check(b != nil && b.Available() >= n, "promotion %s gives %d, its slice %s has less", r.Promotion, n, bucket)
	s.beforeBucket(b)
	b.Cut(b.Charge(n))
	s.emit(journal.Entry{Kind: journal.KindPromoted, Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: n,
		Ref: ref, Detail: r.Name + " (" + r.Promotion + ")"})
	s.replenish(b)
}

// dried asks for more of what an offering's promotions could not give.
func (s *State) dried(o *tariff.Offering) {
	if s.till.preview {
		return
	}
	for i := range o.Promotions {
		p := &o.Promotions[i]
		for _, id := range [...]string{feed.BudgetBucket(o.ID, p.ID), feed.CountBucket(o.ID, p.ID)} {
			if b := s.buckets.get(id); b != nil && limited(p) {
				s.replenish(b)
			}
		}
	}
}

// dryBonus says which of an offering's bonuses of a kind is used up here, and asks for
// more of it; "" when none is.
func (s *State) dryBonus(v *version, kind tariff.PromotionKind) string {
	left := s.leftOf(v.Offering)
	for i := range v.Promotions {
		p := &v.Promotions[i]
		if p.Kind != kind || !limited(p) {
			continue
		}
		if budget, times := left(p.ID); p.Budget > 0 && budget <= 0 || p.Count > 0 && times <= 0 {
			s.dried(v.Offering)
			return "nothing is left here of promotion " + p.Name + " (" + p.ID + ")"
		}
	}
	return ""
}

// applySlice notes below how much of a slice more is asked for, as the centre's policy
// has it. What it granted since answers the request before.
func (s *State) applySlice(b *balance.Bucket, lowWater, granted int64) {
	asked := int64(0)
	if b.Made != nil && granted == 0 {
		asked = b.Made.From
	}
	b.Made = &balance.Made{Given: lowWater, From: asked}
}

// replenish asks for more of a slice before it runs dry: for as much as twice its
// low-water mark, once for each grant. How much comes is the centre's policy.
func (s *State) replenish(b *balance.Bucket) {
	if b.Made == nil || b.Made.From != 0 || b.Available() >= b.Made.Given {
		return
	}
	s.beforeBucket(b)
	made := *b.Made
	made.From = max(s.seconds(), 1)
	b.Made = &made
	b.Wanted = max(b.G-b.Available()+2*made.Given, b.Wanted+1, b.G+1)
	s.asked(b)
}
