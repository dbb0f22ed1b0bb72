package trial

import (
	"slices"
	"time"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// periodEnd returns the end of an allowance's period that holds an instant: its fee's, or else its own.
func (p *person) periodEnd(r *renewal, at time.Time) time.Time {
	if _, end, ok := p.feePeriod(r, at.Unix()); ok {
		return time.Unix(end, 0).In(p.v.zone)
	}
	_, until := p.v.within(*r.allowance.Every, r.allowance.Anchor, r.base, at)
	return until
}

// feePeriod is not ok if the file has set the allowance's days. Without an activation, only a calendar fee's are known.
func (p *person) feePeriod(r *renewal, at int64) (from, until int64, ok bool) {
	fee, plan := p.v.PayerOf(r.allowance), p.v.contract()
	switch {
	case fee == nil || r.pinned:
	case p.under != nil:
		return plan.Included(p.under.state, r.allowance, at)
	case fee.Anchor == tariff.Calendar:
		var state contract.State
		plan.Activate(&state, p.began.Unix())
		return plan.Included(&state, r.allowance, at)
	}
	return 0, 0, false
}

// takeFeeDays gives the allowances of a subscription that was just activated the ends of its fees' periods.
func (p *person) takeFeeDays(at int64) {
	for i := range p.renewals {
		r := &p.renewals[i]
		if _, until, ok := p.feePeriod(r, at); ok {
			r.until = time.Unix(until, 0).In(p.v.zone)
			r.expire()
		}
	}
	p.wallet.Resort()
}

// renewWithFees renews the allowances whose fee has begun a period on another day, as after a late payment.
func (t *Trial) renewWithFees(p *person, at int64) {
	for i := range p.renewals {
		r := &p.renewals[i]
		if from, _, ok := p.feePeriod(r, at); ok && from > max(r.bucket.Since, r.base.Unix()) {
			r.until = time.Unix(from, 0).In(p.v.zone)
		}
	}
	t.giveAnew(p, time.Unix(at, 0).In(p.v.zone))
}

// remainders describes the running periods of a subscription's allowances just before a plan change.
func (c *contracted) remainders(to *version, at int64) (list []contract.Remainder, of []*renewal) {
	for i := range c.p.renewals {
		r := &c.p.renewals[i]
		if a := r.terms(); a.Renews() && r.bucket.Live(at) {
			left := contract.Volume{Allowance: a, Left: r.bucket.Value - r.overdrawn, Until: r.bucket.Expires}
			list = append(list, c.p.v.contract().Remainder(c.state, to.contract(), left, r.base.Unix(), at))
			of = append(of, r)
		}
	}
	return list, of
}

// withVolume returns the facts with what is left of the allowances now.
func (c *contracted) withVolume() *contract.Facts {
	f := c.facts
	for i := range c.p.renewals {
		if r := &c.p.renewals[i]; r.seller == nil {
			f.Volume = append(f.Volume, contract.Volume{Allowance: r.allowance, Left: r.bucket.Value, Until: r.bucket.Expires})
		}
	}
	seller := func(x *contract.Former) *contract.Plan {
		if v := c.left[x.Offering]; v != nil {
			return v.contract()
		}
		return nil
	}
	f.Volume = append(f.Volume, c.plan().FormerVolume(c.state, seller, c.p.volumeOf)...)
	return &f
}

func (p *person) volumeOf(a *tariff.Allowance) (contract.Volume, bool) {
	i := slices.IndexFunc(p.renewals, func(r renewal) bool { return r.allowance.Name == a.Name })
	if i < 0 {
		return contract.Volume{}, false
	}
	b := p.renewals[i].bucket
	return contract.Volume{Allowance: a, Left: b.Value, Until: b.Expires}, true
}

// terms is the allowance as the version has it that gave it.
func (r *renewal) terms() *tariff.Allowance {
	if r.seller != nil {
		return r.seller.Allowance(r.allowance.Name)
	}
	return r.allowance
}

// continueIncluded lets the allowances, packs and counts of the plan before go on under the new one.
func (c *contracted) continueIncluded(from *person, old []contract.Remainder, of []*renewal, at int64) {
	p, plan := c.p, c.p.v.contract()
	if c.left == nil {
		c.left = map[string]*version{}
	}
	c.left[from.v.ID] = from.v
	var continued []*renewal
	for i, k := range plan.Predecessors(old) {
		r := &p.renewals[i]
		if !r.allowance.Renews() {
			continue
		}
		var before *contract.Remainder
		used := int64(0)
		if k >= 0 {
			before, continued = &old[k], append(continued, of[k])
			r.base, used = of[k].base, max(of[k].bucket.Given-of[k].bucket.Value, 0)
		}
		r.pinned = false
		share := plan.Share(c.state, r.allowance, r.base.Unix(), before, at)
		r.bucket.Value, r.overdrawn = max(share.Left, 0), max(-share.Left, 0)
		r.bucket.Given, r.bucket.Since = used+r.bucket.Value, at
		r.until, r.ends = time.Unix(share.Until, 0).In(p.v.zone), 0
		r.expire()
	}
	for i := range from.renewals {
		r := &from.renewals[i]
		k := slices.Index(of, r)
		if paidUp := k >= 0 && old[k].PaidUp(c.state, at); !paidUp && !slices.Contains(continued, r) {
			p.keepVolume(*r, from.v, at)
		}
	}
	p.wallet.Resort()
	p.continueCounts(from, at)
}

// keepVolume takes over a pack, or a running period, that another version has given. The period pays only while its
// fee runs on.
func (p *person) keepVolume(r renewal, from *version, at int64) {
	a := r.terms()
	if a.Shared != nil || a.SoldBy == "" && !a.Renews() || !r.bucket.Live(at) {
		return
	}
	if i := slices.IndexFunc(p.renewals, func(x renewal) bool { return x.allowance.Name == a.Name }); i >= 0 {
		if own := &p.renewals[i]; own.allowance.SoldBy != "" && own.allowance.Unit == a.Unit {
			own.bucket.Value, own.bucket.Given = r.bucket.Value, r.bucket.Given
			own.bucket.Expires, own.ends = r.bucket.Expires, r.bucket.Expires
		}
		return
	}
	if r.seller == nil {
		r.seller = from
	}
	once, bucket := *a, *r.bucket
	once.Every, bucket.Terms = nil, charging.Terms{Components: 1 << 63}
	if a.SoldBy != "" || p.under != nil && p.under.state.RunsOn(r.seller.ID, at) {
		bucket.Terms = charging.KeptTerms(&r.seller.Offering, r.seller.plan, &p.v.Offering, p.v.plan, a)
	}
	r.allowance, r.bucket, r.ahead = &once, &bucket, nil
	p.renewals = append(p.renewals, r)
	p.wallet.Add(r.bucket)
}

// seller returns the version whose plan a kept allowance's terms name, or else the version in force.
func (p *person) seller(plan *rating.Plan) *version {
	for i := range p.renewals {
		if v := p.renewals[i].seller; v != nil && v.plan == plan {
			return v
		}
	}
	return p.v
}

// keepsVolume reports whether an allowance that the version in force lacks has something of a unit left to pay with.
func (p *person) keepsVolume(unit tariff.Unit, at int64) bool {
	return slices.ContainsFunc(p.renewals, func(r renewal) bool {
		return r.seller != nil && r.bucket.Bought && r.bucket.Unit == unit && r.bucket.Value > 0 && r.bucket.Live(at)
	})
}

// continueCounts goes on with what the plan before has counted in the running periods.
func (p *person) continueCounts(from *person, at int64) {
	for i := range p.v.Usage {
		u := &p.v.Usage[i]
		k := from.periods[u.Name]
		if k == nil || u.Counted != tariff.ByPeriod || !p.v.plan.Same(i, k.plan) {
			continue
		}
		if _, until := p.v.within(u.CountedEvery(), tariff.Calendar, p.began, time.Unix(at, 0)); until.Equal(k.until) {
			p.periods[u.Name] = &counted{version: p.v.Version, plan: p.v.plan, until: until, session: p.follow(i, k.plan, &k.session, at)}
		}
	}
}
