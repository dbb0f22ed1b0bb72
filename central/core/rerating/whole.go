package rerating

import (
	"cmp"
	"maps"
	"slices"

	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
)

// whole is what is corrected at once, with its last record, when it is over: sessions and
// periods of which the records cannot be corrected one by one (see replay.Change.Whole), as
// far as they have records in common.
type whole struct {
	keys    []wholeKey
	members []member // in the order of the ledger
	minima  []*least
	near    []*least // of another whole, of which a record is here: it was written when their period was over
	until   int64    // end of its periods, Unix seconds
	odd     string   // why it is not corrected
}

type wholeKey struct {
	session      journal.SessionKey
	subscription string
	period       int64
}

// member is a record of a whole, priced by the run's version.
type member struct {
	Record
	at    int // in the run's list
	price money.Amount
	by    []replay.Difference
	later []replay.Later
	drawn []replay.Drawn
	units []replay.Paid // that allowances were taken too much of its session by then
}

// otherContent is why a record that names another hash than its version has is left.
const otherContent = "it was rated by a definition that differs from the catalog's version"

// goesOn is why a session or period waits for another run.
const goesOn = "its session or period must be corrected as a whole, but is still open or extends beyond the run's time range"

// wholeOf finds what a record is a part of; nil where it is corrected by itself.
func (x *run) wholeOf(list *[]*whole, rec *Record) *whole {
	e := rec.Entry
	if p, is := x.played[rec.Place]; is {
		return join(list, []wholeKey{{subscription: e.Subscription, period: p.from}})
	}
	if x.change == nil || !x.rated(e) && !x.follows(e) {
		return nil
	}
	var keys []wholeKey
	if len(e.Usage.Parts) == 0 && x.new.falls && !x.new.aside(e.Usage) {
		keys = append(keys, wholeKey{session: e.Session})
	}
	for i := range e.Usage.Parts {
		if p := &e.Usage.Parts[i]; x.whole(e, p) {
			keys = append(keys, wholeKeyOf(e, p))
		}
	}
	if len(keys) == 0 {
		return nil
	}
	return join(list, keys)
}

// whole tells whether the session or period of a record's part is corrected as a whole.
func (x *run) whole(e *journal.Entry, p *journal.UsagePart) bool {
	return x.change.Whole(p) || p.Period != 0 && x.minima[leastRef(e, p)].matters()
}

func wholeKeyOf(e *journal.Entry, p *journal.UsagePart) wholeKey {
	if p.Period != 0 {
		return wholeKey{subscription: e.Subscription, period: p.Period}
	}
	return wholeKey{session: e.Session}
}

// join makes one of all that the keys are of.
func join(list *[]*whole, keys []wholeKey) *whole {
	w := &whole{}
	*list = slices.DeleteFunc(*list, func(o *whole) bool {
		if !slices.ContainsFunc(o.keys, func(k wholeKey) bool { return slices.Contains(keys, k) }) {
			return false
		}
		w.keys, w.members, w.minima, w.odd = append(o.keys, w.keys...), append(o.members, w.members...), append(o.minima, w.minima...), cmp.Or(w.odd, o.odd)
		w.until = max(w.until, o.until)
		return true
	})
	for _, k := range keys {
		if !slices.Contains(w.keys, k) {
			w.keys = append(w.keys, k)
		}
	}
	*list = append(*list, w)
	return w
}

// add goes on with the next record, the at-th.
func (w *whole) add(x *run, rec *Record, at int) {
	m := member{Record: *rec, at: at}
	if p, is := x.played[rec.Place]; is {
		m.Record = x.withoutBonuses(*rec)
		m.price, m.by, m.later, m.drawn, w.until = p.price, p.by, p.later, p.drawn, max(w.until, p.until)
		w.odd, w.members = cmp.Or(w.odd, p.odd, rec.Odd), append(w.members, m)
		return
	}
	for i := range rec.Entry.Usage.Parts {
		if p := &rec.Entry.Usage.Parts[i]; p.Period != 0 {
			w.until = max(w.until, x.until(p.Component, p.Period))
		}
	}
	inParts, more, units, odd := x.parts(rec)
	if odd != "" && rec.Entry.At < x.From && x.rated(rec.Entry) && x.change != nil {
		_ = x.passParts(rec.Entry, rec.Paid) // what stands on it and cannot be corrected is counted
	}
	switch {
	case x.follows(rec.Entry):
		if m.price = charges(rec.Entry.Usage) + more; inParts {
			m.by = slices.Clone(x.change.Differences())
		}
	case rec.Entry.Usage.TariffHash != x.old.hash:
		odd = otherContent
	case inParts && odd == "":
		m.price, m.by, m.units = charges(rec.Entry.Usage)+more, slices.Clone(x.change.Differences()), units
	case !inParts:
		p, err := x.plain(rec)
		if m.price = p.Amount; err != nil {
			odd = err.Error()
		} else if x.old.meter >= 0 {
			m.by = []replay.Difference{{Component: x.old.plan.Name(x.old.meter), More: p.Amount - charges(rec.Entry.Usage)}}
		}
	}
	w.odd = cmp.Or(w.odd, odd, rec.Odd)
	w.members = append(w.members, m)
}

// over tells whether no usage of any of its sessions and periods can follow.
func (w *whole) over(x *run) bool {
	if x.change == nil {
		return w.until <= x.heard/1_000_000 && !slices.ContainsFunc(w.minima, func(l *least) bool { return l.until*1_000_000 > x.heard })
	}
	newest := map[journal.SessionKey]bool{}
	for i := range w.members {
		e := w.members[i].Entry
		newest[e.Session] = w.members[i].Last || w.members[i].Left
		for k := range e.Usage.Parts {
			if p := &e.Usage.Parts[k]; p.Period != 0 && x.whole(e, p) && x.until(p.Component, p.Period)*1_000_000 > x.heard {
				return false
			}
		}
	}
	for _, l := range w.minima {
		if l.until*1_000_000 > x.heard {
			return false
		}
	}
	return !slices.ContainsFunc(w.keys, func(k wholeKey) bool { return k.period == 0 && !newest[k.session] })
}

// until is when a component's period ends that began at an instant, Unix seconds.
func (x *run) until(component string, from int64) int64 {
	k := x.old.plan.Component(component)
	if k < 0 {
		return from
	}
	_, until := x.old.plan.Around(x.old.Usage[k].CountedEvery(), true, from, from)
	return until
}

// sum is all of it as one record, the last one.
func (w *whole) sum() (sum Record, price money.Amount, by []replay.Difference, units []replay.Paid) {
	sessions, back := map[journal.SessionKey]bool{}, false
	for i := range w.members {
		m := &w.members[i]
		sum.Place, sum.Entry, sum.Last = m.Place, m.Entry, m.Last
		sum.Charges = append(sum.Charges, m.Charges...)
		sum.Owed, sum.Absorbed = sum.Owed+m.Owed-m.Forgiven, sum.Absorbed+m.Absorbed-m.Released
		for _, r := range m.Back {
			sum.gotBack(r)
		}
		price, units = price+m.price, m.units
		for _, d := range m.by {
			if !m.Late {
				by = plusBy(by, d)
			}
		}
		sum.Late = sum.Late || m.Late
		sessions[m.Entry.Session] = true
		back = back || slices.ContainsFunc(units, func(p replay.Paid) bool { return p.Amount != 0 })
	}
	if back && len(sessions) > 1 {
		w.odd = cmp.Or(w.odd, "an allowance paid for a part of its period")
	}
	return sum, price, by, units
}

func plusBy(by []replay.Difference, d replay.Difference) []replay.Difference {
	i := slices.IndexFunc(by, func(have replay.Difference) bool { return have.Component == d.Component })
	if i < 0 {
		return append(by, d)
	}
	by[i].More, by[i].Off = by[i].More+d.More, by[i].Off+d.Off
	return by
}

// correct prices it once by the run's version. It is of the run in whose time it ends: runs that
// follow each other come to what one does.
func (w *whole) correct(x *run, made []Correction) (c Correction, ok bool) {
	slices.SortFunc(w.members, func(a, b member) int { return a.at - b.at })
	places, in, later := map[ledger.Place]bool{}, w.until*1_000_000 > x.From, false
	wrong := x.plays != nil || slices.ContainsFunc(w.minima, func(l *least) bool { return l.mine })
	for i := range w.members {
		e := w.members[i].Entry
		places[w.members[i].Place], wrong = true, wrong || x.rated(e)
		in, later = in || e.At >= x.From && x.plays == nil, later || e.At >= x.To
	}
	if !in || !wrong || len(w.members) == 0 && w.until*1_000_000 > x.To || len(w.members) > 0 && w.members[0].Entry.At >= x.To {
		return c, false
	}
	for _, l := range w.minima {
		if len(w.members) == 0 { // nothing was used
			places[l.fee.Place] = true
		}
	}
	earlier := of(made, func(p ledger.Place) bool { return places[p] })
	if slices.ContainsFunc(earlier, func(c Correction) bool { return c.Version == x.Corrected }) {
		x.report.Before += len(places)
		return c, false
	}
	if later || !w.over(x) {
		if w.odd = cmp.Or(w.odd, goesOn); x.goesOn {
			return c, false
		}
	}
	rec, price, by, units := w.sum()
	var minima []Minimum
	near := slices.DeleteFunc(w.near, func(l *least) bool { return sumOf(made, l.ref).Period == "" }) // it was left
	for _, l := range slices.Concat(w.minima, near) {
		if len(w.members) == 0 {
			rec.Place, rec.Entry = l.fee.Place, l.fee.Entry
		}
		m, more := w.least(x, l, &rec, earlier, made)
		price, minima = price+more, append(minima, m)
		by = plusBy(by, replay.Difference{Component: l.component, More: m.Fee})
	}
	if w.odd == "" && !x.draws(w) {
		w.odd = givenAway
	}
	if w.odd != "" {
		x.report.Skipped[w.odd] += len(places)
		return c, false
	}
	if c, ok = x.correction(&rec, earlier, made, price, units, by, len(places)); ok {
		c.Minima = minima
	}
	return c, ok
}

// leasts gives wholes the minima of their periods, and makes some of those in which the
// version at hand asked for one and nothing was used by it. In a life, a record is of the whole of
// the time when it was written: what it changes of a period before comes on top of what that one's
// whole has corrected.
func (x *run) leasts(list *[]*whole) {
	for _, ref := range slices.Sorted(maps.Keys(x.minima)) {
		l, until := x.minima[ref], x.minima[ref].until
		k := wholeKey{subscription: l.subscription, period: l.from}
		if x.plays != nil {
			if k.period, until = x.plays.around(l.from); k.period < x.life.from/1_000_000 || k.period >= x.life.to/1_000_000 {
				continue
			}
		}
		if !l.matters() || !slices.ContainsFunc(*list, func(w *whole) bool { return slices.Contains(w.keys, k) }) && (!l.charged || !l.mine) {
			continue
		}
		w := join(list, []wholeKey{k})
		w.minima, w.until = append(w.minima, l), max(w.until, until)
	}
	if x.plays == nil {
		return
	}
	slices.SortStableFunc(*list, func(a, b *whole) int { return cmp.Compare(a.until, b.until) })
	for _, ref := range slices.Sorted(maps.Keys(x.minima)) {
		for _, w := range *list {
			if l := x.minima[ref]; l.matters() && !slices.Contains(w.minima, l) && slices.ContainsFunc(w.members, func(m member) bool { return m.of(l) != 0 }) {
				w.near = append(w.near, l)
			}
		}
	}
}
