package cockroach_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/database/internal/seam"
	"meridian/central/database/testdb"
)

func TestMigrationsReportTheirProgress(t *testing.T) {
	var log strings.Builder
	cfg := cockroach.DefaultConfig()
	cfg.MigrationLog = slog.New(slog.NewTextHandler(&log, nil))
	db := open(t, testdb.New(t), cfg)
	files := fstest.MapFS{}
	for _, name := range []string{"x", "y"} {
		files["migrations/"+name+".sql"] = &fstest.MapFile{Data: []byte("CREATE TABLE " + name + " (n INT8 PRIMARY KEY)")}
	}
	for range 2 { // the second run has nothing to do
		if err := db.MigrateWith(t.Context(), seam.Migration{Files: files, Lease: time.Minute, Before: func(string) {}}); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []string{"done=1 total=2", "done=2 total=2"} {
		if strings.Count(log.String(), `"migrating the schema" `+step) != 1 {
			t.Errorf("want %s once in:\n%s", step, &log)
		}
	}
}

func TestMigrationsStopAtARefusalUnlessAsked(t *testing.T) {
	for _, past := range []bool{false, true} {
		cfg := cockroach.DefaultConfig()
		cfg.MigratePastRefusals = past
		db := open(t, testdb.New(t), cfg)
		const refused = `ALTER TABLE absent ADD COLUMN IF NOT EXISTS n INT8`
		err := migrateFiles(t, db, refused, refused, `CREATE TABLE last (n INT8 PRIMARY KEY)`)
		if err == nil || !strings.Contains(err.Error(), "a.sql") || strings.Contains(err.Error(), "b.sql") != past {
			t.Errorf("past refusals %t: %v", past, err)
		}
	}
}
