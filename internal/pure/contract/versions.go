package contract

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// A contract moves to a new version of its offering in two steps. The old version first charges what belongs to the
// days before. Then the new version's fees take the place of the old ones. See docs/office/plan-changes.md.

// Follow returns the plan for a contract that may still be on an earlier version, which it replaced at since. Call Sync
// with it before anything else.
func (p *Plan) Follow(before *Plan, since int64) *Plan {
	next, old := *p, *before
	next.Since, next.previous = since, &old
	old.previous, old.successor = nil, &next
	return &next
}

// Synced moves a contract to the plan's version, unless the version before still has a fee to charge. It returns the
// plan, without the version before once that is done.
func (p *Plan) Synced(s *State) *Plan {
	if p.succeed(s); p.previous == nil || p.current(s) != p {
		return p
	}
	alone := *p
	alone.previous = nil
	return &alone
}

// current returns the version whose charges come next.
func (p *Plan) current(s *State) *Plan {
	if p.previous != nil && s.Version == p.previous.Version && s.Version != p.Version {
		return p.previous
	}
	return p
}

// Adopt prepares a state without a version for feature level 8. version returns the one that was in force at an instant.
func (s *State) Adopt(version func(at int64) uint32) {
	at := s.Bought
	for i := range s.Parts {
		x := &s.Parts[i]
		if at = max(at, x.From); x.From == 0 && x.Next > s.Rest { // in arrears, it is counted from Next
			at = max(at, x.Next)
		}
		if x.Paid > 0 && x.From < s.Bought { // it runs on from another offering, whose refund rule is not known
			x.Counted = x.Paid
		}
	}
	s.Version = version(at)
}

// last limits the next charge of a version that has been replaced. It is not ok if the charge is the successor's.
func (p *Plan) last(r *tariff.Recurring, x *Part, w span, due int64) (_ span, _ int64, ok bool) {
	since := p.successor.Since
	if r.Due != tariff.Arrears {
		return w, due, due < since
	}
	if due <= since {
		return w, due, true
	}
	if next := p.successor.replacement(p, r); next != nil && sameTerms(r, next) && r.Price == next.Price {
		return w, due, false
	}
	date, _ := p.Rating.Local(since)
	w.to = min(date, w.next)
	w.until, w.split = p.clock(r, x.Anchor).instant(w.to), w.to < w.next
	return w, since, w.to > w.from
}

// Finish takes all that the version before still has to charge.
func (p *Plan) Finish(s *State, f *Facts) (charges []Charge, _ error) {
	for p.succeed(s); p.current(s) != p; {
		c, due, err := p.Next(s, f, p.Since)
		if err != nil || !due {
			return charges, err
		}
		p.Take(s, &c)
		f.Take(&c)
		charges = append(charges, c)
	}
	return charges, nil
}

// succeed puts the version's fees in the place of those before, once these have nothing more to charge.
func (p *Plan) succeed(s *State) {
	old := p.current(s)
	if old == p || s.Ended != 0 {
		return
	}
	if i, at, _ := old.first(s); i >= 0 && at <= p.Since {
		return
	}
	covered := p.Since
	terms := old.terms(s)
	for _, l := range terms {
		covered = max(covered, l.end())
	}
	parts := make([]Part, len(p.Recurring))
	for i := range p.Recurring {
		parts[i] = p.takePlace(old, s, &p.Recurring[i], covered)
		if s.suspended() {
			p.interrupt(&parts[i])
		}
	}
	var former []Former
	for _, l := range terms {
		next := p.recurring(l.Component)
		stays := l.former == nil && next != nil && sameTerms(l.fee, next)
		if !stays && (l.paid(p.Since) || l.refunded(p.Since)) {
			former = append(former, l.keep(old.Offering))
		}
	}
	if s.Once >= len(old.OneTime) {
		s.Once = len(p.OneTime)
	}
	s.Parts, s.Former, s.Version = parts, former, p.Version
}

// takePlace returns the part of a fee of the new version. A fee that replaces none begins at covered.
func (p *Plan) takePlace(old *Plan, s *State, r *tariff.Recurring, covered int64) Part {
	was := old.replacement(p, r)
	if was == nil || s.part(was.Name) == nil {
		if x := s.part(r.Name); x != nil { // a region below feature level 8 has begun it
			return *x
		}
		for i := range old.Recurring {
			s.inheritPeriods(old.Recurring[i].Name, r.Name)
		}
		return p.beginAfter(old, r, begin(s, r, covered), p.Since)
	}
	x := s.part(was.Name)
	s.inheritPeriods(was.Name, r.Name)
	if sameTerms(was, r) && was.Name == r.Name && (r.Due != tariff.Arrears || was.Price == r.Price) {
		same := *x
		same.reprice(was, r)
		return same
	}
	next := begin(s, r, x.end())
	if sameCalendar(was, r) {
		next.Anchor = x.Anchor
	}
	if next.Next != x.Next || was.Due == tariff.Arrears && was.Price != r.Price || !sameTerms(was, r) {
		next = p.beginAfter(old, r, next, p.Since)
	} else if r.Due != tariff.Arrears { // it is only renamed
		next.From, next.To = min(p.Since, x.To), x.To
	}
	next.Interrupted.ByDays = next.Interrupted.ByDays || x.Interrupted.ByDays
	return next
}

// replacement returns the fee of p that corresponds to a fee of another version: the one with its name, or else one
// with its period that the other version lacks. Such fees are paired in their order, those with equal terms first.
func (p *Plan) replacement(other *Plan, r *tariff.Recurring) *tariff.Recurring {
	if same := p.recurring(r.Name); same != nil {
		return same
	}
	ours, theirs := p.without(other), other.without(p)
	for _, alike := range []func(a, b *tariff.Recurring) bool{
		func(a, b *tariff.Recurring) bool { return sameTerms(a, b) && a.Price == b.Price },
		func(a, b *tariff.Recurring) bool { return a.Every == b.Every },
	} {
		for i := 0; i < len(theirs); i++ {
			k := slices.IndexFunc(ours, func(x *tariff.Recurring) bool { return alike(x, theirs[i]) })
			if k < 0 {
				continue
			}
			if theirs[i].Name == r.Name {
				return ours[k]
			}
			ours, theirs = slices.Delete(ours, k, k+1), slices.Delete(theirs, i, i+1)
			i--
		}
	}
	return nil
}

// without lists the fees whose names another version lacks.
func (p *Plan) without(other *Plan) (fees []*tariff.Recurring) {
	for i := range p.Recurring {
		if other.recurring(p.Recurring[i].Name) == nil {
			fees = append(fees, &p.Recurring[i])
		}
	}
	return fees
}

// sameTerms reports whether two fees differ in nothing but their names and prices.
func sameTerms(a, b *tariff.Recurring) bool {
	return sameCalendar(a, b) && (a.Due == tariff.Arrears) == (b.Due == tariff.Arrears) &&
		(a.Proration == b.Proration || !prorates(a) && !prorates(b)) &&
		(a.Cancel == b.Cancel || !refundable(a) && !refundable(b)) &&
		a.Tax == b.Tax && slices.Equal(a.Shares, b.Shares)
}

func sameCalendar(a, b *tariff.Recurring) bool {
	return a.Every == b.Every && a.InShares() == b.InShares() && (a.Anchor == tariff.Calendar) == (b.Anchor == tariff.Calendar) &&
		max(a.Day, 1) == max(b.Day, 1) && max(a.Month, 1) == max(b.Month, 1)
}
