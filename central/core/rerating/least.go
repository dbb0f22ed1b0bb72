package rerating

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
)

// Minimum is what a correction changes of a component's period that costs something at
// least.
type Minimum struct {
	Period string       `json:"period"`      // as its fee names it: subscription/component/start
	Least  money.Amount `json:"least_micro"` // what the period costs at least
	Usage  money.Amount `json:"usage_micro"` // by how much its usage costs more than before
	Fee    money.Amount `json:"fee_micro"`   // by how much more it lacked of the minimum
}

// least is a component's period that costs something at least, by the version that was in
// force when it began or by the corrected one.
type least struct {
	ref, subscription, component string
	from, until                  int64 // Unix seconds
	days, of                     int64 // see journal.Least

	asked   money.Amount // what it was to cost at least
	right   money.Amount // and is, where the version that the run corrects was in force
	mine    bool         // it was
	usage   money.Amount // what its usage was charged
	first   uint32       // version of its first
	charged bool         // it lacked something
	idle    bool         // nothing was used in it, and nothing charged
	fee     Record       // who paid that
}

func (l *least) matters() bool { return l != nil && max(l.asked, l.right) > 0 }

func leastRef(e *journal.Entry, p *journal.UsagePart) string {
	return fmt.Sprintf("%s/%s/%d", e.Subscription, p.Component, p.Period)
}

// countDays finds for how many of its days a period has a minimum, where no entry says so.
func (l *least) countDays(x *run) {
	k := x.contracts[l.subscription]
	if k == nil {
		return
	}
	_, since := k.offering(l.until - 1)
	if since == k.CreatedAt/1_000_000 {
		since = cmp.Or(k.FirstDay, since)
	}
	l.days, l.of = x.new.plan.DaysSince(since, l.from, l.until)
	counted := max(since, l.from) // pauses can overlap
	for _, p := range slices.SortedFunc(slices.Values(k.pauses), byStart) {
		if ends := cmp.Or(p.EndedAt/1_000_000, l.until); p.StartedAt != 0 {
			l.days -= x.new.plan.DaysOff(p.StartedAt/1_000_000, ends, counted, l.until)
			counted = max(counted, ends)
		}
	}
}

func byStart(a, b orders.Pause) int { return cmp.Compare(a.StartedAt, b.StartedAt) }

// minima finds the periods of an account that cost something at least.
func (s *Service) minima(ctx context.Context, tx store.Tx, x *run, entries []ledger.Record) error {
	x.minima = map[string]*least{}
	if x.change == nil && x.plays == nil {
		return nil
	}
	sessions, told := map[string]*least{}, 0
	if x.plays != nil { // each part of a life has the entries that follow the last one's
		sessions, told = x.life.sessions, since(entries, x.life.upTo)
		maps.DeleteFunc(sessions, func(_ string, l *least) bool { return l.until*1_000_000 <= x.life.from-silent })
	}
	for i := range entries {
		switch e := entries[i].Entry; {
		case e == nil:
		case e.Kind == journal.KindUsage && e.Usage.Offering == x.Offering:
			if i >= told {
				x.bySession(sessions, e)
			}
			for k := range e.Usage.Parts {
				if p := &e.Usage.Parts[k]; p.Period != 0 {
					l := x.least(leastRef(e, p), e.Subscription, p.Component, p.Period)
					l.usage, l.first = replay.Left(p).Charged, cmp.Or(l.first, e.Usage.OfferingVersion)
				}
			}
		case e.Kind == journal.KindRecurring || e.Kind == journal.KindOwed:
			x.lacked(&entries[i])
		}
	}
	for ref, by := range sessions {
		l := x.least(ref, by.subscription, by.component, by.from)
		l.until, l.usage = by.until, l.usage+by.usage
		if l.first == 0 || by.first < l.first {
			l.first = by.first
		}
	}
	for _, ref := range slices.Sorted(maps.Keys(x.minima)) {
		l := x.minima[ref]
		if x.used[ref] = true; l.charged {
			continue
		}
		in, err := s.inForce(ctx, tx, x, l)
		if err != nil {
			return err
		}
		if in != nil {
			l.countDays(x)
			l.ask(x, in.Version, in.Minimum(l.component, l.days, l.of))
		}
	}
	return nil
}

func (x *run) least(ref, subscription, component string, from int64) *least {
	l := x.minima[ref]
	if l == nil {
		l = &least{ref: ref, subscription: subscription, component: component, from: from, until: x.until(component, from)}
		x.minima[ref] = l
	}
	return l
}

// bySession counts what a record was charged by session towards the period by which the corrected
// version counts it, where that costs something at least.
func (x *run) bySession(list map[string]*least, e *journal.Entry) {
	parts := e.Usage.Components()
	for k := range x.new.Usage {
		name, p := x.new.Usage[k].Name, &journal.UsagePart{} // of a component that the record's version lacks
		if i := slices.IndexFunc(parts, func(p journal.UsagePart) bool {
			return p.Component == name || p.Component == "" && x.old.meter >= 0 && x.old.plan.Name(x.old.meter) == name
		}); i >= 0 {
			p = &parts[i]
		} else if e.Session.NAS == journal.SoldNAS || !x.new.MetersFor(&x.new.Usage[k], cmp.Or(e.Usage.Service, x.new.Service)) {
			continue
		}
		if p.Period != 0 || x.new.Usage[k].MinPeriod == 0 {
			continue
		}
		in := func(at int64) *least {
			from, until := x.new.plan.Around(x.new.Usage[k].CountedEvery(), true, at, at)
			ref := fmt.Sprintf("%s/%s/%d", e.Subscription, name, from)
			if list[ref] == nil {
				list[ref] = &least{ref: ref, subscription: e.Subscription, component: name, from: from, until: until, first: e.Usage.OfferingVersion}
			}
			return list[ref]
		}
		_, priced := p.Off()
		in(e.Usage.From).usage += journal.SumOf(priced)
		for _, u := range replay.Reported(e.Usage, p, x.new.Usage[k].Unit) { // the corrected version may count them in a later one
			in(u.From)
		}
	}
}

// ask says what a period was to cost at least, by which version.
func (l *least) ask(x *run, version uint32, asked money.Amount) {
	if l.asked, l.right, l.mine = asked, asked, version == x.Version; l.mine {
		l.right = x.new.Minimum(l.component, l.days, l.of)
	}
}

// lacked takes an entry of what a period lacked of its minimum.
func (x *run) lacked(rec *ledger.Record) {
	e := rec.Entry
	said, ok := journal.ReadLeast(e.Detail)
	if !ok || said.Offering != x.Offering {
		return
	}
	component := e.Component()
	from, err := journal.PeriodOf(e.Ref)
	if err != nil {
		return
	}
	l := x.least(e.Ref, e.Subscription, component, from)
	l.usage, l.charged, l.until = said.Usage, true, from+e.Quantity
	l.days, l.of = said.Days, said.Of
	l.ask(x, said.Version, said.Minimum)
	l.fee.Place, l.fee.Entry = rec.Place(), e
	if e.Kind == journal.KindOwed {
		l.fee.Owed += money.Amount(e.Amount)
	} else {
		l.fee.Charges = append(l.fee.Charges, Refund{e.Bucket, money.Amount(e.Amount)})
	}
}

// inForce is the version by which a period began: that of its first record or, where that
// came later, the newest before it; where there was none, the one in force at its end.
func (s *Service) inForce(ctx context.Context, tx store.Tx, x *run, l *least) (first *replay.Version, err error) {
	for n := l.first; n > 0; n-- {
		v, err := s.other(ctx, tx, x, n)
		if err != nil || v != nil && v.ValidFrom <= l.from {
			return v, err
		}
		if first == nil {
			first = v
		}
	}
	if k := x.contracts[l.subscription]; k != nil && first != nil {
		if id, since := k.offering(l.until - 1); id == x.Offering {
			return s.other(ctx, tx, x, x.leastIn(since, l.from, l.until).Version)
		}
	}
	return first, nil
}

// unserved is why a minimum that was reached, and is not by the run's version, is left.
const unserved = "its period has a minimum charge, and it is unknown whether the subscription was active at the period's end"

// least puts what a period lacked of its minimum into a whole: who paid for it, and what is
// due by the run's version. Earlier are the corrections of the same records; others have
// changed what the period comes to by correcting what another version rated.
func (w *whole) least(x *run, l *least, rec *Record, earlier, made []Correction) (m Minimum, due money.Amount) {
	same, others := sumOf(earlier, l.ref), sumOf(made, l.ref)
	others.Usage, others.Fee = others.Usage-same.Usage, others.Fee-same.Fee
	if m.Period, m.Least = l.ref, l.right; !l.mine && others.Period != "" {
		m.Least = others.Least
	}
	usage := money.Amount(0)
	for i := range w.members {
		usage += w.members[i].of(l)
	}
	if short := m.Least - l.usage - others.Usage - usage; short > 0 && m.Least > 0 && (l.charged || l.asked <= l.usage) {
		if due = short; !l.charged && !l.idle {
			switch x.served(x.contracts[l.subscription], l.from, l.until) {
			case unknown:
				w.odd = cmp.Or(w.odd, unserved)
			case no:
				due = 0
			}
		}
	}
	m.Usage = usage - same.Usage
	paid := l.fee.Owed + others.Fee
	rec.Charges, rec.Owed = append(rec.Charges, l.fee.Charges...), rec.Owed+l.fee.Owed
	for _, p := range l.fee.Charges {
		paid += p.Amount
	}
	if m.Fee = due - paid - same.Fee; others.Fee > 0 {
		rec.Owed += others.Fee
	} else {
		rec.Owed -= rec.lessen(-others.Fee, "")
	}
	return m, due
}

// of is by how much a record's usage in a period costs more by the run's version, whoever pays: promotions
// count towards a minimum. What was charged by
// session is of the period in which the record begins: see bySession.
func (m *member) of(l *least) (more money.Amount) {
	e := m.Entry
	in := e.Usage.From >= l.from && e.Usage.From < l.until // counted by session
	if i := slices.IndexFunc(e.Usage.Parts, func(p journal.UsagePart) bool { return p.Component == l.component }); i >= 0 && e.Usage.Parts[i].Period != 0 {
		in = e.Usage.Parts[i].Period == l.from
	}
	for _, d := range m.by {
		if in && e.Subscription == l.subscription && d.Component == l.component {
			more += d.More + d.Off
		}
	}
	for _, d := range m.later {
		if e.Subscription != l.subscription || d.Component != l.component {
			continue
		}
		if in {
			more -= d.More + d.Off
		}
		if d.From >= l.from && d.From < l.until {
			more += d.More + d.Off
		}
	}
	return more
}

// sumOf is what corrections have changed of a period; the newest says what it costs at least.
func sumOf(list []Correction, period string) (sum Minimum) {
	for i := range list {
		for _, m := range list[i].Minima {
			if m.Period == period {
				sum.Period, sum.Least, sum.Usage, sum.Fee = period, m.Least, sum.Usage+m.Usage, sum.Fee+m.Fee
			}
		}
	}
	return sum
}
