package testdb

import (
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
)

// TestUsedIsEmptyAgain: the next test gets the tables of the last one without their rows,
// in whatever order they refer to each other; the migrator's keep theirs.
func TestUsedIsEmptyAgain(t *testing.T) {
	var first, second string
	t.Run("first", func(t *testing.T) {
		first = Used(t)
		conn := connect(t, first)
		for _, sql := range []string{
			`CREATE TABLE a_parent (n INT8 PRIMARY KEY)`, `CREATE TABLE b_child (n INT8 PRIMARY KEY REFERENCES a_parent (n))`,
			`CREATE TABLE c_grandchild (n INT8 PRIMARY KEY REFERENCES b_child (n))`,
			`DROP TABLE IF EXISTS schema_migrations`, `CREATE TABLE schema_migrations (n INT8 PRIMARY KEY)`,
			`INSERT INTO a_parent VALUES (1)`, `INSERT INTO b_child VALUES (1)`, `INSERT INTO c_grandchild VALUES (1)`, `INSERT INTO schema_migrations VALUES (1)`,
		} {
			if _, err := conn.Exec(t.Context(), sql); err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
		}
	})
	t.Run("second", func(t *testing.T) {
		second = Used(t)
		conn := connect(t, second)
		for table, want := range map[string]int{"a_parent": 0, "b_child": 0, "c_grandchild": 0, "schema_migrations": 1} {
			var n int
			if err := conn.QueryRow(t.Context(), "SELECT count(*) FROM "+pgx.Identifier{table}.Sanitize()).Scan(&n); err != nil || n != want {
				t.Errorf("%s has %d rows (%v), want %d", table, n, err, want)
			}
		}
		if other := Used(t); other == second {
			t.Error("two uses at once have one database")
		}
	})
	if first != second {
		t.Error("the database was not used again")
	}
	// Its tables are not those of the centre: nobody may have it after this test.
	p := running(t)
	p.free = slices.DeleteFunc(p.free, func(u used) bool {
		if u.url == first {
			if err := u.drop(); err != nil {
				t.Error(err)
			}
		}
		return u.url == first
	})
}
