package integration_test

import (
	"crypto/rand"
	"io"
	"testing"
	"time"

	"meridian/central/core"
	"meridian/central/core/access"
	"meridian/central/core/feed"
	"meridian/central/core/regions/recovery"
	"meridian/internal/testkit/sim/memstore"
	"meridian/replication/link"
)

type centre struct {
	*core.Services
	t  *testing.T
	db *memstore.Store
}

// newCentre has one region, whose feed is empty.
func newCentre(t *testing.T) centre {
	t.Helper()
	db := memstore.NewFailingFirstCommits()
	c := centre{core.NewServices(db, core.Deps{Now: time.Now, NewID: rand.Text, Sealer: core.Rings{}, Feed: feed.DefaultConfig()}), t, db}
	if _, err := c.Registry.Create(t.Context(), "north"); err != nil {
		t.Fatal(err)
	}
	return c
}

// addRow numbers one more feed row.
func (c centre) addRow() {
	c.t.Helper()
	if _, err := c.Access.Bootstrap(c.t.Context(), rand.Text(), access.HashToken(rand.Text())); err != nil {
		c.t.Fatal(err)
	}
	if n, err := c.Sequencer.Step(c.t.Context()); err != nil || n != 1 {
		c.t.Fatalf("numbered %d rows: %v", n, err)
	}
}

func (c centre) hello(applied uint64, inventory bool) (link.Welcome, *link.Refused) {
	c.t.Helper()
	w, refused, err := c.Recovery.Hello(c.t.Context(), "north", link.Hello{Epoch: 1, LastSeq: 1, FeedVersion: applied, HasInventory: inventory})
	if err != nil {
		c.t.Fatal(err)
	}
	return w, refused
}

// restored sends one row, and goes back to before it.
func restored(t *testing.T) centre {
	t.Helper()
	c := newCentre(t)
	c.db.Backup()
	c.addRow()
	if rows, err := c.Recovery.Feed(t.Context(), "north", 0, 10); err != nil || len(rows) != 1 {
		t.Fatalf("sent %d rows: %v", len(rows), err)
	}
	if w, refused := c.hello(1, true); w.WantsInventory || refused != nil {
		t.Fatalf("before the restore: %+v, %v", w, refused)
	}
	c.db.Restore()
	return c
}

func TestRestoreIsFoundAlthoughTheFeedHasGrownPastTheRegion(t *testing.T) {
	c := restored(t)
	c.addRow()
	c.addRow()
	if rows, err := c.Recovery.Feed(t.Context(), "north", 1, 10); err == nil {
		t.Errorf("a stream from before the restore got %d rows", len(rows))
	}
	if w, refused := c.hello(1, true); !w.WantsInventory || refused != nil {
		t.Errorf("%+v, %v", w, refused)
	}
}

func TestReleasedNodeStaysRefusedAfterARestore(t *testing.T) {
	c := restored(t)
	for range 3 {
		if _, refused := c.hello(1, false); refused == nil {
			t.Fatal("the node was welcomed")
		}
		c.addRow()
	}
	if c.db.Findings(recovery.KindRestore, "feed") != 1 {
		t.Error("nobody is told")
	}
}

// A server of the first release sends rows without moving the mark.
func TestRowsSentByAReleasedServerAreNoRestore(t *testing.T) {
	for _, inventory := range []bool{false, true} {
		c := newCentre(t)
		c.addRow()
		rows, err := c.Regions.Feed(t.Context(), "north", 0, 10)
		if err != nil {
			t.Fatal(err)
		}
		if w, refused := c.hello(1, inventory); refused != nil || w.WantsInventory != inventory {
			t.Fatalf("%+v, %v", w, refused)
		}
		page := []byte(`[{"kind":"operator","id":"` + rows[0].EntityID + `","version":1,"body":` + string(rows[0].Body) + `}]`)
		err = c.Recovery.Inventory(t.Context(), "north", link.Hello{Epoch: 1, FeedVersion: 1}, func() (next []byte, _ error) {
			if next, page = page, nil; next == nil {
				return nil, io.EOF
			}
			return next, nil
		})
		w, refused := c.hello(1, inventory)
		if found := c.db.Findings(recovery.KindRestore, "") + c.db.Findings(recovery.KindStaff, ""); err != nil ||
			refused != nil || w.WantsInventory || w.FeedLast != 1 || found != 0 {
			t.Errorf("inventory %t: %+v, %v, %v, %d findings", inventory, w, refused, err, found)
		}
	}
}
