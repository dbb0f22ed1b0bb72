package corerows

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Entry is a stored entry of a region's ledger.
type Entry struct {
	Seq      int64
	At       int64 // region time in Unix microseconds, or 0 if the entry cannot be read
	Raw      []byte
	Suspense bool
}

// EntriesAfter returns the entries of an epoch that follow a position, in order.
func EntriesAfter(ctx context.Context, tx store.Tx, region string, epoch, seq int64, limit int) ([]Entry, error) {
	return db.Rows[Entry](ctx, tx, "read ledger entries", `SELECT seq, at_us AS at, raw, suspense FROM ledger_entries
		WHERE region = $1 AND epoch = $2 AND seq > $3 ORDER BY seq LIMIT $4`, region, epoch, seq, limit)
}

// PositionAt returns the position of the last entry that an epoch's region wrote before an instant, or 0. Region time
// never goes back, so a binary search of the primary key finds it.
func PositionAt(ctx context.Context, tx store.Tx, region string, epoch int64, at time.Time) (int64, error) {
	high, err := db.Value[int64](ctx, tx, "read an epoch's cursor",
		`SELECT seq FROM epochs WHERE region = $1 AND epoch = $2`, region, epoch)
	if err != nil {
		return 0, err
	}
	var low int64
	for low < high {
		middle := low + (high-low)/2
		next, err := db.Rows[Entry](ctx, tx, "search a ledger by time", `SELECT seq, at_us AS at FROM ledger_entries
			WHERE region = $1 AND epoch = $2 AND seq > $3 AND at_us > 0 ORDER BY seq LIMIT 1`, region, epoch, middle)
		if err != nil {
			return 0, err
		}
		if len(next) > 0 && next[0].At < at.UnixMicro() {
			low = next[0].Seq
		} else {
			high = middle
		}
	}
	return low, nil
}

// MatchingCheckpoints returns the signed checkpoints that the centre has found to match its copy of an epoch. They are
// the newest of each node and hour, from the hour of an instant on.
func MatchingCheckpoints(ctx context.Context, tx store.Tx, region string, epoch int64, at time.Time) ([][]byte, error) {
	return db.Values[[]byte](ctx, tx, "read checked checkpoints",
		`SELECT raw FROM heads_checked WHERE region = $1 AND epoch = $2 AND hour >= $3`, region, epoch, at.Unix()/3600)
}
