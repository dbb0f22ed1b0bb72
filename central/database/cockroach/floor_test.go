package cockroach_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	query "meridian/central/database/db"
	"meridian/central/database/internal/seam"
	"meridian/central/database/testdb"
)

func migrateWith(t *testing.T, db *cockroach.DB, name, sql string) error {
	t.Helper()
	files := fstest.MapFS{name: {Data: []byte(sql)}}
	return db.MigrateWith(t.Context(), seam.Migration{Files: files, Lease: time.Minute, Before: func(string) {}})
}

func wasApplied(t *testing.T, db *cockroach.DB, name string) bool {
	t.Helper()
	applied, err := db.AppliedMigrations(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return slices.Contains(applied, name)
}

func TestTheReleaseIsThatOfTheProgram(t *testing.T) {
	version, err := fs.ReadFile(os.DirFS("../../.."), "cmd/meridian/cli/VERSION")
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := cockroach.ReleaseOf(string(version)); got != cockroach.ThisRelease {
		t.Errorf("VERSION is %s, but ThisRelease is %s: see docs/development/releases.md", got, cockroach.ThisRelease)
	}
}

func TestTheSchemaFloorIsObeyed(t *testing.T) {
	url := testdb.New(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := errors.Join(db.CheckFloor(t.Context()), db.Migrate(t.Context())); err != nil {
		t.Fatal(err)
	}
	floor, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
		return query.Value[int64](ctx, tx, "test", `SELECT oldest FROM schema_floor`)
	})
	if err != nil {
		t.Fatal(err)
	}
	if cockroach.Release(floor) != cockroach.PreviousRelease {
		t.Errorf("the floor is %d: add a migration that sets it to the previous release", floor)
	}

	execSQL(t, url, `UPDATE schema_floor SET oldest = oldest + 1`)
	if err := errors.Join(db.CheckFloor(t.Context()), db.Migrate(t.Context())); err != nil {
		t.Errorf("beside the next release: %v", err)
	}

	execSQL(t, url, `UPDATE schema_floor SET oldest = 102`)
	const late = "migrations/9001_late.sql"
	for _, err := range []error{db.CheckFloor(t.Context()), migrateWith(t, db, late, `SELECT 1`)} {
		if !errors.Is(err, cockroach.ErrMigration) || !strings.Contains(err.Error(), "needs 1.2.0 or later") {
			t.Errorf("below the floor: %v", err)
		}
	}
	if wasApplied(t, db, late) {
		t.Error("a release below the floor has migrated the database")
	}
}

func TestAMigrationWaitsForItsSteps(t *testing.T) {
	url := testdb.New(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	const name, sql = "migrations/9001_drop.sql", "-- after step: a\n-- after step: b\nDROP TABLE IF EXISTS roster"
	for _, x := range []struct {
		change  string
		applied bool
	}{
		{`INSERT INTO upgrade_steps VALUES ('a', '', true, true, false)`, false},
		{`INSERT INTO upgrade_steps VALUES ('b', '', true, false, false)`, false},
		{`UPDATE upgrade_steps SET finished = false, final = true WHERE name = 'b'`, false},
		{`UPDATE upgrade_steps SET finished = true`, true},
	} {
		execSQL(t, url, x.change)
		if err := migrateWith(t, db, name, sql); err != nil {
			t.Fatal(err)
		}
		if got := wasApplied(t, db, name); got != x.applied {
			t.Errorf("after %s: applied %t", x.change, got)
		}
	}
}
