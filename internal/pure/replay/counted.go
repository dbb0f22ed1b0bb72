package replay

import (
	"fmt"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// count is where another version has left what is counted by period.
type count struct {
	plan *rating.Plan
	at   State
}

// countsAlike tells why what a component of the old version has counted cannot be
// compared, nil where it can.
func (c *Change) countsAlike(u *tariff.Usage) error {
	if k := c.new.Plan.Component(u.Name); k >= 0 && (counted(u) != counted(&c.new.Usage[k]) || u.WeightScale != c.new.Usage[k].WeightScale) {
		return fmt.Errorf("%w by %s version %d: component %s is counted otherwise", ErrRecord, c.new.ID, c.new.Version, u.Name)
	}
	return nil
}

// CountAlike tells whether components that two versions have count by the same periods.
func CountAlike(old, new *Version) bool {
	return !slices.ContainsFunc(old.Usage, func(u tariff.Usage) bool {
		k := new.Plan.Component(u.Name)
		return k >= 0 && counted(&u) != counted(&new.Usage[k])
	})
}

// Whole tells whether the session, or period, that a part of a record is of is corrected as
// a whole. Where volume tiers or weighted units price it, a later record may have given back what this one
// charged; where it costs something at least, what it lacks of that hangs on all of it.
func (c *Change) Whole(p *journal.UsagePart) bool {
	for _, v := range [...]*Version{c.old, c.new} {
		k := v.Plan.Component(p.Component)
		if k >= 0 && ((v.Plan.Falls(k) || v.Plan.Weighted(k)) && (p.Period != 0 || v.Usage[k].Sessions()) || v.Usage[k].MinPeriod > 0) {
			return true
		}
	}
	return false
}

// counted is the period over which a component counts, none where it counts by session.
func counted(u *tariff.Usage) tariff.Period {
	if u.Counted != tariff.ByPeriod {
		return tariff.Period{}
	}
	return u.CountedEvery()
}

// goesOn tells whether a part of a record is the next of its period: behind the last one
// that was compared, or behind that by which another version has left the period.
func (c *Change) goesOn(at stand, session journal.SessionKey, p *journal.UsagePart) bool {
	if s, known := c.stands[at]; known && s.left == p.Before.State {
		return true
	}
	o, has := c.counts[at]
	if !has || c.old.goOn(c.old.Plan.Component(p.Component), o.plan, o.at.Tally) != p.Before {
		return false
	}
	next := pair{old: State{p.Before, draws(p)}}
	if k := c.new.Plan.Component(p.Component); k >= 0 {
		next.new = State{c.new.goOn(k, o.plan, o.at.Tally), next.old.clone().Draws}
	}
	c.stands[at] = next
	b := c.besides(at)
	b[0].Take(session)
	b[1].Take(session)
	return true
}

// Left is where a part of a record says that its component has come to.
func Left(p *journal.UsagePart) rating.State {
	s := p.Before.State
	_, priced := p.Off()
	for _, x := range priced {
		s.Quantity, s.Charged = s.Quantity+x.Quantity, s.Charged+x.Amount
	}
	return s
}
