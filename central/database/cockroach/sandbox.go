package cockroach

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

// SandboxSince returns when the database became a sandbox's, by the sandbox's clock. It is zero for production.
func (db *DB) SandboxSince(ctx context.Context) (time.Time, error) {
	found, err := store.Read(ctx, db, "sandbox.since", func(ctx context.Context, t store.Tx) ([]time.Time, error) {
		return rows(ctx, db.in(t), "sandbox", pgx.RowTo[time.Time], `SELECT since FROM sandbox WHERE id = 1`)
	})
	if len(found) > 0 {
		return found[0].UTC(), nil
	} else if sqlState(err) == codeUndefinedTable { // meridian verify also reads the schema of an earlier release
		err = nil
	}
	return time.Time{}, err
}

// MarkSandbox makes the database a sandbox's, for good. A second call changes nothing.
func (db *DB) MarkSandbox(ctx context.Context, since time.Time) error {
	return db.Do(ctx, "sandbox.mark", func(ctx context.Context, t store.Tx) error {
		_, err := db.in(t).exec(ctx, "mark a sandbox", `INSERT INTO sandbox (id, since) VALUES (1, $1) ON CONFLICT (id) DO NOTHING`, since)
		return err
	})
}
