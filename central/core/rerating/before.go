package rerating

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// day is how long before a run's time the last record is looked for by which another
// version had left a session whose price follows from its quantity: one that is online
// writes a record an hour, unless a region's policy says more.
const day = 24 * 3600 * 1_000_000

// before reads the entries on which those of the run's time stand: of sessions that had
// begun before, from their first record on, and of what is counted by period from the
// period's beginning on. What is corrected as a whole may end in the run's time without a record.
func (s *Service) before(ctx context.Context, tx store.Tx, x *run, account string, entries []ledger.Record) ([]ledger.Record, error) {
	if x.change == nil || x.From == 0 {
		return nil, nil
	}
	from, whole := x.standsOn(entries), x.From
	for _, v := range []*Version{x.old, x.new} {
		for i := range v.Usage {
			if u := &v.Usage[i]; u.Counted == tariff.ByPeriod && x.change.Whole(&journal.UsagePart{Component: u.Name, Period: 1}) {
				begin, _ := v.plan.Around(u.CountedEvery(), true, x.From/1_000_000, x.From/1_000_000)
				whole = min(whole, begin*1_000_000)
			}
		}
	}
	if whole < x.From { // whose sessions may have begun before, and be over
		list, err := s.between(ctx, tx, x, account, max(whole, 0), x.From)
		if err != nil {
			return nil, err
		}
		from = min(from, whole)
		for i := range list {
			if e := list[i].Entry; e.Kind == journal.KindUsage && e.Usage.Number > 1 && x.rated(e) {
				from = min(from, e.Session.Start*1_000_000)
			}
		}
	}
	for _, from := range []int64{from, max(from, x.From-day)} {
		if from >= x.From {
			break
		}
		list, err := s.between(ctx, tx, x, account, max(from, 0), x.From)
		if err != nil || len(list) <= MaxEntries {
			x.since = min(x.since, from)
			return list, err
		}
	}
	return nil, nil // the records that hang on them are skipped, and counted
}

// standsOn is when began what the entries of the run's time go on with, Unix microseconds.
func (x *run) standsOn(entries []ledger.Record) int64 {
	from, seen := x.From, map[any]bool{}
	first := func(k any) bool {
		again := seen[k]
		seen[k] = true
		return !again
	}
	for i := range entries {
		e := entries[i].Entry
		if e == nil || e.Kind != journal.KindUsage || e.Usage.Offering != x.Offering && x.plays == nil {
			continue
		}
		if x.plays != nil { // of the period in which it was used
			from = min(from, e.Usage.From*1_000_000)
		}
		if first(e.Session) && e.Usage.Number > 1 && (x.rated(e) || x.follows(e) || x.plays != nil) {
			if from = min(from, x.From-day); len(e.Usage.Parts) > 0 || x.new.falls || x.plays != nil {
				from = min(from, e.Session.Start*1_000_000)
			}
		}
		for k := range e.Usage.Parts {
			if p := &e.Usage.Parts[k]; p.Period != 0 && first(leastRef(e, p)) && p.Before != (rating.Tally{}) {
				from = min(from, p.Period*1_000_000)
			}
		}
	}
	return from
}

// hear notes up to when all that an account used is in the ledgers of some regions: no session that was
// silent since goes on, and no period that ended before is used any more.
func (s *Service) hear(ctx context.Context, tx store.Tx, x *run, regions []string) error {
	x.heard = min(x.now.UnixMicro()-silent, x.To)
	slices.Sort(regions)
	for _, region := range slices.Compact(regions) {
		r, err := s.Places(tx).Get(ctx, region, false)
		if err != nil {
			return fmt.Errorf("read region %s: %w", region, err)
		}
		if r.ClosedUntil != 0 && !r.Revoked {
			x.heard = min(x.heard, r.ClosedUntil*1_000_000)
		}
	}
	return nil
}

// counts tells whether an entry is a record of the offering that counts by period.
func counts(x *run, e *journal.Entry) bool {
	return e.Kind == journal.KindUsage && e.Usage.Offering == x.Offering && slices.ContainsFunc(e.Usage.Parts, func(p journal.UsagePart) bool { return p.Period != 0 })
}

// pass goes on behind a record that is not corrected. One that cannot be priced again leaves
// out what follows it in its session or period, which is counted then.
func (s *Service) pass(ctx context.Context, tx store.Tx, x *run, rec *Record) (err error) {
	switch e := rec.Entry; {
	case x.change == nil || e.Kind != journal.KindUsage:
		return nil
	case !x.rated(e):
		if x.follows(e) { // what comes to it is known
			if e.At < x.From {
				x.after(e)
			}
			return nil
		}
		if counts(x, e) {
			return s.over(ctx, tx, x, rec)
		}
		return nil
	case len(e.Usage.Parts) > 0:
		if _, _, err = x.change.Record(e, rec.Paid, false); errors.Is(err, ErrRecord) {
			err = x.passParts(e, rec.Paid)
		}
	default:
		_, err = x.plain(rec)
	}
	if errors.Is(err, ErrRecord) {
		return nil
	}
	return err
}

// passParts goes on with what can be of a record on which others stand, where not all before it was read:
// with its session, if that is there, without periods that are over; else with the periods.
func (x *run) passParts(e *journal.Entry, paid []replay.Paid) (err error) {
	for _, session := range []bool{true, false} {
		rest, usage := *e, *e.Usage
		usage.Parts = slices.DeleteFunc(slices.Clone(usage.Parts), func(p journal.UsagePart) bool {
			return p.Period == 0 && !session || p.Period != 0 && x.until(p.Component, p.Period)*1_000_000 <= x.From
		})
		if rest.Usage = &usage; len(usage.Parts) == 0 {
			continue
		}
		if _, _, err = x.change.Record(&rest, paid, false); !errors.Is(err, ErrRecord) {
			return err
		}
	}
	return err
}

// over tells the comparison where another version has left what a record is of.
func (s *Service) over(ctx context.Context, tx store.Tx, x *run, rec *Record) error {
	u := rec.Entry.Usage
	v, err := s.other(ctx, tx, x, u.OfferingVersion)
	if err != nil || v == nil || v.Hash() != u.TariffHash {
		return err
	}
	if err := x.change.Over(v, rec.Entry, rec.Paid); err != nil && !errors.Is(err, ErrRecord) {
		return err
	}
	return nil
}
