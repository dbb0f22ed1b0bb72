package feed

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// A region that takes all before there is more gets a longer lead, and the short one again
// for what comes after that.
func TestLeadGrowsWhileThereIsMore(t *testing.T) {
	const least = 100
	l := lead{limit: least}
	for i, c := range []struct {
		waits, idle bool
		want        int
	}{
		{true, true, 200}, {true, true, 400}, {true, false, 350}, {false, false, 350}, {false, true, 100}, {true, false, 100},
	} {
		l.waits = c.waits
		if l.take(0, c.idle, least); l.limit != c.want {
			t.Errorf("step %d: a lead of %d, want %d", i, l.limit, c.want)
		}
	}
}

// queue is one region's changes, of kinds that need no others.
type queue struct {
	Store
	pending map[Class][]Change
	rows    []feed.Row
}

func (q *queue) Heads(context.Context) ([]Head, error) { return nil, nil }

func (q *queue) Last(context.Context, string) (uint64, error) { return uint64(len(q.rows)), nil }

func (q *queue) Waiting(context.Context) ([]string, error) {
	if len(q.pending[Urgent])+len(q.pending[Spare])+len(q.pending[Bulk]) == 0 {
		return nil, nil
	}
	return []string{"north"}, nil
}

func (q *queue) Pending(_ context.Context, _ string, class Class, limit int) ([]Change, bool, error) {
	n := min(limit, len(q.pending[class]))
	return q.pending[class][:n:n], n == limit, nil
}

func (q *queue) Number(_ context.Context, _ string, last uint64, in []Change) error {
	for i, c := range in {
		q.pending[c.Class] = q.pending[c.Class][1:]
		q.rows = append(q.rows, feed.Row{Number: last + uint64(i) + 1, ID: c.ID, Body: c.Body})
	}
	return nil
}

func (q *queue) Rows(_ context.Context, _ string, after uint64, limit int) ([]feed.Row, error) {
	return q.rows[after:min(int(after)+limit, len(q.rows))], nil
}

// However many payments there are, the bulk goes on: each change of it is passed by eight times
// its octets. A payment has 100.
func TestTheBulkHasItsTurn(t *testing.T) {
	for _, c := range []struct {
		lead, spare, bulk, octets int
		want                      string
	}{
		{1, 40, 3, 200, "16s b 16s b 8s b"},
		{1000, 40, 2, 200, "20s b 18s b 2s"}, // ten payments at once
		{10_000, 500, 3, 50_000, "500s 3b"},
	} {
		q := &queue{pending: map[Class][]Change{}}
		for range c.spare {
			q.pending[Spare] = append(q.pending[Spare], Change{Region: "north", Kind: feed.KindNAS, ID: "s", Class: Spare, Body: make([]byte, 100)})
		}
		for range c.bulk {
			q.pending[Bulk] = append(q.pending[Bulk], Change{Region: "north", Kind: feed.KindNAS, ID: "b", Class: Bulk, Body: make([]byte, c.octets)})
		}
		cfg := DefaultConfig()
		cfg.Lead = c.lead
		s := NewSequencer(cfg, direct{}, func(store.Tx) Store { return q }, slog.New(slog.DiscardHandler))
		order := ""
		for len(order) < c.spare+c.bulk {
			if _, err := s.Step(t.Context()); err != nil {
				t.Fatal(err)
			}
			rows, err := s.Rows(t.Context(), "north", uint64(len(order)), 1000)
			if err != nil || len(rows) == 0 {
				t.Fatalf("after %q: %d rows, %v", order, len(rows), err)
			}
			for _, r := range rows {
				order += r.ID
			}
		}
		if got := runs(order); got != c.want {
			t.Errorf("with a lead of %d the order is %s, want %s", c.lead, got, c.want)
		}
	}
}

// When the last changes were as many as there was room for, nothing waits any more.
func TestNothingWaitsWhenAllIsNumbered(t *testing.T) {
	first := Change{Region: "north", Kind: feed.KindNAS, ID: "a", Class: Bulk, Body: make([]byte, 10)}
	last := first
	last.ID = "b"
	q := &queue{pending: map[Class][]Change{Bulk: {first, last}}}
	cfg := DefaultConfig()
	cfg.Lead = leastSize
	s := NewSequencer(cfg, direct{}, func(store.Tx) Store { return q }, slog.New(slog.DiscardHandler))
	for i, want := range []bool{true, false} { // what follows is looked for first
		if _, err := s.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
		if len(q.rows) != 2 || s.Waits("north") != want {
			t.Errorf("step %d: %d of 2 changes have numbers, more wait: %t", i, len(q.rows), s.Waits("north"))
		}
	}
}

// runs writes "sssb" as "3s b".
func runs(s string) string {
	var out []string
	for len(s) > 0 {
		n := len(s) - len(strings.TrimLeft(s, s[:1]))
		if out = append(out, s[:1]); n > 1 {
			out[len(out)-1] = fmt.Sprint(n, s[:1])
		}
		s = s[n:]
	}
	return strings.Join(out, " ")
}
