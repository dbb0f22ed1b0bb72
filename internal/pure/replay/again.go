package replay

import (
	"fmt"
	"reflect"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Change compares two versions on the records of sessions that the first has rated,
// record after record. What allowances paid for stays paid by them: see NewChange.
type Change struct {
	old, new *Version
	stands   map[stand]pair
	beside   map[stand]*[2]charging.Beside[journal.SessionKey] // of periods, by the old and by the new version
	last     map[journal.SessionKey]uint32                     // the newest record that was compared
	resorted []string                                          // components whose destinations the new version sorts otherwise
	taken    map[journal.SessionKey][]taken                    // by allowances
	overs    map[journal.SessionKey]over                       // where other versions have left sessions
	plains   map[journal.SessionKey]plainly                    // where the old one has, by records without parts
	counts   map[stand]count                                   // and what is counted by period
	counted  map[string]error                                  // why what is counted by a component cannot be compared
	free     map[journal.SessionKey]freeUnits                  // of sales
	by       []Difference
}

// Difference is by how much a component costs more by the new version.
type Difference struct {
	Component string
	More      money.Amount
	Off       money.Amount // by how much more promotions pay of it: it is in More already
}

// Differences tells of what Record has come to last by component. The list is good until
// the next record.
func (c *Change) Differences() []Difference { return c.by }

// stand names what a component goes on with: a session, or a subscription's period.
type stand struct {
	session      journal.SessionKey
	subscription string
	period       int64
	component    string
}

func standOf(e *journal.Entry, p *journal.UsagePart) stand {
	if p.Period != 0 {
		return stand{subscription: e.Subscription, period: p.Period, component: p.Component}
	}
	return stand{session: e.Session, component: p.Component}
}

type pair struct {
	old, new         State
	heldOld, heldNew hold
	left             rating.State // where the record says that it ended
	over             bool         // the new version has taken it over
}

// NewChange begins a comparison. The error, which wraps ErrRecord, says why records
// in parts cannot be compared: the allowances of the two are not the same, so that
// other usage may have been paid by them, or promotions are not, or the new version meters by a component
// of which the old one's records have no reports, or it sorts destinations otherwise
// and not by numbers and tables that are at hand.
func NewChange(old, new *Version) (*Change, error) {
	fail := func(format string, args ...any) (*Change, error) {
		return nil, fmt.Errorf("%w by %s version %d: %s", ErrRecord, new.ID, new.Version, fmt.Sprintf(format, args...))
	}
	if !reflect.DeepEqual(old.Windows, new.Windows) && len(old.Allowances)+len(new.Allowances) > 0 {
		return fail("its allowances may pay in other windows")
	}
	for i := range new.Allowances {
		a := &new.Allowances[i]
		b := old.Allowance(a.Name)
		if b == nil || !takesLess(b, a) {
			return fail("its allowance %s may have paid for other usage", a.Name)
		}
	}
	for i := range old.Allowances {
		if new.Allowance(old.Allowances[i].Name) == nil {
			return fail("it has no allowance %s, which has paid for usage", old.Allowances[i].Name)
		}
	}
	for i := range new.Usage {
		u := &new.Usage[i]
		if !u.Sessions() {
			continue
		}
		k := old.Plan.Component(u.Name)
		if k < 0 || !sameSessions(old.Offering, &old.Usage[k], new.Offering, u) {
			return fail("the records have no reports of its component %s", u.Name)
		}
	}
	if !promisesAlike(old, new) {
		return fail("its promotions may take something else off, or what they take hangs on other usage")
	}
	c := &Change{old: old, new: new, stands: map[stand]pair{}, beside: map[stand]*[2]charging.Beside[journal.SessionKey]{}, last: map[journal.SessionKey]uint32{}, taken: map[journal.SessionKey][]taken{}, overs: map[journal.SessionKey]over{}, counts: map[stand]count{}, plains: map[journal.SessionKey]plainly{}, counted: map[string]error{}}
	c.free = map[journal.SessionKey]freeUnits{}
	for i := range new.Usage {
		if k := old.Plan.Component(new.Usage[i].Name); k >= 0 {
			if err := c.sorts(k, i); err != nil {
				return fail("%v", err)
			}
		}
	}
	for i := range old.Usage {
		c.counted[old.Usage[i].Name] = c.countsAlike(&old.Usage[i])
	}
	return c, nil
}

// Record is by how much a record costs more by the new version than by the old one,
// each priced from the beginning of its session, or period, in the same way, and what allowances
// had paid too much of its session until then: see Change.back. Paid is what the charges
// of its cut say; last tells that no report of the session follows. Records of a session
// come in order, from its first by the old version on; one that does not is an error
// that wraps ErrRecord, and so is the first of a session, or period, that another version
// has begun of which Over was not told.
func (c *Change) Record(e *journal.Entry, paid []Paid, last bool) (more money.Amount, back []Paid, err error) {
	key, u := e.Session, e.Usage
	for i := range u.Parts {
		p := &u.Parts[i]
		if why := c.counted[p.Component]; why != nil {
			return 0, nil, why
		}
		if begins(p) {
			continue
		}
		at := standOf(e, p)
		switch _, known := c.stands[at]; {
		case p.Period != 0 && !c.goesOn(at, key, p):
			return 0, nil, fmt.Errorf("%w: the records of its period before it are not at hand", ErrRecord)
		case p.Period == 0 && (!known && !c.takesOver(key, u.Number, p) || c.last[key]+1 != u.Number):
			return 0, nil, fmt.Errorf("%w: the records of its session before it are not at hand", ErrRecord)
		}
	}
	before, err := c.price(c.old, e, func(p *pair) *State { return &p.old })
	if err != nil {
		return 0, nil, err
	}
	after, err := c.price(c.new, e, func(p *pair) *State { return &p.new })
	if err != nil {
		return 0, nil, err
	}
	if back, err = c.back(key, paid, &before, &after, last); err != nil {
		return 0, nil, err
	}
	c.by = c.by[:0]
	for i := range u.Parts {
		name := u.Parts[i].Component
		c.by = append(c.by, Difference{name, after.amount(c.new, name) - before.amount(c.old, name), after.off(c.new, name) - before.off(c.old, name)})
		p := pair{left: Left(&u.Parts[i])}
		p.old, p.heldOld = before.state(c.old, name)
		p.new, p.heldNew = after.state(c.new, name)
		c.noteFree(e, &u.Parts[i], &p)
		c.stands[standOf(e, &u.Parts[i])] = p
	}
	c.last[key] = u.Number
	more, err = money.Sub(after.Amount(), before.Amount())
	return more, back, err
}

// begins tells whether a part is the first by its version of its session.
func begins(p *journal.UsagePart) bool { return p.Before == (rating.Tally{}) && len(p.Draws) == 0 }

// price prices a record by one side. What the side does not meter costs nothing.
func (c *Change) price(v *Version, e *journal.Entry, side func(*pair) *State) (Result, error) {
	u := e.Usage
	parts := slices.Clone(u.Parts)
	parts = slices.DeleteFunc(parts, func(p journal.UsagePart) bool {
		k := v.Plan.Component(p.Component)
		return v == c.new && (k < 0 || !v.Usage[k].Sessions() && c.meters(p.Component))
	})
	list, err := v.jobs(parts)
	if err != nil {
		return Result{}, err
	}
	for i := range list {
		if v == c.new {
			if list[i].zone, err = c.zone(list[i].component, &parts[i], u.CalledStation); err != nil {
				return Result{}, err
			}
			list[i].promotions = unlimited(list[i].promotions)
		}
		list[i].before, list[i].again = State{}, v == c.new
		if !begins(&parts[i]) {
			p := c.stands[standOf(e, &parts[i])]
			list[i].before = side(&p).clone()
			if list[i].held = p.heldOld; v == c.new {
				list[i].held = p.heldNew
			}
		}
		c.turn(v, e, &parts[i], list[i].component, &list[i].before)
	}
	return v.follow(list, nil, manner{atOnce: true})
}

// turn has the session of a record go on with its own part of what a period has counted.
func (c *Change) turn(v *Version, e *journal.Entry, p *journal.UsagePart, component int, at *State) {
	if p.Period == 0 || v.Aside(p.Component) {
		return
	}
	b := c.besides(standOf(e, p))
	side := 0
	if v == c.new {
		side = 1
	}
	b[side].Turn(v.Plan, component, e.Session, len(p.Uses) > 0 && p.Uses[0].New, &at.Tally, &at.Draws)
}

func (c *Change) besides(at stand) *[2]charging.Beside[journal.SessionKey] {
	if c.beside[at] == nil {
		c.beside[at] = new([2]charging.Beside[journal.SessionKey])
	}
	return c.beside[at]
}

// sameSessions tells whether two components meter sessions of one service in one unit.
func sameSessions(old *tariff.Offering, a *tariff.Usage, new *tariff.Offering, b *tariff.Usage) bool {
	main := a.Meters(old)
	return a.Sessions() && a.Unit == b.Unit && main == b.Meters(new) && (main || a.Service == b.Service)
}

// meters tells whether the old version meters sessions by a component.
func (c *Change) meters(component string) bool {
	k := c.old.Plan.Component(component)
	return k >= 0 && c.old.Usage[k].Sessions()
}

// amount is what money pays for of a component.
func (r *Result) amount(v *Version, component string) money.Amount {
	for i := range r.Parts {
		if v.Usage[r.Parts[i].Component].Name == component {
			return r.Parts[i].Amount()
		}
	}
	return 0
}

// off is what promotions pay of a component.
func (r *Result) off(v *Version, component string) money.Amount {
	for i := range r.Parts {
		if v.Usage[r.Parts[i].Component].Name == component {
			return -journal.SumOf(r.Parts[i].Off)
		}
	}
	return 0
}

func (r *Result) state(v *Version, component string) (State, hold) {
	for i := range r.Parts {
		if v.Usage[r.Parts[i].Component].Name == component {
			return r.Parts[i].After, r.Parts[i].held
		}
	}
	return State{}, hold{}
}
