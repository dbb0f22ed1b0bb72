package rerating

import (
	"context"
	"fmt"
	"math"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
)

// Back is what an allowance gets back, in counts of its own.
type Back struct {
	Bucket string       `json:"bucket"`
	Unit   journal.Unit `json:"unit"`
	Counts int64        `json:"counts"`
	Period int64        `json:"period,omitempty"` // start of the one that it was taken from, Unix seconds
	Lost   string       `json:"lost,omitempty"`   // why it cannot come back, "" = it does
}

// silent is how long a session without an ending is taken to go on after its newest
// record, in microseconds.
const silent = 24 * 3600 * 1_000_000

// endings marks the records after which nothing of their session comes: it has ended, or
// had been silent for long by an instant; and those after which another version rates it.
func endings(list []Record, heard int64) {
	newest, by := map[journal.SessionKey]uint32{}, map[place]uint32{}
	for i := range list {
		if e := list[i].Entry; e.Kind == journal.KindUsage {
			newest[e.Session] = max(newest[e.Session], e.Usage.Number)
			by[place{e.Session, e.Usage.Number}] = e.Usage.OfferingVersion
		}
	}
	for i := range list {
		e := list[i].Entry
		over := e.Usage.TerminateCause != 0 || e.Quantity > 0 || e.At < heard // a sale of events is one record
		list[i].Last = e.Kind == journal.KindUsage && e.Usage.Number == newest[e.Session] && over
		next, known := by[place{e.Session, e.Usage.Number + 1}]
		list[i].Left = known && next != e.Usage.OfferingVersion
	}
}

// units is what allowances get back with a record: what was taken too much of its session
// until then, without what corrections have told before, by whatever version. What they
// gave back beyond it stays given, and is counted.
func (x *run) units(rec *Record, back []replay.Paid, made []Correction) (out []Back) {
	for _, p := range back {
		n := p.Amount
		for i := range made {
			if made[i].Session != rec.Entry.Session {
				continue
			}
			for _, u := range made[i].Units {
				if u.Bucket == p.Bucket {
					n -= u.Counts
				}
			}
		}
		if n > 0 {
			out = append(out, Back{Bucket: p.Bucket, Unit: p.Unit, Counts: n})
		} else if n < 0 && rec.Last {
			x.report.UnitsShort = plus(x.report.UnitsShort, p.Unit, -n)
		}
	}
	return out
}

func plus(sums map[journal.Unit]int64, unit journal.Unit, n int64) map[journal.Unit]int64 {
	if sums == nil {
		sums = map[journal.Unit]int64{}
	}
	sums[unit] += n
	return sums
}

// addUnits counts what allowances get back.
func (x *run) addUnits(l *Line, list []Correction) {
	for i := range list {
		for _, u := range list[i].Units {
			l.Units = append(l.Units, u)
			if u.Lost == "" {
				x.report.UnitsBack = plus(x.report.UnitsBack, u.Unit, u.Counts)
			} else {
				x.report.UnitsLost = plus(x.report.UnitsLost, u.Unit, u.Counts)
			}
		}
	}
}

// Why counts of an allowance cannot come back.
const (
	lostUnknown = "the centre has no record of the balance"
	lostEpoch   = "the balance ended with its region's epoch"
	lostPeriod  = "the allowance period that it was taken from has ended"
	lostExpired = "the balance has expired"
	lostMany    = "the account has too many later entries to determine whether the balance is still valid"
)

// lost finds the period of what comes back to allowances, and says of what cannot come
// back why. An allowance that has ended gets nothing, nor does the next period's.
func (s *Service) lost(ctx context.Context, tx store.Tx, x *run, account string, list []Correction) error {
	var ids []string
	for i := range list {
		for _, u := range list[i].Units {
			ids = append(ids, u.Bucket)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	states, err := s.Buckets(tx).Load(ctx, ids)
	if err != nil {
		return fmt.Errorf("read buckets: %w", err)
	}
	const year = 366 * 24 * 3600 * 1_000_000
	entries, err := ledger.Outline(ctx, s.Ledger(tx), account, max(x.From-year, 0), math.MaxInt64, MaxEntries+1)
	if err != nil {
		return fmt.Errorf("read entries: %w", err)
	}
	for i := range list {
		for k := range list[i].Units {
			u := &list[i].Units[k]
			if u.Lost, err = s.standing(ctx, tx, x, states, u); err != nil {
				return err
			}
			if u.Lost != "" {
				continue
			}
			if len(entries) > MaxEntries {
				u.Lost = lostMany
				continue
			}
			u.Period, u.Lost = lives(entries, list[i].Place, u.Bucket)
		}
	}
	return nil
}

// standing says why a bucket takes nothing back, as far as its own row tells.
func (s *Service) standing(ctx context.Context, tx store.Tx, x *run, states []buckets.State, u *Back) (string, error) {
	for i := range states {
		b := &states[i]
		if b.ID != u.Bucket || b.Unit != u.Unit {
			continue
		}
		if !b.Given || b.Home == "" {
			return lostUnknown, nil
		}
		epoch, err := s.epoch(ctx, tx, x, b.Home)
		if err != nil {
			return "", err
		}
		if b.Lease(b.Home, epoch) == nil {
			return lostEpoch, nil
		}
		return "", nil
	}
	return lostUnknown, nil
}

// lives finds the period from which a bucket paid for a record, among the entries of its
// account, and whether it goes on as far as the centre has heard.
func lives(entries []ledger.Record, at ledger.Place, bucket string) (period int64, lost string) {
	known := false
	for i := range entries {
		e := entries[i].Entry
		if e == nil || e.Bucket != bucket || entries[i].Region != at.Region || entries[i].Epoch != at.Epoch {
			continue
		}
		start, err := journal.PeriodOf(e.Ref)
		switch {
		case err != nil:
		case e.Kind == journal.KindGiven && entries[i].Seq < at.Seq:
			period, known = start, true
		case e.Kind == journal.KindGiven && start != period:
			return period, lostPeriod
		case e.Kind == journal.KindExpired && entries[i].Seq > at.Seq && journal.ReadActed(e.Detail).Threshold == "":
			lost = lostExpired
		}
	}
	if !known {
		return 0, lostUnknown
	}
	return period, lost
}
