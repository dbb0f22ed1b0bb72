package rerating

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// manyLate is why quarantined usage is left of an account with very many late entries.
const manyLate = "its account has too many late entries"

// settled reads an account's entries that came after their epoch's end and count.
func (s *Service) settled(ctx context.Context, tx store.Tx, x *run, account string) error {
	x.late, x.lost, x.unsummed = nil, map[place]bool{}, map[ledger.Place]bool{}
	list, err := s.Places(tx).LateSettled(ctx, account, 0, math.MaxInt64, MaxEntries+1)
	if err != nil {
		return fmt.Errorf("read late entries: %w", err)
	}
	if x.manyLate = len(list) > MaxEntries; x.manyLate {
		x.report.Skipped[manyLate]++
		return nil
	}
	moved := origins{}
	for i := range list {
		l := &list[i]
		l.Entry = moved.join(l.Entry)
		if l.Entry.Kind == journal.KindUsage && l.Why != "" || l.Entry.Kind != journal.KindUsage && l.Counted+l.Lost == 0 {
			continue
		}
		if l.Lost > 0 {
			x.lost[place{l.Entry.Session, l.Entry.Cut}] = true
		}
		e := *l.Entry
		e.Amount, l.Entry = l.Counted, &e
		x.late, x.unsummed[l.Place()] = append(x.late, l.Record), !l.Summed
	}
	slices.SortFunc(x.late, inOrder)
	return nil
}

// inOrder is the order in which the ledger lists an account's entries.
func inOrder(a, b ledger.Record) int {
	at := func(r ledger.Record) int64 {
		if r.Entry == nil {
			return 0
		}
		return r.Entry.At
	}
	return cmp.Or(cmp.Compare(at(a), at(b)), cmp.Compare(a.Region, b.Region), cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Seq, b.Seq))
}

// between lists an account's entries in [from, to), with late ones that count; one more than
// MaxEntries at most from the ledger.
func (s *Service) between(ctx context.Context, tx store.Tx, x *run, account string, from, to int64) ([]ledger.Record, error) {
	list, err := s.Ledger(tx).EntriesOf(ctx, account, from, to, MaxEntries+1)
	if err != nil {
		return nil, fmt.Errorf("read entries: %w", err)
	}
	x.read += len(list)
	return x.withLate(joinMoved(list), from, to), nil
}

// withLate adds late entries that count to those in [from, to).
func (x *run) withLate(list []ledger.Record, from, to int64) []ledger.Record {
	n := len(list)
	for _, r := range x.late {
		if r.Entry.At >= from && r.Entry.At < to {
			list = append(list, r)
		}
	}
	if len(list) > n {
		slices.SortStableFunc(list, inOrder)
	}
	return list
}

// late prices what a report in quarantine adds to what the ledger and earlier
// corrections have of its session.
func (s *Service) late(ctx context.Context, tx store.Tx, x *run, rec *Record, made []Correction) (Priced, int64, error) {
	const before = 86400 // a session's start is told within seconds
	e := rec.Entry
	entries, err := s.Ledger(tx).EntriesOf(ctx, e.Account, max(e.Session.Start-before, 0)*1e6, x.To, MaxEntries+1)
	if err != nil {
		return Priced{}, 0, fmt.Errorf("read entries: %w", err)
	}
	if len(entries) > MaxEntries {
		rec.Odd = "its session began too many entries earlier"
		return Priced{}, 0, nil
	}
	var rated []*journal.UsageRecord // of the session
	same := func(k journal.SessionKey) bool { return near(k, e.Session) }
	if x.manyLate {
		rec.Odd = manyLate
		return Priced{}, 0, nil
	}
	entries = append(entries, x.late...)
	for i := range entries {
		o := entries[i].Entry
		if o == nil || o.Kind != journal.KindUsage || !same(o.Session) {
			continue
		}
		if o.Usage.Offering != x.Offering {
			rec.Odd = "its session was rated by another offering"
		}
		rated = append(rated, o.Usage)
	}
	if len(rated) == 0 {
		rec.Odd = "the ledger has no rated usage of its session"
	}
	if rec.Odd != "" {
		return Priced{}, 0, nil
	}
	last := rated[len(rated)-1]
	by := x.new.of(cmp.Or(last.Service, x.new.Service))
	if by.meter < 0 {
		rec.Odd = "the corrected version has no price for service " + last.Service
		return Priced{}, 0, nil
	}
	total, known := by.quantity(e.Usage.CumulativeIn+e.Usage.CumulativeOut, e.Usage.CumulativeSeconds), int64(0)
	for _, u := range rated {
		known = max(known, by.quantity(u.CumulativeIn+u.CumulativeOut, u.CumulativeSeconds))
	}
	for i := range made {
		if same(made[i].Session) {
			known = max(known, made[i].UpTo)
		}
	}
	if total <= known {
		return Priced{}, max(total, known), nil
	}
	if x.plays != nil {
		cost, played := x.lates[e]
		if !played || cost < 0 && !x.begins(e.Session) {
			rec.Odd = misplayed
			return Priced{}, total, nil
		}
		if cost < 0 {
			cost = x.backOf(rec, cost, made)
		}
		return Priced{Amount: cost}, total, nil
	}
	zone, err := x.zoneOf(by, last)
	if err != nil {
		rec.Odd = err.Error()
		return Priced{}, total, nil
	}
	cost, err := by.cost(e.Session.Start, known, total, zone)
	if errors.Is(err, ErrRecord) {
		rec.Odd, err = by.why(), nil
	}
	return Priced{Amount: cost}, total, err
}
