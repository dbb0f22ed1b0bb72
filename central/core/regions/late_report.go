package regions

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/journal"
)

// add takes an account's lines into a report.
func (r *LateReport) add(w *lateWork) {
	at := map[string]int{}
	line := func(bucket string, unit journal.Unit) *LateLine {
		k := bucket + "\x00" + string(unit)
		if _, ok := at[k]; !ok {
			at[k] = len(r.Lines)
			l := LateLine{Account: w.account, Bucket: bucket, Unit: unit}
			if b := w.buckets[bucket]; b != nil {
				l.Suspense, l.Back = b.suspense, b.suspense+b.in-b.out
			}
			r.Lines = append(r.Lines, l)
		}
		return &r.Lines[at[k]]
	}
	odd := 0
	for i := range w.entries {
		e := &w.entries[i]
		if e.Why != "" && odd < reportLate {
			odd++
			r.Odd = append(r.Odd, *e)
		}
		if e.Entry.Amount == 0 || e.Entry.Unit == "" {
			continue
		}
		l := line(e.Entry.Bucket, e.Entry.Unit)
		l.Lost, l.Void = l.Lost+e.Lost, l.Void+e.Void
		switch k := e.Entry.Kind; {
		case k.Spends():
			l.Spent, l.Debited = l.Spent+e.Entry.Amount, l.Debited+e.Counted
		case k.TakesIn():
			l.TakenIn, l.Credited = l.TakenIn+e.Entry.Amount, l.Credited+e.Counted
		case k == journal.KindBorrowed:
			l.Borrowed, l.Credited = l.Borrowed+e.Entry.Amount, l.Credited+e.Counted
		case k == journal.KindRepaid:
			l.Repaid += e.Entry.Amount
		case k == journal.KindReturned:
			l.Returned += e.Entry.Amount
		case k == journal.KindOverrun, k == journal.KindOwed:
			l.Owed, l.Charged = l.Owed+e.Entry.Amount, l.Charged+e.Counted
		case k == journal.KindReversed:
			l.Owed, l.Charged = l.Owed-e.Entry.Amount, l.Charged-e.Counted
		}
	}
}

// LateTx is how far an ended epoch's late ledger goes, and what parts from it.
func (s *Service) LateTx(ctx context.Context, tx store.Tx, region string, epoch uint64, forks int) (LateLedger, Closing, []Fork, error) {
	l, c, err := s.lateLedger(ctx, tx, region, epoch)
	if err != nil {
		return l, c, nil, err
	}
	list, err := s.Stores(tx).Forks(ctx, region, c.Epoch, forks)
	if err != nil {
		return l, c, nil, fmt.Errorf("list what parts from the late ledger: %w", err)
	}
	return l, c, list, nil
}

// lateFirst refuses to give back what an ended epoch had while late entries that may be
// settled are not.
func (s *Service) lateFirst(ctx context.Context, tx store.Tx, c Closing) error {
	l, err := s.Stores(tx).Late(ctx, c.Region, c.Epoch)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the late ledger of region %s, epoch %d: %w", c.Region, c.Epoch, err)
	}
	waiting, err := s.Stores(tx).LateAccounts(ctx, c.Region, c.Epoch, l.Approved, "", 1)
	if err != nil {
		return fmt.Errorf("list accounts with late entries: %w", err)
	}
	if len(waiting) > 0 {
		return fault.New(fault.Conflict, "region", c.Region, fmt.Sprintf("late entries of epoch %d up to entry %d are approved but not yet settled", c.Epoch, l.Approved),
			"settle them first (meridian ctl region late settle)")
	}
	return nil
}
