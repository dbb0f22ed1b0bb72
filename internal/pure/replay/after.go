package replay

import (
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// After is by how much more a record costs that the new version has rated itself, when what
// the old one had rated before of its session, or period, had been the new one's too: free
// units that were used, maxima that were not reached. Known is false where that is nothing, or
// the records between are not at hand.
func (c *Change) After(e *journal.Entry) (more money.Amount, known bool, err error) {
	u := e.Usage
	list, err := c.new.jobs(u.Parts)
	if err != nil {
		return 0, false, err
	}
	was, err := c.new.follow(list, nil, manner{atOnce: true})
	if err != nil {
		return 0, false, err
	}
	for i := range list {
		p, j := &u.Parts[i], &list[i]
		s, has := c.stands[standOf(e, p)]
		number := c.last[e.Session]
		if x, plain := c.plains[e.Session]; !has && plain && p.Period == 0 && x.component == p.Component {
			s, has, number = x.pair, true, x.number
		}
		if !has || s.left != p.Before.State || p.Period == 0 && number+1 != u.Number {
			continue
		}
		if j.before, known = s.new.clone(), true; !s.over {
			j.before.Tally = c.new.Plan.Continue(j.component, c.new.Plan, s.new.Tally)
			if p.Period == 0 {
				j.before.Draws = charging.Kept(c.new.Plan, j.component, s.new.Draws)
			} else {
				c.besides(standOf(e, p))[1].Follow(c.new.Plan, j.component, c.new.Plan)
			}
		}
		j.promotions = unlimited(j.promotions)
		c.turn(c.new, e, p, j.component, &j.before)
	}
	if !known {
		return 0, false, nil
	}
	is, err := c.new.follow(list, nil, manner{atOnce: true})
	if err != nil {
		return 0, false, err
	}
	c.by = c.by[:0]
	for i := range list {
		c.by = append(c.by, Difference{u.Parts[i].Component, is.Parts[i].Amount() - was.Parts[i].Amount(), journal.SumOf(was.Parts[i].Off) - journal.SumOf(is.Parts[i].Off)})
		c.stands[standOf(e, &u.Parts[i])] = pair{new: is.Parts[i].After, left: Left(&u.Parts[i]), over: true}
	}
	c.last[e.Session] = u.Number
	more, err = money.Sub(is.Amount(), was.Amount())
	return more, true, err
}

// plainly is where a session stands after a record without parts.
type plainly struct {
	pair
	component string
	number    uint32
}

// Passed notes a record without parts of the old version, for what After is to tell.
func (c *Change) Passed(key journal.SessionKey, u *journal.UsageRecord) {
	m := c.new.Metering()
	if m == nil {
		return
	}
	left := u.Before
	if left.Quantity += u.Seconds; m.Unit == tariff.Bytes {
		left.Quantity += int64(u.InOctets+u.OutOctets) - u.Seconds
	}
	for _, x := range u.Slices {
		left.Charged += x.Amount
	}
	_, t, err := c.new.Plan.Rate(nil, rating.Context{Component: c.new.Plan.Component(m.Name), Start: key.Start}, rating.Tally{}, rating.Use{Quantity: left.Quantity})
	if err == nil {
		c.plains[key] = plainly{pair{new: State{Tally: t}, left: left}, m.Name, u.Number}
	}
}
