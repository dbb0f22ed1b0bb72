package rerating

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// played is what a record comes to where what it costs hangs on other usage, or on balances:
// its account's life is played by the versions that were in force, and with the corrected one.
type played struct {
	price       money.Amount
	by          []replay.Difference
	later       []replay.Later
	drawn       []replay.Drawn
	from, until int64 // the span that it is corrected with, Unix seconds
	odd         string
}

// misplayed is why a record is left of which the order of usage cannot be told.
const misplayed = "replaying its allowance period does not reproduce the original charges, or some of the period's usage is unavailable"

// unallocated is why a record is left whose allowance the ledger does not determine.
const unallocated = "a plan change, or a fee that is not in the ledger, " +
	"leaves open what the corrected version's allowance had in its period"

// playable are the versions of a run as one plays lives by them.
type playable struct {
	spans   []span // that usage is paid, or counted, for
	lasting bool   // what allowances, or promotions, have for somebody hangs on all that was before
	limited bool   // and on how much money there was
	untold  bool   // balances do not tell all that was before: see replay.Life.Begin
}

type span struct {
	plan     *Version
	every    tariff.Period
	calendar bool
}

// hangs tells whether other prices let allowances pay for other usage, usage is counted otherwise, or
// the corrected version alone asks when it was.
func (x *run) hangs() bool {
	for _, v := range []*Version{x.old, x.new} {
		if slices.ContainsFunc(v.Allowances, func(a tariff.Allowance) bool { return a.Unit == tariff.Money || a.Priority > 0 || a.RatedBy != "" }) {
			return true
		}
	}
	return x.new.windowed() && !x.old.windowed() || !replay.CountAlike(x.old.parts, x.new.parts) || x.Late && (x.new.odd != "" || x.new.falls || x.promises())
}

// playable tells how far lives are to be known for the two versions.
func (x *run) playable() (p playable) {
	for _, v := range []*Version{x.old, x.new} {
		for i := range v.Allowances {
			a := &v.Allowances[i]
			p.limited = p.limited || a.Priority > 0 || a.RatedBy != "" && a.Unit != tariff.Money
			p.lasting = p.lasting || a.Every == nil || a.ValidFor != nil || a.Rollover != nil || a.CarryOverage
			p.untold = p.untold || a.Shared != nil && a.Shared.PerChild > 0 || a.RatedBy != ""
			if every := a.Every; every != nil {
				p.spans = append(p.spans, span{v, *every, a.Anchor == tariff.Calendar})
			}
		}
		for i := range v.Usage {
			p.untold = p.untold || v.Usage[i].MinPeriod > 0 // which may have begun before
			if v.Usage[i].Counted == tariff.ByPeriod {
				p.spans = append(p.spans, span{v, v.Usage[i].CountedEvery(), true})
			}
		}
		_, counted := v.parts.Promises()
		p.lasting, p.untold = p.lasting || counted, p.untold || len(v.Thresholds) > 0 || counted
		p.spans = append(p.spans, span{v, tariff.Period{Unit: tariff.Day, Count: 1}, true})
	}
	return p
}

// around is the longest span of the calendar that holds an instant: what is used in it is
// corrected at once.
func (p *playable) around(at int64) (from, until int64) {
	for _, s := range p.spans {
		if a, b := s.plan.plan.Around(s.every, true, at, at); b-a > until-from {
			from, until = a, b
		}
	}
	return from, until
}

// before is up to when the parts of a life can be played of which the entries before an instant are
// known, both in Unix microseconds: no span lies in two parts.
func (p *playable) before(read int64) int64 {
	at, _ := p.around(read / 1_000_000)
	for at > 0 && p.known(at*1_000_000) > read {
		at, _ = p.around(at - 1)
	}
	return at * 1_000_000
}

// known is when entries have said what was used, and owed, until an instant, both in Unix
// microseconds: at the end of the periods that were running, which need not begin with a span.
func (p *playable) known(at int64) int64 {
	end := at
	for _, s := range p.spans {
		_, until := s.plan.plan.Around(s.every, true, at/1_000_000-1, at/1_000_000-1)
		end = max(end, until*1_000_000)
	}
	return end + silent
}

// first is when a life begins that is known from before the wrong version came into force, Unix seconds:
// two days before and with the periods that ran then, so that all that is charged otherwise is known
// from its beginning on.
func (p *playable) first(wrong *Version) int64 {
	if p.limited || p.untold {
		return 0
	}
	from, _ := p.around(wrong.ValidFrom - 2*24*3600)
	if p.lasting {
		return max(from, 0)
	}
	return p.since(from)
}

// since is from when on entries are read to play what was used from an instant on, where no
// allowance lasts.
func (p *playable) since(at int64) int64 {
	from := at
	for _, s := range p.spans {
		begin, end := s.plan.plan.Around(s.every, s.calendar, at, at)
		if begin == at { // counted from when it was given first
			begin -= end - at
		}
		from = min(from, begin)
	}
	return max(from, 0)
}

// play plays the part at hand of an account's life.
func (s *Service) play(ctx context.Context, tx store.Tx, x *run, entries []ledger.Record, records []Record, made []Correction) error {
	x.played, x.lates = map[ledger.Place]played{}, map[*journal.Entry]money.Amount{}
	if x.plays == nil {
		return nil
	}
	l := x.life
	if err := s.tell(ctx, tx, x, entries); err != nil {
		return err
	}
	late := x.lateUsed(records, made)
	if !l.odd {
		if err := l.Until(l.to / 1_000_000); err != nil && !errors.Is(err, ErrRecord) {
			return err
		} else if err != nil {
			l.odd = true
		}
	}
	if l.odd {
		l.Used, l.Moved = nil, nil
	}
	for e, again := range late {
		if !l.odd {
			if _, is := l.Costs(again); is.Sure && !is.Guessed && len(is.Drawn) == 0 {
				x.lates[e] = is.Price
			}
		}
	}
	x.keep(records)
	return nil
}

// moved adds the money that the centre has given an account.
func (s *Service) moved(ctx context.Context, tx store.Tx, life *replay.Life, account string, made []Correction) error {
	if !life.Limited {
		return nil
	}
	paid, err := s.Payments(tx).OfAccount(ctx, account, 0, math.MaxInt64, MaxEntries+1)
	if err != nil {
		return fmt.Errorf("read payments: %w", err)
	}
	for _, p := range paid {
		life.Moved = append(life.Moved, replay.Moved{At: p.At, Amount: int64(p.Amount)})
	}
	claims, err := s.Buckets(tx).ClaimsOf(ctx, account, 0, math.MaxInt64, MaxEntries+1)
	if err != nil {
		return fmt.Errorf("read what was taken back: %w", err)
	}
	for _, c := range claims {
		life.Moved = append(life.Moved, replay.Moved{At: c.At, Amount: -c.Amount})
	}
	movements, err := ledger.MovementsOf(ctx, s.Ledger(tx), account, 0, math.MaxInt64, MaxEntries+1)
	if err != nil {
		return fmt.Errorf("read adjustments and changes of the credit limit: %w", err)
	}
	for _, m := range movements {
		life.Moved = append(life.Moved, replay.Moved{At: m.At, Amount: int64(m.Amount)})
	}
	for i := range made {
		life.Moved = append(life.Moved, replay.Moved{At: made[i].At, Amount: int64(made[i].Refunded()), Corrects: true})
	}
	return nil
}

// keep notes what the records of the part at hand come to of which the price is another one. Those
// of a span of which a record does not come out by its own version are left.
func (x *run) keep(records []Record) {
	l, broken, unsure, guessed := x.life, map[int64]bool{}, map[int64]bool{}, map[int64]bool{}
	type comes struct {
		*Record
		was, is replay.Cost
	}
	var used []comes
	for i := range records {
		e := records[i].Entry
		if by, other := x.rates[e.Usage.TariffHash]; e.Kind != journal.KindUsage || !l.has(e) || other && by == nil {
			continue
		}
		c := comes{Record: &records[i]}
		if !l.odd {
			c.was, c.is = l.Costs(e)
		}
		used = append(used, c)
		l.doubt.see(x, c.Record, c.is.Price > c.was.Price)
		from, _ := x.plays.around(e.At / 1_000_000)
		if l.odd || !c.was.Same(e.Usage) {
			broken[from], l.broken[e.Session] = true, true
		}
		unsure[from] = unsure[from] || !c.is.Sure
		if c.is.Guessed {
			guessed[from], l.guessed = true, true
		}
	}
	for _, c := range used {
		e := c.Entry
		p := played{}
		if p.from, p.until = x.plays.around(e.At / 1_000_000); broken[p.from] || l.broken[e.Session] {
			p.odd = misplayed
		} else if guessed[p.from] {
			p.odd = unallocated
		} else if unsure[p.from] {
			p.odd = unpromised
		} else {
			p.price, p.later, p.drawn = c.is.Price, c.is.Later, c.is.Drawn
			for _, d := range c.is.By {
				p.by = plusBy(p.by, d)
			}
			for _, d := range c.was.By {
				p.by = plusBy(p.by, replay.Difference{Component: d.Component, More: -d.More, Off: -d.Off})
			}
		}
		differs := p.price != c.was.Price || slices.ContainsFunc(p.by, func(d replay.Difference) bool { return d.More != 0 || d.Off != 0 })
		if x.rated(e) || p.odd == "" && differs {
			x.played[c.Place] = p
		}
	}
}

// versionOf is the version that charged a record, nil when it is not at hand.
func (s *Service) versionOf(ctx context.Context, tx store.Tx, x *run, u *journal.UsageRecord) (v *replay.Version, err error) {
	switch {
	case u.TariffHash == x.old.hash:
		return x.old.parts, nil
	case u.TariffHash == x.new.hash:
		return x.new.parts, nil
	}
	v, known := x.rates[u.TariffHash]
	if !known {
		if v, err = s.ratedBy(ctx, tx, u); err != nil {
			return nil, err
		}
		x.rates[u.TariffHash] = v
	}
	return v, nil
}

// withoutBonuses leaves of what a record was charged what its account's own money paid.
func (x *run) withoutBonuses(r Record) Record {
	bonus := func(p Refund) bool { return x.bonuses[p.Bucket] }
	r.Charges, r.Back = slices.DeleteFunc(slices.Clone(r.Charges), bonus), slices.DeleteFunc(slices.Clone(r.Back), bonus)
	return r
}
