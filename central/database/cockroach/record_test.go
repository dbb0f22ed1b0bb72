package cockroach_test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

func TestRecordsTheProductsStatementsAndNotTheTests(t *testing.T) {
	url := testdb.Used(t) // it may migrate, which is not to be recorded here
	dir := t.TempDir()
	t.Setenv("TEST_SQL_DIR", dir)
	db, err := cockroach.Open(t.Context(), url, cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	err = db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := cockroach.Exec(ctx, tx, "test", `INSERT INTO schema_migrations (name, checksum, applied_at)
			SELECT 'fixture' || n::TEXT, '', 0 FROM generate_series(1, 1500) AS n`)
		if err != nil {
			return err
		}
		_, err = cockroach.Exec(ctx, tx, "test", `DELETE FROM schema_migrations WHERE name LIKE 'fixture%'`)
		if err != nil {
			return err
		}
		return cockroach.EndSignIns(ctx, tx)
	})
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil {
		t.Fatal(err)
	}
	var all string
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all += filepath.Ext(name) + " " + string(text) + "\n"
	}
	signIns := regexp.MustCompile(`(?m)^\.sql central.database.cockroach.restore\.go:\d+\nDELETE FROM staff_tickets$`)
	if !signIns.MatchString(all) {
		t.Errorf("the product's statement or its place is missing:\n%s", all)
	}
	if strings.Contains(all, "schema_migrations") || strings.Contains(all, ".tx ") {
		t.Errorf("the test's own statement or transaction was recorded:\n%s", all)
	}
}
