package replay

import "meridian/internal/pure/journal"

// freeUnits are what a sale has used of its period's free units, by the old and by the new version.
type freeUnits struct{ old, new int64 }

// Refund returns where the refund of a sale leaves the count to which it gives free units back. It reports false if the
// version lacks the component.
func (v *Version) Refund(e *journal.Entry) (Result, bool) {
	p := &e.Usage.Parts[0]
	r := Result{Parts: make([]Part, 1)}
	r.Parts[0].After = v.returned(p.Component, State{p.Before, draws(p)}, e.Returned())
	return r, v.Plan.Component(p.Component) >= 0
}

func (v *Version) returned(component string, s State, units int64) State {
	if k := v.Plan.Component(component); k >= 0 {
		s.Tally = v.Plan.Return(k, s.Tally, units)
	}
	return s
}

// noteFree remembers the free units of a sale, which is about to bring its period to next.
func (c *Change) noteFree(e *journal.Entry, p *journal.UsagePart, next *pair) {
	if e.Session.NAS != journal.SoldNAS || p.Period == 0 {
		return
	}
	used := freeUnits{next.old.Tally.Free - p.Before.Free, next.new.Tally.Free}
	if !begins(p) {
		used.new -= c.stands[standOf(e, p)].new.Tally.Free
	}
	if used != (freeUnits{}) {
		c.free[e.Session] = used
	}
}

// Refund takes the record by which a sale was refunded, in its place among the others. Each version gets back the free
// units that the sale has used by it.
func (c *Change) Refund(e *journal.Entry) {
	used, units := c.free[e.Session], e.Returned()
	delete(c.free, e.Session)
	if used == (freeUnits{}) || used.old != units || len(e.Usage.Parts) != 1 { // the region has kept them as used
		return
	}
	p := &e.Usage.Parts[0]
	s := c.stands[standOf(e, p)]
	s.old, s.new = c.old.returned(p.Component, s.old, units), c.new.returned(p.Component, s.new, used.new)
	s.left.Quantity -= units
	c.stands[standOf(e, p)] = s
}
