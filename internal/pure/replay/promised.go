package replay

import (
	"reflect"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Customer is what promotions ask about who has a subscription.
type Customer struct {
	Activated, Since     int64 // see contract.State
	BirthMonth, BirthDay int
	Holds                []string // ids of offerings
	Others               []string // the account's other subscriptions of the offering
	Anew                 int64    // since when it counts what he has had of promotions, Unix seconds
}

// Promises tells whether promotions take something off what usage costs, and whether how much
// hangs on what one has had of them.
func (v *Version) Promises() (any, counted bool) {
	for i := range v.Usage {
		paying := v.Paying(&v.Usage[i])
		any = any || len(paying) > 0 || len(v.Lessens(&v.Usage[i])) > 0
		counted = counted || slices.ContainsFunc(paying, func(x tariff.Less) bool { return x.PerPerson > 0 || x.Most > 0 })
	}
	return any, counted
}

// promisesAlike tells whether promotions take the same off by two versions, so that records say what
// they take by either, and that this hangs on nothing else.
func promisesAlike(old, new *Version) bool {
	none := &tariff.Usage{}
	component := func(v *Version, name string) *tariff.Usage {
		if k := v.Plan.Component(name); k >= 0 {
			return &v.Usage[k]
		}
		return none
	}
	alike := func(name string) bool {
		a, b := component(old, name), component(new, name)
		x, y := old.Paying(a), new.Paying(b)
		return reflect.DeepEqual(x, y) && reflect.DeepEqual(old.Lessens(a), new.Lessens(b)) && !slices.ContainsFunc(x, func(l tariff.Less) bool {
			return l.Budget > 0 || l.Count > 0 || l.PerPerson > 0 || l.Most > 0
		})
	}
	for _, v := range [...]*Version{old, new} {
		if slices.ContainsFunc(v.Usage, func(u tariff.Usage) bool { return !alike(u.Name) }) {
			return false
		}
	}
	hours := slices.ContainsFunc(new.Promotions, func(p tariff.Promotion) bool { return p.Kind == tariff.HappyHours })
	return !hours || reflect.DeepEqual(old.Windows, new.Windows) && reflect.DeepEqual(old.Holidays, new.Holidays) && old.Zone == new.Zone
}

// enjoyed is what a subscription has had of promotions that count it.
type enjoyed struct {
	contract.State
	anew int64
	fee  string // the newest that promotions made less: several entries may pay it
}

func (c *course) enjoyedBy(subscription string, anew int64) *enjoyed {
	h := c.enjoyed[subscription]
	if h == nil {
		h = &enjoyed{}
		c.enjoyed[subscription] = h
	}
	if h.anew < anew {
		h.anew, h.Uses = anew, nil
	}
	return h
}

// pick finds which promotions hold, as the edge does. It is not sure where that hangs on what the
// centre does not know.
func (c *course) pick(subscription string, at int64, by func(*contract.State, *contract.Facts) tariff.Promoted) (list tariff.Promoted, sure bool) {
	for i, who := range c.Asks(subscription, at) {
		s := contract.State{Activated: who.Activated, Since: who.Since, Uses: c.enjoyedBy(subscription, who.Anew).Uses}
		f := contract.Facts{BirthMonth: who.BirthMonth, BirthDay: who.BirthDay, Holds: who.Holds}
		for _, id := range who.Others {
			f.Others = append(f.Others, &c.enjoyedBy(id, who.Anew).State)
		}
		held := by(&s, &f)
		if sure = i == 0 || slices.Equal(held, list); !sure {
			break
		}
		list = held
	}
	return list, sure
}

func (v *Version) contract() *contract.Plan {
	return &contract.Plan{Offering: v.Offering, Rating: v.Plan}
}

// zone is that in which a piece is priced from an instant on: of the promotions that hold then.
func (c *course) zone(x *Used, p *piece, from, at int64) (zone int, sure bool) {
	v := p.by
	prices := v.Lessens(&v.Usage[p.component])
	if !p.asks || len(prices) == 0 {
		return p.zone, true
	}
	list, sure := c.pick(x.Entry.Subscription, at, func(s *contract.State, f *contract.Facts) tariff.Promoted {
		return v.contract().Promoted(s, f, prices, v.Usage[p.component].Name, from)
	})
	return v.Plan.Promoted(p.component, p.zone, list), sure
}

// promised are the promotions that pay a part of what a session uses of a piece from an instant on. Of
// one with a limit for all customers together the record says whether there was something left of it.
func (c *course) promised(x *Used, p *piece, s *charging.Session, from, at int64) (out []charging.Promotion, sure bool) {
	v := p.by
	there := v.Paying(&v.Usage[p.component])
	if p.bound = p.bound[:0]; len(there) == 0 {
		return nil, true
	}
	left := map[string]int64{}
	pick := func() (tariff.Promoted, bool) {
		return c.pick(x.Entry.Subscription, at, func(k *contract.State, f *contract.Facts) tariff.Promoted {
			list := v.contract().Paying(k, f, there, v.Usage[p.component].Name, from, s.Had)
			for _, l := range list {
				left[l.ID] = int64(f.Most(k, l.Promotion))
			}
			return list
		})
	}
	dry := func(l tariff.Less) bool { return shared(l.Promotion) && !s.Had(l.ID) && c.dry(x, p, l.Promotion) }
	list, sure := pick()
	for k := slices.IndexFunc(list, dry); k >= 0; k = slices.IndexFunc(list, dry) {
		id := list[k].ID
		if !c.corrected {
			x.lacked = append(x.lacked, id)
		}
		there = slices.DeleteFunc(there, func(l tariff.Less) bool { return l.ID == id })
		list, sure = pick()
	}
	for _, l := range list {
		y := charging.Promotion{ID: l.ID, Name: l.Name, Percent: l.Percent, Amount: l.Amount}
		if l.Most > 0 {
			y.Limit = &charging.Limit{Left: left[l.ID]}
		}
		if k := recorded(p.offs, l.ID); k >= 0 && shared(l.Promotion) && c.reads(x, p, l.ID) && p.offs[k].Limit != nil {
			if had := *p.offs[k].Limit; y.Limit == nil || had.Left < y.Limit.Left {
				y.Limit, p.bound = &had, append(p.bound, len(out))
			}
		}
		out = append(out, y)
	}
	s.Hold(list)
	return out, sure
}

// reads tells whether a record says how much there was for it of a promotion's limits for all customers
// together: by the version that charged it, or where they were reached.
func (c *course) reads(x *Used, p *piece, promotion string) bool {
	return x.By == p.by && (!c.corrected || slices.Contains(x.dried, promotion))
}

// dries notes which of such limits were reached by what a record uses: the promotion would take more of it,
// and the customer's own limit would let it.
func (c *course) dries(x *Used, p *piece, s *charging.Session, u rating.Use) {
	if c.corrected {
		return
	}
	for _, k := range p.bound {
		y := &c.wallet.Promotions[k]
		if slices.Contains(x.dried, y.ID) {
			continue
		}
		trial, w := s.Clone(), c.wallet.Clone()
		w.Promotions[k].Limit.Left++
		more := func(off charging.Off) bool { return off.Promotion == y.ID && int64(off.Amount) > y.Limit.Left }
		if charging.Debit(p.by.Plan, &trial, w, u, charging.Owe, &c.r) == nil && slices.ContainsFunc(c.r.Off, more) {
			x.dried = append(x.dried, y.ID)
		}
	}
}

// shared tells whether a promotion has a limit for all customers together.
func shared(p *tariff.Promotion) bool { return p.Budget > 0 || p.Count > 0 }

func recorded(list []charging.Promotion, id string) int {
	return slices.IndexFunc(list, func(p charging.Promotion) bool { return p.ID == id })
}

// dry tells whether nothing was left for a record of a promotion with a limit for all customers: it was
// there by the version that charged it, and the record does not have it, though it held.
func (c *course) dry(x *Used, p *piece, l *tariff.Promotion) bool {
	if recorded(p.offs, l.ID) >= 0 || c.corrected && !x.Late && !slices.Contains(x.lacked, l.ID) {
		return false
	}
	was := x.By.Promotion(l.ID)
	if was == nil {
		return false
	}
	same := *was
	same.Percent, same.Amount = l.Percent, l.Amount
	return reflect.DeepEqual(&same, l)
}

// less is a fee that promotions made less.
type less struct {
	ref       string
	by        string // offering
	version   uint32
	component string
	off       []rating.Reduction
}

// tookFee notes what promotions have taken off a fee, as far as they count it.
func (c *course) tookFee(subscription string, f *less) {
	v := c.Wrong
	if f.version == c.Right.Version {
		v = c.Right
	}
	h := c.enjoyedBy(subscription, 0)
	if f.by != v.ID || h.fee == f.ref {
		return
	}
	h.fee = f.ref
	for _, off := range f.off {
		if p := c.by(v).Promotion(off.Promotion); p != nil {
			h.Took(p, f.component, off.Amount, true)
		}
	}
}

// took notes what promotions have taken off usage: of a limit for all customers together first what the
// record took of it.
func (c *course) took(x *Used, p *piece, s *stood, out *Cost) {
	for _, off := range c.r.Off {
		l := p.by.Promotion(off.Promotion)
		if l.PerPerson > 0 || l.Most > 0 {
			c.enjoyedBy(x.Entry.Subscription, 0).Took(l, p.by.Usage[p.component].Name, off.Amount, off.First)
		}
		if !p.asks || !shared(l) {
			continue
		}
		if k := recorded(p.offs, l.ID); c.reads(x, p, l.ID) {
			if k >= 0 && p.offs[k].Limit != nil {
				p.offs[k].Limit.Left -= int64(off.Amount)
			}
			continue
		}
		d := Drawn{Promotion: l.ID}
		if l.Budget > 0 {
			d.Amount = max(off.Amount-s.lent[l.ID], 0)
			s.lent[l.ID] -= off.Amount - d.Amount
		}
		if l.Count > 0 && off.First && recorded(p.offs, l.ID) < 0 {
			d.Times = 1
		}
		if d.Amount > 0 || d.Times > 0 {
			out.Drawn = append(out.Drawn, d)
		}
	}
}

// lend notes what a record took of limits for all customers together.
func (c *course) lend(x *Used, p *piece, s *stood) {
	if p.lent {
		return
	}
	p.lent = true
	for i := range p.offs {
		if limit := p.offs[i].Limit; limit != nil && !c.reads(x, p, p.offs[i].ID) {
			s.lent[p.offs[i].ID] += money.Amount(limit.Left)
		}
	}
}
