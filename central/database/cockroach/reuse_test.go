package cockroach_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

var errUndo = errors.New("the test's transaction is rolled back")

func TestATransactionRepeatsAQueryOnlyAfterAWrite(t *testing.T) {
	db := open(t, testdb.Used(t), cockroach.DefaultConfig())
	type step func(ctx context.Context, tx store.Tx) (found []string, err error)
	query := func(sql string, args ...any) step {
		return func(ctx context.Context, tx store.Tx) ([]string, error) {
			return cockroach.Query(ctx, tx, "test", pgx.RowTo[string], sql, args...)
		}
	}
	write := func(sql string, args ...any) step {
		return func(ctx context.Context, tx store.Tx) ([]string, error) {
			_, err := cockroach.Exec(ctx, tx, "test", sql, args...)
			return nil, err
		}
	}
	customer := func(ctx context.Context, tx store.Tx) (names []string, _ error) {
		found, err := db.Accounts(tx).Customers(ctx, []string{"c"})
		for _, c := range found {
			names = append(names, c.Name)
		}
		return names, err
	}
	queuedWrite := func(ctx context.Context, tx store.Tx) ([]string, error) {
		return nil, db.Feed(tx).Hasten(ctx, "north", []string{"a"})
	}
	var (
		heads       = query(`SELECT region FROM feed_heads`)
		addHead     = write(`INSERT INTO feed_heads (region, last) VALUES ($1, 0)`, "north")
		addCustomer = write(`INSERT INTO customers (id, kind, name, created_at) VALUES ('c', 'individual', $1, 0)`, "Ann")
		addPending  = write(`INSERT INTO feed_pending (region, rank, kind, entity, version, body, account)
			VALUES ('north', 2, 'lease', 'l', 1, $1, 'a')`, []byte("{}"))
		dropHeads = query(`WITH d AS (DELETE FROM feed_heads RETURNING 1) SELECT 'x'`)
		pending   = query(`SELECT account FROM feed_pending`)
		long      = query(`SELECT lpad('', 70000, 'x') FROM feed_heads`)
		coin      = query(`SELECT region FROM feed_heads WHERE random() < 2`)
	)
	joined := func(parts ...string) step {
		return query(`SELECT coalesce(array_to_string($1::TEXT[], '|'), 'null')`, parts)
	}
	for name, c := range map[string]struct {
		steps []step
		sent  int      // without BEGIN
		want  []string // from the last step
	}{
		"a repeat":        {[]step{addHead, heads, heads}, 2, []string{"north"}},
		"a write":         {[]step{heads, addHead, heads}, 3, []string{"north"}},
		"a queued write":  {[]step{addHead, addPending, pending, queuedWrite, pending}, 5, []string{""}},
		"no parameters":   {[]step{addHead, heads, write(`DELETE FROM feed_heads`), heads}, 4, nil},
		"a write in WITH": {[]step{addHead, heads, dropHeads, heads}, 4, nil},
		"another table":   {[]step{addCustomer, customer, addHead, customer}, 3, []string{"Ann"}},
		"its own table":   {[]step{customer, addCustomer, customer}, 3, []string{"Ann"}},
		"other arguments": {[]step{joined("a", "bc"), joined("ab", "c")}, 2, []string{"ab|c"}},
		"null and empty":  {[]step{joined([]string{}...), joined()}, 2, []string{"null"}},
		"a large result":  {[]step{addHead, long, long, heads}, 4, []string{"north"}},
		"a volatile one":  {[]step{addHead, coin, coin}, 3, []string{"north"}},
	} {
		var got []string
		before := db.Statements()["test"]
		err := db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) (err error) {
			for _, step := range c.steps {
				if got, err = step(ctx, tx); err != nil {
					return err
				}
			}
			return errUndo
		})
		sent := db.Statements()["test"] - before - 1
		if !errors.Is(err, errUndo) || sent != c.sent || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q in %d statements, want %q in %d: %v", name, got, sent, c.want, c.sent, err)
		}
	}
}

func TestARepeatedQueryHasValuesOfItsOwn(t *testing.T) {
	db := open(t, testdb.Used(t), cockroach.DefaultConfig())
	type record struct {
		Filled, Empty, Absent []byte
	}
	err := db.View(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		for i := range 3 {
			got, err := cockroach.Query(ctx, tx, "test", pgx.RowToStructByName[record],
				`SELECT 'ab'::BYTEA AS filled, ''::BYTEA AS empty, NULL::BYTEA AS absent`)
			if err != nil {
				return err
			}
			if r := got[0]; string(r.Filled) != "ab" || r.Empty == nil || r.Absent != nil {
				t.Errorf("read %d: got %#v", i, r)
			}
			got[0].Filled[0] = 'x'
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
