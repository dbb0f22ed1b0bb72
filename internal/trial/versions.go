package trial

import (
	"math"
	"slices"
	"time"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/tariff"
)

// renew brings a person to an instant: versions of the offering come into force one after the
// other, and allowances are given anew by the one that holds when their period begins.
func (t *Trial) renew(p *person, at time.Time) {
	for {
		v, from := t.next(p, at.Unix())
		if v == nil {
			break
		}
		t.adopt(p, v, from)
	}
	t.giveAnew(p, at)
}

// next is the version that comes into force next for a person by an instant, and when; nil
// when none does.
func (t *Trial) next(p *person, by int64) (next *version, from int64) {
	look := func(at int64) {
		if at <= p.since || at > by || next != nil && at >= from {
			return
		}
		if v := t.following(p.v, at); v != p.v {
			next, from = v, at
		}
	}
	look(p.v.ValidUntil)
	for _, v := range t.offerings[p.v.ID] {
		look(v.ValidFrom)
	}
	return next, from
}

// givenAt is the allowance as the version has it that is in force when it is given anew: usage
// that lasts over that is rated to its end by the version before.
func (t *Trial) givenAt(p *person, r *renewal, at time.Time) *tariff.Allowance {
	v := t.following(p.v, at.Unix())
	if i := slices.IndexFunc(v.Allowances, func(a tariff.Allowance) bool { return a.Name == r.allowance.Name && a.Unit == r.allowance.Unit }); i >= 0 {
		return &v.Allowances[i]
	}
	return r.allowance
}

// adopt puts another version of the offering in force, as at the edges: allowances that both
// have pay by its terms, and are given by them from their next period on. One that it adds is
// given at once, and one that it leaves out pays no more, unless it is a pack.
func (t *Trial) adopt(p *person, v *version, from int64) {
	if p.v == v {
		return
	}
	t.giveAnew(p, time.Unix(from-1, 0).In(p.v.zone))
	before, watches, old := p.renewals, p.watches, p.v
	p.past = append(slices.Clip(p.past), stint{p.v, from})
	p.v, p.since, p.renewals, p.watches = v, from, nil, nil
	buckets := []*charging.Bucket{p.money}
	for i := range v.Allowances {
		a := &v.Allowances[i]
		k := slices.IndexFunc(before, func(r renewal) bool {
			return r.allowance.Name == a.Name && r.allowance.Unit == a.Unit && (r.allowance.Shared == nil) == (a.Shared == nil)
		})
		if k < 0 {
			buckets = append(buckets, t.include(p, a, from)...)
			continue
		}
		r := before[k]
		r.seller = nil
		r.adopt(v, a, from)
		p.renewals = append(p.renewals, r)
		buckets = append(buckets, r.buckets()...)
	}
	p.wallet.Buckets = buckets
	p.wallet.Resort()
	for _, r := range before {
		if v.Allowance(r.allowance.Name) == nil && (r.seller != nil || r.allowance.SoldBy != "" && r.bucket.Value > 0) {
			p.keepVolume(r, old, from)
		}
	}
	for _, x := range v.Thresholds {
		w := p.watch(x)
		if k := slices.IndexFunc(watches, func(o *charging.Watch) bool { return o.Name == x.Name && o.On == x.On }); k >= 0 {
			w.Fired = watches[k].Fired
		}
		w.Threshold = x
		p.watches = append(p.watches, w)
	}
}

// stint is a version that a person had until an instant.
type stint struct {
	v     *version
	until int64
}

// at is the version that a person has, or had at an instant.
func (p *person) at(at int64) *version {
	for _, x := range p.past {
		if at < x.until {
			return x.v
		}
	}
	return p.v
}

// adopt makes a balance one of another version's allowance.
func (r *renewal) adopt(v *version, a *tariff.Allowance, from int64) {
	old, b := r.allowance, r.bucket
	r.allowance, b.Priority, b.Terms = a, a.Priority, charging.NewTerms(&v.Offering, v.plan, a)
	left := int64(mostAhead)
	if r.ahead != nil {
		left = r.ahead.Value
	}
	r.carry(a, left)
	if r.ahead != nil && !a.CarryOverage {
		r.ahead.From = math.MaxInt64 // what was used ahead is made up for all the same
	}
	if a.Shared != nil {
		b.Limit = limited(b.Limit, a.Shared.PerChild-old.Shared.PerChild, a.Shared.PerChild)
		if r.ahead != nil {
			r.ahead.Limit = b.Limit
		}
	}
	if a.Every == nil || old.Every != nil && *a.Every == *old.Every && a.Anchor == old.Anchor {
		return
	}
	begin, until := v.within(*a.Every, a.Anchor, r.base, time.Unix(from, 0).In(v.zone))
	if begin.Unix() > max(b.Since, r.base.Unix()) { // a period of the new kind has begun since it was given
		until = begin
	}
	if r.until = until; r.pool != nil {
		r.pool.until = until
	}
	r.expire()
}

// limited is what a child may still use of a shared balance when its limit has changed by
// more to now.
func limited(have *charging.Limit, more, now int64) *charging.Limit {
	switch {
	case now == 0:
		return nil
	case have == nil:
		return &charging.Limit{Left: now}
	}
	return &charging.Limit{Left: max(have.Left+more, 0)}
}
