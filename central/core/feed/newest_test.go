package feed

import (
	"context"
	"log/slog"
	"slices"
	"testing"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// numbered is a region's feed.
type numbered struct {
	Store
	rows []feed.Row
}

func (s *numbered) Last(context.Context, string) (uint64, error) { return uint64(len(s.rows)), nil }

func (s *numbered) NextOrder(context.Context, string, uint64) (uint64, error) { return 0, nil }

func (s *numbered) Rows(_ context.Context, _ string, after uint64, limit int) ([]feed.Row, error) {
	return slices.Clone(s.rows[after:min(int(after)+limit, len(s.rows))]), nil
}

func (s *numbered) Overtaken(_ context.Context, _ string, _ uint64, rows []feed.Row) ([]bool, error) {
	out := make([]bool, len(rows))
	for i := range rows {
		out[i] = slices.ContainsFunc(s.rows, func(r feed.Row) bool {
			return r.Kind == rows[i].Kind && r.ID == rows[i].ID && r.Version > rows[i].Version
		})
	}
	return out, nil
}

// An account that left and came back is gone in between, also for a region that is far
// behind: it would keep the old subscription, and not take the home.
func TestGoneIsNotOvertaken(t *testing.T) {
	st := &numbered{}
	add := func(kind feed.Kind, version uint64, entity any) {
		c, err := NewChange("north", kind, "s1", version, entity)
		if err != nil {
			t.Fatal(err)
		}
		st.rows = append(st.rows, feed.Row{Number: uint64(len(st.rows) + 1), Kind: kind, ID: c.ID, Version: version, Body: c.Body})
	}
	sub := feed.Subscription{ID: "s1", Account: "a1", Login: `"gone":true`}
	add(feed.KindSubscription, 1, &sub)
	gone := sub
	gone.Gone = true
	add(feed.KindSubscription, 3, &gone)
	add(feed.KindHome, 6, &feed.Home{Subscription: sub})
	add(feed.KindSubscription, 7, &sub)
	s := NewSequencer(DefaultConfig(), direct{}, func(store.Tx) Store { return st }, slog.New(slog.DiscardHandler))
	rows, err := s.Newest(t.Context(), "north", 0, 100)
	if err != nil || len(rows) != 3 || rows[0].Version != 3 || rows[0].Skipped != 1 || rows[1].Kind != feed.KindHome {
		t.Errorf("%+v, %v; want what is gone, the home and the newest", rows, err)
	}
}

// A slow line asks for few rows at once: what newer ones have overtaken is left out for it all the same.
func TestFewRowsAreTheNewest(t *testing.T) {
	st := &numbered{}
	for n := range uint64(2000) {
		st.rows = append(st.rows, feed.Row{Number: n + 1, Kind: feed.KindLease, ID: "b", Version: n + 1})
	}
	s := NewSequencer(DefaultConfig(), direct{}, func(store.Tx) Store { return st }, slog.New(slog.DiscardHandler))
	rows, err := s.Newest(t.Context(), "north", 0, 2)
	if err != nil || len(rows) != 1 || rows[0].Skipped != 1999 {
		t.Errorf("%v, %v; want the newest alone", rows, err)
	}
}
