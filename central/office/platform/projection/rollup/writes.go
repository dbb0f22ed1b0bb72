package rollup

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
)

// NoteWritten records that a transaction writes some days or months of a roll-up. Call it after State.Save.
func NoteWritten(ctx context.Context, tx store.Tx, name string, days []time.Time) error {
	_, err := db.Exec(ctx, tx, "note the written days of "+name, `INSERT INTO rollup_writes (name, day, version)
		SELECT DISTINCT r.name, t.day, r.version FROM rollups AS r, unnest($2::DATE[]) AS t (day) WHERE r.name = $1
		ON CONFLICT (name, day) DO UPDATE SET version = excluded.version`, name, days)
	return err
}

// ChangedSince returns the days or months of a roll-up that were written after one of its versions, and the days whose
// changes still wait for it.
func ChangedSince(ctx context.Context, tx store.Tx, name string, version int64) ([]time.Time, error) {
	sql := `SELECT day FROM rollup_writes WHERE name = $1 AND version > $2`
	if name != corerows.MonthsChanged { // whose changes are not days
		sql += ` UNION SELECT key::DATE FROM ` + corerows.Changes + ` AS c WHERE topic = $1`
	}
	return db.Values[time.Time](ctx, tx, "list the changed days of "+name, sql, name, version)
}
