package projection

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
)

// Generation numbers the rebuilds, from 1. It is 0 during a rebuild, which deletes rows without noting the changes.
func Generation(ctx context.Context, tx store.Tx) (int64, error) {
	return db.Value[int64](ctx, tx, "the projections' generation",
		`SELECT coalesce((SELECT CASE WHEN rebuilding OR clearing THEN 0 ELSE generation END FROM projection_state WHERE id = 1), 1)::INT8`)
}

// chargeDay is the part of a row's key by which the reports roll charges up.
type chargeDay struct {
	Day     time.Time
	Kind    string
	Account string
}

// noteCharges tells the reports' roll-ups which days of daily_charges have changed.
func noteCharges(ctx context.Context, tx store.Tx, changed []chargeDay) error {
	var usage, fees []time.Time
	since := map[string]time.Time{}
	for _, c := range changed {
		if c.Kind == string(Usage) {
			usage = append(usage, c.Day)
			continue
		}
		fees = append(fees, c.Day)
		if first, seen := since[c.Account]; !seen || c.Day.Before(first) {
			since[c.Account] = c.Day
		}
	}
	if err := corerows.NoteMonths(ctx, tx, since); err != nil {
		return err
	}
	if err := corerows.NoteDays(ctx, tx, usage, corerows.UsageChanged); err != nil {
		return err
	}
	return corerows.NoteDays(ctx, tx, fees, corerows.FeesChanged)
}

// NoteCharges tells the reports' roll-ups that all charges of some accounts now count for another region or tax.
func NoteCharges(ctx context.Context, tx store.Tx, accounts []string) error {
	changed, err := db.Rows[chargeDay](ctx, tx, "the days of accounts' charges",
		`SELECT DISTINCT day, kind, account FROM daily_charges WHERE account = ANY($1::TEXT[]) AND amount <> 0`, accounts)
	if err != nil {
		return err
	}
	return noteCharges(ctx, tx, changed)
}
