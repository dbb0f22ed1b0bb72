package cockroach

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// UsageOf reads nothing of before and after the period, and needs no index by time: an
// epoch's entries are in the order of region time, so each end of it is found in a few steps.
func (t ledgerStore) UsageOf(ctx context.Context, after ledger.Place, from, to int64, limit int) (out []ledger.Record, err error) {
	newest, err := row(ctx, t.tx, "region's epoch", pgx.RowTo[int64], `SELECT epoch FROM regions WHERE name = $1`, after.Region)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err == nil {
		err = t.refuseArchivedUsage(ctx, after.Region, from, to)
	}
	for epoch := max(int64(after.Epoch), 1); err == nil && epoch <= newest && len(out) < limit; epoch++ {
		var first, end int64
		if epoch == int64(after.Epoch) {
			first = int64(after.Seq) + 1
		} else if first, err = t.reaches(ctx, after.Region, epoch, from); err != nil {
			return nil, err
		}
		if end, err = t.reaches(ctx, after.Region, epoch, to); err != nil {
			return nil, err
		}
		var list []ledger.Record
		list, err = rows(ctx, t.tx, "usage of a region", scanRecord, `SELECT region, epoch, seq, raw, hash FROM (
			(SELECT region, epoch, seq, raw, hash FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq >= $3 AND seq <= $4
				AND kind = $5 AND at_us >= $6 AND at_us < $7 AND NOT suspense ORDER BY seq LIMIT $8)
			UNION ALL (SELECT region, epoch, seq, raw, hash FROM late_entries WHERE region = $1 AND epoch = $2 AND seq >= $3
				AND kind = $5 AND at_us >= $6 AND at_us < $7 AND settled_at <> 0 AND why = '' ORDER BY seq LIMIT $8)) AS u ORDER BY seq LIMIT $8`,
			after.Region, epoch, first, end, int16(journal.KindUsage), from, to, limit-len(out))
		out = append(out, list...)
	}
	return out, err
}

// reaches is the first entry of an epoch that was written at an instant of region time or later;
// where there is none, the one after the last. What cannot be read has no time.
func (t ledgerStore) reaches(ctx context.Context, region string, epoch, at int64) (int64, error) {
	last, err := row(ctx, t.tx, "epoch's last entry", pgx.RowTo[int64], `SELECT seq FROM ledger_entries WHERE region = $1 AND epoch = $2 ORDER BY seq DESC LIMIT 1`, region, epoch)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return 0, err
	}
	low, high := int64(1), last+1
	for low < high {
		middle := low + (high-low)/2
		written, err := row(ctx, t.tx, "entry's time", pgx.RowTo[int64], `SELECT at_us FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq >= $3 AND at_us <> 0 ORDER BY seq LIMIT 1`, region, epoch, middle)
		switch {
		case errors.Is(err, store.ErrNotFound), err == nil && written >= at:
			high = middle
		case err != nil:
			return 0, err
		default:
			low = middle + 1
		}
	}
	return low, nil
}
