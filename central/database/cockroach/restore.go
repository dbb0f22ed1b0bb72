package cockroach

import (
	"context"
	"io/fs"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

// AppliedMigrations lists the migrations that the database has had.
func (db *DB) AppliedMigrations(ctx context.Context) ([]string, error) {
	return store.Read(ctx, db, "migrations.list", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return Query(ctx, tx, "read schema_migrations", pgx.RowTo[string], `SELECT name FROM schema_migrations ORDER BY name`)
	})
}

// KnowsMigration reports whether this program has a migration that AppliedMigrations listed.
func KnowsMigration(name string) bool {
	_, err := fs.Stat(migrationFiles, name)
	return err == nil
}

// EndSignIns deletes all console sessions and sign-in links. A restored database has some that
// were ended or used after its backup.
func EndSignIns(ctx context.Context, tx store.Tx) error {
	_, err := Exec(ctx, tx, "end all sign-ins", `DELETE FROM staff_tickets`)
	return err
}

// ForgetServers deletes the servers' addresses and their copy of the regions' keys, for a copy that becomes a sandbox.
func ForgetServers(ctx context.Context, tx store.Tx) error {
	if _, err := Exec(ctx, tx, "forget the servers", `DELETE FROM centre_servers`); err != nil {
		return err
	}
	_, err := Exec(ctx, tx, "forget the regions' keys", `DELETE FROM region_keys`)
	return err
}
