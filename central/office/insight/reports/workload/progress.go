package workload

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

// Probe is a statement that says whether the centre's background work has reached a count.
type Probe string

// The probes of a growing installation.
const (
	StatusesKnown Probe = `SELECT count(*) >= $1 FROM subscription_status WHERE as_of IS NOT NULL`
	// StatusesChecked is reached with a count of 0, when no paid line is due for a check.
	StatusesChecked Probe = `SELECT count(*) <= $1 FROM subscription_status
		WHERE paid_until IS NOT NULL AND check_at <= now()`
	// Compared is reached with a count of 0, when every customer's duplicates have been looked for.
	Compared Probe = `SELECT count(*) <= $1 FROM (` + records.UncomparedSQL + `) AS c`
	// RolledUp is reached with a count of 0. A small installation has no roll-ups. It does not wait for the next
	// periodic refresh of the monthly rows, which can be hours away.
	RolledUp Probe = `SELECT count(*) <= $1 FROM rollups WHERE walk IS NOT NULL
		OR EXISTS (SELECT 1 FROM rollup_changes WHERE topic <> '` + corerows.MonthsStale + `')`
)

// FeesProjected counts the fees of an account and of those after it. The id must need no quoting.
func FeesProjected(account string) Probe {
	return Probe(`SELECT count(*) >= $1 FROM daily_charges WHERE kind = 'fee' AND account >= '` + account + `'`)
}

// Reached runs the probe.
func (p Probe) Reached(ctx context.Context, database store.Runner, count int) (bool, error) {
	return store.Read(ctx, database, "bench.probe", func(ctx context.Context, tx store.Tx) (bool, error) {
		return db.Value[bool](ctx, tx, "see how far the centre is", string(p), count)
	})
}
