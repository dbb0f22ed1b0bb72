package cockroach_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	officedb "meridian/central/database/db"
	"meridian/central/database/internal/seam"
	"meridian/central/database/testdb"
)

func TestSQLForBothServers(t *testing.T) {
	url := testdb.New(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	execSQL(t, url, `CREATE TABLE numbered (number INT8 PRIMARY KEY, rest INT8)`)
	t.Run("spread", func(t *testing.T) { checkSpread(t, db, url) })
	t.Run("counter", func(t *testing.T) { checkCounter(t, db, url) })
	t.Run("per key", func(t *testing.T) {
		execSQL(t, url, `INSERT INTO numbered (number, rest) SELECT 1000 + i, mod(i, 150) FROM generate_series(0, 599) AS i`)
		var keys [][]any
		var want []int64
		for rest := range int64(150) { // more than one statement takes
			keys, want = append(keys, []any{rest}), append(want, 1150+rest, 1300+rest)
		}
		type row struct{ Number int64 }
		rows, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) ([]row, error) {
			return officedb.PerKey[row](ctx, tx, "test", `SELECT number FROM numbered WHERE rest = ? AND number < $1 ORDER BY number DESC LIMIT 2`, keys, 1450)
		})
		got := officedb.Column(rows, func(r row) int64 { return r.Number })
		slices.Sort(got)
		slices.Sort(want)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %v: %v", got, err)
		}
	})
	t.Run("matching", func(t *testing.T) {
		execSQL(t, url, `INSERT INTO customer_terms (word, other, customer) VALUES ('ann', 'lee', '1'), ('ann', 'lee', '2'), ('bob', 'ray', '3')`)
		hit, miss := []string{"ann", "k"}, []string{"bob", "s"}
		for _, c := range []struct {
			keys [][]string
			want []int
		}{{nil, nil}, {[][]string{hit}, []int{0}}, {[][]string{miss}, nil},
			{[][]string{miss, hit, miss, hit}, []int{1, 3}}} { // one key is asked as on CockroachDB
			got, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) ([]int, error) {
				return officedb.Matching(ctx, tx, "test", `SELECT other FROM customer_terms WHERE word = ? AND other >= ? ORDER BY other LIMIT 1`, c.keys)
			})
			if err != nil || !slices.Equal(got, c.want) {
				t.Errorf("%v: got %v: %v", c.keys, got, err)
			}
		}
	})
	t.Run("overtaken", func(t *testing.T) {
		execSQL(t, url, `INSERT INTO feed_rows (region, number, kind, entity, version, body)
			SELECT 'north', n, 'lease', entity, n, '' FROM unnest(ARRAY['a', 'b', 'a', 'c', 'b', 'c']) WITH ORDINALITY AS t (entity, n)`)
		got, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) ([]bool, error) {
			page, err := db.Feed(tx).Rows(ctx, "north", 0, 4)
			if err != nil {
				return nil, err
			}
			return db.Feed(tx).Overtaken(ctx, "north", 5, page)
		})
		// The rows are overtaken within the page, after it, never, and too late.
		if err != nil || !slices.Equal(got, []bool{true, true, false, false}) {
			t.Errorf("got %v: %v", got, err)
		}
	})
	t.Run("lagging", func(t *testing.T) {
		now, err := store.Read(t.Context(), db, "test", cockroach.Origin)
		if err != nil || now == "" {
			t.Fatalf("the origin is %q: %v", now, err)
		}
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
			past, err := store.Read(t.Context(), cockroach.Lagging(db), "test", cockroach.Origin)
			if past == now {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("the origin was %q, and is %q: %v", past, now, err)
			}
		}
		if err := cockroach.Lagging(db).Do(t.Context(), "test", cockroach.EndSignIns); err == nil {
			t.Error("a lagging transaction wrote")
		}
	})
}

// checkSpread replaces the indexes as on CockroachDB, where Migrate has already done so.
func checkSpread(t *testing.T, db *cockroach.DB, url string) {
	definitions := func() []string {
		all, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) ([]string, error) {
			return cockroach.Query(ctx, tx, "test", pgx.RowTo[string], `SELECT indexdef FROM pg_catalog.pg_indexes WHERE schemaname = 'public'`)
		})
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	unnamed := func(all []string) []string {
		return slices.Sorted(slices.Values(officedb.Column(all, func(d string) string { return strings.Replace(d, "_spread ON", " ON", 1) })))
	}
	before := definitions()
	execSQL(t, url, `CREATE INDEX IF NOT EXISTS payments_at_spread ON payments (at_us, id)`) // a run that died before the drop
	for range 2 {
		if err := db.MigrateWith(t.Context(), seam.Migration{Files: os.DirFS("."), Lease: time.Minute,
			Before: func(string) {}, SpreadOnPostgres: true}); err != nil {
			t.Fatal(err)
		}
	}
	after := definitions()
	if !slices.Equal(unnamed(before), unnamed(after)) {
		t.Errorf("the indexes were\n%q\nand are\n%q", before, after)
	}
	for _, name := range []string{"payments_at", "audit_log_unsealed", "webhook_deliveries_by_time"} {
		if !strings.Contains(strings.Join(after, "\n"), " "+name+"_spread ON") {
			t.Errorf("%s is not spread", name)
		}
	}
}

func checkCounter(t *testing.T, db *cockroach.DB, url string) {
	take := func(then error) (int64, error) {
		return store.Run(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
			n, err := corerows.NextNumber(ctx, tx, "numbered")
			if err == nil {
				_, err = cockroach.Exec(ctx, tx, "test", `INSERT INTO numbered (number) VALUES ($1)`, n)
			}
			return n, errors.Join(err, then)
		})
	}
	execSQL(t, url, `INSERT INTO numbered (number) VALUES (7)`) // from before the counter
	if _, err := take(errors.ErrUnsupported); !errors.Is(err, errors.ErrUnsupported) {
		t.Fatal(err)
	}
	taken := make(chan int64)
	for range 6 {
		go func() {
			n, err := take(nil)
			if err != nil {
				t.Error(err)
			}
			taken <- n
		}()
	}
	got := []int64{<-taken, <-taken, <-taken, <-taken, <-taken, <-taken}
	if slices.Sort(got); !slices.Equal(got, []int64{8, 9, 10, 11, 12, 13}) {
		t.Errorf("the numbers are %v", got)
	}
	execSQL(t, url, `INSERT INTO numbered (number) VALUES (14)`) // from a server of the release before
	if n, err := take(nil); n != 15 || err != nil {
		t.Errorf("after 14 comes %d: %v", n, err)
	}
}
