package fsm

import (
	"slices"

	"meridian/edge/balance"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// paying tells the wallet which promotions pay a part of what a session, or a sale, is about to
// use of a component, and of how much each: what is left of this region's slices, and what the
// session holds of them. One of which nothing is left is not there for who begins, and more is asked
// for; who has had some of it gets no other in its place, whatever his reports. It tells whether one has
// ended, or come back, since the session was last charged.
func (s *State) paying(w *charging.Wallet, sub *Subscription, o *version, c *charging.Session, at int64, hold []verify.Part) (changed bool) {
	i := c.Context.Component
	if o.pays == nil || len(o.pays[i]) == 0 {
		return false
	}
	var there []tariff.Less
	for _, x := range o.pays[i] {
		budget, times := s.limitsOf(o, x.Promotion, hold)
		if !c.Had(x.ID) && (budget != nil && budget.Value == 0 || times != nil && times.Value == 0) {
			s.dried(o.Offering)
			continue
		}
		there = append(there, x)
	}
	p := o.contract()
	facts := s.facts(sub, p)
	list := p.Paying(&sub.Contract, facts, there, o.Usage[i].Name, at, c.Had)
	for _, x := range list {
		y := charging.Promotion{ID: x.ID, Name: x.Name, Percent: x.Percent, Amount: x.Amount}
		y.Budget, y.Times = s.limitsOf(o, x.Promotion, hold)
		if x.Most > 0 {
			y.Limit = &charging.Limit{Left: int64(facts.Most(&sub.Contract, x.Promotion))}
		}
		w.Promotions = append(w.Promotions, y)
	}
	return c.Hold(list)
}

// limitsOf is what is left for a session of a promotion's limits for all customers together;
// nil where it has none.
func (s *State) limitsOf(o *version, p *tariff.Promotion, hold []verify.Part) (budget, times *charging.Bucket) {
	left := func(id string, unit tariff.Unit) *charging.Bucket {
		b := &charging.Bucket{ID: id, Unit: unit, Value: s.sliceLeft(id)}
		for _, h := range hold {
			if h.Bucket == id {
				b.Value += h.Amount
			}
		}
		return b
	}
	if p.Budget > 0 {
		budget = left(feed.BudgetBucket(o.ID, p.ID), tariff.Money)
	}
	if p.Count > 0 {
		times = left(feed.CountBucket(o.ID, p.ID), tariff.Events)
	}
	return budget, times
}

// gave notes which promotions held for usage of a part, also where they took nothing: a correction
// by other prices gives them their part. And it notes what they have taken off, and of what the
// customer may have.
func (s *State) gave(sub *Subscription, o *version, p *ratedPart, held []charging.Promotion, list []charging.Off) {
	for i := range held {
		p.less(held[i].ID, held[i].Percent)
	}
	for i := range list {
		x := &list[i]
		p.less(x.Promotion, x.Percent).Amount -= x.Amount
		if y := o.Promotion(x.Promotion); y.PerPerson > 0 || y.Most > 0 {
			s.beforeSubscription(sub)
			sub.Contract.Took(y, p.component, x.Amount, x.First)
		}
	}
}

// less is the slice of what a promotion takes off.
func (p *ratedPart) less(promotion string, percent tariff.Percent) *journal.PaidSlice {
	k := slices.IndexFunc(p.slices, func(y journal.PaidSlice) bool { return y.Kind != rating.KindOff || y.Rule == promotion })
	if k < 0 {
		k = len(p.slices)
	}
	if k == len(p.slices) || p.slices[k].Kind != rating.KindOff {
		p.slices = slices.Insert(p.slices, k, journal.PaidSlice{Rule: promotion, Kind: rating.KindOff})
	}
	if percent > 0 { // else it has ended, and gives back
		p.slices[k].Charged = int64(percent)
	}
	return &p.slices[k]
}

// off is what promotions have taken off a part since the last cut.
func (p *ratedPart) off() money.Amount {
	list, _ := journal.PartOff(p.slices)
	return -journal.SumOf(list)
}

// cutLimit writes what a cut has taken of a promotion's limit for all customers together.
func (s *State) cutLimit(o *version, b *balance.Bucket, e journal.Entry) {
	for i := range o.Promotions {
		if p := &o.Promotions[i]; feed.BudgetAccount(o.ID, p.ID) == b.Account {
			e.Detail = p.Name + " (" + p.ID + ")"
		}
	}
	e.Kind, e.Account, e.Ref = journal.KindPromoted, b.Account, e.Session.String()
	s.emit(e)
	s.replenish(b)
}

// once tells whether a promotion takes an amount off each sale of a component, or counts them.
func (v *version) once(component int) bool {
	return v.pays != nil && slices.ContainsFunc(v.pays[component], func(x tariff.Less) bool { return x.Once() })
}
