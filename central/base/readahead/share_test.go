package readahead_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"meridian/central/base/readahead"
)

// logTx records its statements, which all count as writes.
type logTx struct{ log []string }

func (*logTx) AfterCommit(func()) {}
func (t *logTx) Sent() int        { return len(t.log) }
func (t *logTx) Writes() int      { return len(t.log) }
func (*logTx) Pipelining() bool   { return false }
func (t *logTx) send(text string) { t.log = append(t.log, text) }

func (t *logTx) share(ctx context.Context, table, id string) error {
	return readahead.Write(ctx, t, table, []string{id}, func(ids []string) error {
		t.send(fmt.Sprint(table, ids))
		return nil
	})
}

// rowsOf returns a row for each service. The first letter of a service names its customer.
func rowsOf(services ...string) (rows []readahead.Row) {
	for _, id := range services {
		rows = append(rows, readahead.Row{id[:1], id[:1], id})
	}
	return rows
}

func TestRowsShareTheirSteps(t *testing.T) {
	t.Parallel()
	refused := errors.New("refused")
	for _, c := range []struct {
		name          string
		services      []string
		own, refusing string // the service that does so between the two steps
		want          []string
		err           error
	}{
		{name: "different customers", services: []string{"a1", "b1", "c1"},
			want: []string{"orders[a1 b1 c1]", "events[a1 b1 c1]"}},
		{name: "one customer's rows keep their order", services: []string{"a1", "a2", "b1", "a3", "b2"},
			want: []string{"orders[a1 b1]", "events[a1 b1]", "orders[a2 b2]", "events[a2 b2]", "orders[a3]", "events[a3]"}},
		{name: "a row with its own statement runs to its end", services: []string{"a1", "b1", "c1"}, own: "b1",
			want: []string{"orders[a1 b1 c1]", "own", "events[b1]", "events[a1 c1]"}},
		{name: "an error stops all rows", services: []string{"a1", "b1", "c1", "a2"}, refusing: "b1",
			want: []string{"orders[a1 b1 c1]"}, err: refused},
	} {
		tx, rows := &logTx{}, rowsOf(c.services...)
		ctx, batch := readahead.Begin(t.Context(), tx, rows)
		err := batch.Run(rows, func(i int) error {
			id := c.services[i]
			if batch.Wrote() {
				t.Errorf("%s: %s has written before its first step", c.name, id)
			}
			if err := tx.share(ctx, "orders", id); err != nil {
				return err
			}
			if !batch.Wrote() {
				t.Errorf("%s: the shared write does not count for %s", c.name, id)
			}
			switch id {
			case c.own:
				tx.send("own")
			case c.refusing:
				return refused
			}
			return tx.share(ctx, "events", id)
		})
		if !errors.Is(err, c.err) || !slices.Equal(tx.log, c.want) {
			t.Errorf("%s: sent %q with error %v, want %q with %v", c.name, tx.log, err, c.want, c.err)
		}
	}
}

func TestARowReadsWhatItsCustomerHasWritten(t *testing.T) {
	t.Parallel()
	tx, rows := &logTx{}, rowsOf("a1", "b1", "a2")
	ctx, batch := readahead.Begin(t.Context(), tx, rows)
	stored := map[string]int{"a": 0, "b": 10}
	var seen []int
	read := func(customer string) {
		n, found, err := readahead.Get(ctx, tx, "counts", readahead.Customer, customer, func(ids []string) (map[string]int, error) {
			all := map[string]int{}
			for _, id := range ids {
				all[id] = stored[id]
			}
			return all, nil
		})
		if !found || err != nil {
			t.Errorf("customer %s was not read with the batch: %v", customer, err)
		}
		seen = append(seen, n)
	}
	err := batch.Run(rows, func(i int) error {
		customer := rows[i][readahead.Customer]
		read(customer)
		err := readahead.Write(ctx, tx, "add", []string{customer}, func(ids []string) error {
			tx.send("add")
			for _, id := range ids {
				stored[id]++
			}
			return nil
		})
		read(customer)
		return err
	})
	if want := []int{0, 10, 1, 11, 1, 2}; err != nil || !slices.Equal(seen, want) {
		t.Errorf("read %v with error %v, want %v", seen, err, want)
	}
}
