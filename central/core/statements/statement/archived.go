package statement

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
)

// ArchivedEntries returns how many archived entries the line adds up. It is 0 for an ordinary line.
func (l *Line) ArchivedEntries() int64 {
	if l.Archived == nil {
		return 0
	}
	return l.Archived.Entries
}

// addArchived adds a line for each sum of archived entries. These do not count towards MaxLines, so that archiving
// never makes a statement too long.
func (s *Statement) addArchived(sums []ledger.Sum) error {
	if err := ledger.Whole(sums, s.From, s.To); err != nil {
		return err
	}
	for i := range sums {
		sum := &sums[i]
		if sum.Component != "" || sum.Unit != "" && sum.Unit != journal.Unit(s.Currency) {
			continue
		}
		if l, ok := line(sum.Record(s.Account, sum.Last).Entry); ok {
			l.Archived, l.Source = sum, "archive/"+sum.Day.Format(time.DateOnly)
			s.Lines = append(s.Lines, l)
		}
	}
	return nil
}

// RequireItems refuses a statement that has sums in place of single entries, and names the days to restore.
func (s *Statement) RequireItems() error {
	var days []time.Time
	for i := range s.Lines {
		if sum := s.Lines[i].Archived; sum != nil {
			days = append(days, sum.Day)
		}
	}
	if len(days) == 0 {
		return nil
	}
	return ledger.Archived(slices.MinFunc(days, time.Time.Compare), slices.MaxFunc(days, time.Time.Compare))
}

// StartTx returns the latest instant up to at from which a statement can begin: one that divides no archived sum.
func (s *Service) StartTx(ctx context.Context, tx store.Tx, account string, at int64) (int64, error) {
	for {
		_, sums, err := ledger.EntriesAndSums(ctx, s.Ledger(tx), account, at, at, 0)
		if err != nil || len(sums) == 0 {
			return at, err
		}
		at = sums[0].First
	}
}

// taxes returns the tax in records, archived sums and corrections. Rates change at midnight in an offering's zone,
// which can divide a sum. The result then depends on which end of the sum is taken, and is refused.
func (s *Service) taxes(
	ctx context.Context, tx store.Tx, account string, records []ledger.Record, sums []ledger.Sum,
	corrected []revenue.Charged,
) ([]revenue.Tax, error) {
	if len(sums) == 0 {
		return s.Taxes(ctx, tx, records, corrected)
	}
	early, late := slices.Clone(records), slices.Clone(records)
	for i := range sums {
		early, late = append(early, sums[i].Record(account, sums[i].First)), append(late, sums[i].Record(account, sums[i].Last))
	}
	taxes, err := s.Taxes(ctx, tx, early, corrected)
	if err != nil {
		return nil, err
	}
	other, err := s.Taxes(ctx, tx, late, corrected)
	if err == nil && !slices.Equal(taxes, other) {
		err = ledger.Archived(sums[0].Day, sums[len(sums)-1].Day)
	}
	return taxes, err
}
