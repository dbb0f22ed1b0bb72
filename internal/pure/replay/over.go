package replay

import (
	"fmt"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// over is where another version had left a session when the old one took it over.
type over struct {
	number  uint32 // of its last record
	plan    *rating.Plan
	tallies map[string]rating.Tally // by component
}

// Over tells by which other version of the offering a session, or what is counted by
// period, was rated before, and its last record by that one: the next record, by the old
// version, goes on from there on both sides. The error, which wraps ErrRecord, says that
// the record does not stand by its own prices.
func (c *Change) Over(from *Version, e *journal.Entry, paid []Paid) error {
	u := e.Usage
	r, exact, err := from.Record(e.Session.Start, u, paid)
	if err == nil && !exact {
		err = fmt.Errorf("%w: it does not come to what its own version's prices make of it", ErrRecord)
	}
	if err != nil {
		return err
	}
	o := over{u.Number, from.Plan, map[string]rating.Tally{}}
	for i := range r.Parts {
		o.tallies[from.Usage[r.Parts[i].Component].Name] = r.Parts[i].After.Tally
		if i < len(u.Parts) && u.Parts[i].Period != 0 {
			c.counts[standOf(e, &u.Parts[i])] = count{from.Plan, r.Parts[i].After}
		}
	}
	c.overs[e.Session] = o
	return nil
}

// takesOver finds where a session stands by both versions that a third one has begun, at
// its first record by the old one.
func (c *Change) takesOver(key journal.SessionKey, number uint32, p *journal.UsagePart) bool {
	o, has := c.overs[key]
	was := o.tallies[p.Component]
	kept := charging.Kept(c.old.Plan, c.old.Plan.Component(p.Component), draws(p))
	if !has || o.number+1 != number || len(p.Draws) > len(kept) || c.old.goOn(c.old.Plan.Component(p.Component), o.plan, was) != p.Before {
		return false
	}
	stands := pair{old: State{p.Before, kept}, new: State{Draws: slices.Clone(kept)}}
	if k := c.new.Plan.Component(p.Component); k >= 0 {
		stands.new.Tally = c.new.goOn(k, o.plan, was)
	}
	c.stands[stand{session: key, component: p.Component}] = stands
	c.last[key] = o.number
	return true
}

// Plain is what a record without parts costs by the new version, of a session that a
// third one has begun. Known is false of any other: its price follows from its quantity.
func (c *Change) Plain(key journal.SessionKey, u *journal.UsageRecord) (cost money.Amount, known bool, err error) {
	m := c.new.Metering()
	if m == nil {
		return 0, false, nil
	}
	k, at := c.new.Plan.Component(m.Name), stand{session: key, component: m.Name}
	s, on := c.stands[at]
	if o, has := c.overs[key]; !on && has && o.number+1 == u.Number {
		s.new.Tally, on = c.new.goOn(k, o.plan, o.tallies[m.Name]), true
		c.last[key] = o.number
	}
	if !on {
		return 0, false, nil
	}
	if c.last[key]+1 != u.Number {
		return 0, true, fmt.Errorf("%w: the records of its session before it are not at hand", ErrRecord)
	}
	quantity := u.Seconds
	if m.Unit == tariff.Bytes {
		quantity = int64(u.InOctets + u.OutOctets)
	}
	before := s.new.Tally.Charged
	if quantity > 0 {
		if _, s.new.Tally, err = c.new.Plan.Rate(nil, rating.Context{Component: k, Start: key.Start}, s.new.Tally, rating.Use{Quantity: quantity}); err != nil {
			return 0, true, fmt.Errorf("%w: %w", ErrRecord, err)
		}
	}
	c.stands[at], c.last[key] = s, u.Number
	return s.new.Tally.Charged - before, true, nil
}

// ZoneOf is the new version's zone of a part of a record of the old one, whose session
// called a number. The error wraps ErrRecord.
func (c *Change) ZoneOf(p *journal.UsagePart, called string) (int, error) {
	k := c.new.Plan.Component(p.Component)
	if k < 0 {
		return 0, fmt.Errorf("%w: version %d has no component %s", ErrRecord, c.new.Version, p.Component)
	}
	return c.zone(k, p, called)
}
