package storetest

import (
	"context"
	"slices"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

func (w *World) beginRebuild(ends uint64) error {
	return second(inTx(w, func(ctx context.Context, tx store.Tx) (regions.Opening, error) {
		return w.Regions.BeginRebuildTx(ctx, tx, "north", ends, "fire")
	}))
}

// rebuild rebuilds north after its first epoch, and returns what its feed has then.
func (w *World) rebuild() (entities []any) {
	w.T.Helper()
	w.must(w.beginRebuild(1))
	for range 2 { // the second time does nothing
		w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
			b, err := w.Regions.RebuildOfTx(ctx, tx, "north")
			if err == nil {
				_, _, err = w.Regions.ContinueRebuildTx(ctx, tx, b, "")
			}
			return err
		}))
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 1000)
	w.must(err)
	for i := range rows {
		entity, err := rows[i].Decode()
		w.must(err)
		entities = append(entities, entity)
	}
	return entities
}

// Of 100 paid in, 30 were spent. The new epoch has the other 70 before it serves, and knows how far the open session
// was recorded.
func testRebuild(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	first, next := Usage("u1", 1000), Usage("u1", 500)
	first.Usage.CumulativeIn = 1000
	next.Cut, next.Usage.Number, next.Usage.CumulativeIn = 2, 2, 1500
	e := NewEdge("north")
	e.Add(Epoch(), first, next, Moved(journal.KindOrderDebit, "u1", 30))
	w.Ingest(e, e.All())
	if err := w.beginRebuild(2); !fault.Is(err, fault.Conflict) {
		t.Errorf("a rebuild that names another epoch: %v", err)
	}
	var lease feed.Lease
	var sessions []feed.Recorded
	for _, entity := range w.rebuild() {
		switch x := entity.(type) {
		case *feed.Lease:
			lease = *x
		case *feed.Service:
			sessions = x.Sessions
		case *feed.Epoch:
			if lease.Epoch != 2 || lease.Granted != 70 || lease.InSuspense != 0 {
				t.Errorf("the epoch begins with the lease %+v, want 70 and no suspense", lease)
			}
		}
	}
	if want := []feed.Recorded{{NAS: "nas-1", ID: "sess-u1", In: 1500}}; !slices.Equal(sessions, want) {
		t.Errorf("the sessions are %+v, want %+v", sessions, want)
	}
	if welcome, refused := w.hello(e, 0, 1); refused != nil || welcome.Epoch != 2 {
		t.Errorf("a new node gets epoch %d, and the refusal %v", welcome.Epoch, refused)
	}
	if err := w.beginRebuild(1); !fault.Is(err, fault.Conflict) {
		t.Errorf("the same approval, after a node has connected: %v", err)
	}
	w.CheckBooks()
}

// Two accounts wait for their sessions to end when north is lost. One moves in the new epoch. The other's target has
// been closed, so its move fails.
func testRebuildRepeatsMoves(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	for name, to := range map[string]string{"u1": "south", "u2": "west"} {
		w.Region(to)
		w.Subscriber(name, "north")
		w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: name, Subscription: "s-" + name, Action: feed.ActionMove, To: to})))
	}
	w.Deposit("u1", "k1", 100)
	e := NewEdge("north")
	e.Add(Epoch(), ended("u1", "u1"), ended("u2", "u2"))
	w.Ingest(e, e.All())
	w.must(second(inTx(w, func(ctx context.Context, tx store.Tx) (regions.Closing, error) {
		return w.Regions.CloseTx(ctx, tx, "west", "sold")
	})))
	ids := &notedIDs{next: w.Orders.NewID}
	w.Orders.NewID = ids.new
	var moves []*feed.Order
	for _, entity := range w.rebuild() {
		if o, ok := entity.(*feed.Order); ok && o.Epoch == 2 {
			moves = append(moves, o)
		}
	}
	if len(moves) != 1 || moves[0].Subscription != "s-u1" || moves[0].To != "south" || len(ids.made) != 2 {
		t.Fatalf("of the orders %v, the new epoch gets %+v", ids.made, moves)
	}
	if got, want := w.order(ids.made[1]), "move s-u2 0 "+orders.Refused; got != want {
		t.Errorf("the move to the closed region is %q, want %q", got, want)
	}
	if sub := w.subscription("s-u2"); sub.Home != "north" || sub.MovingTo != "" {
		t.Errorf("the account that stays: %+v", sub)
	}

	anew := NewEdge("north")
	anew.Epoch = 2
	released := journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-u1", Ref: moves[0].ID, Detail: "south", State: []byte("x")}
	anew.Add(began(e, 3), ended("u1", moves[0].ID), Moved(journal.KindReturned, "u1", 100), released)
	w.Ingest(anew, anew.All())
	if sub := w.subscription("s-u1"); sub.Home != "south" || w.reviews() != 0 {
		t.Errorf("the account that moves: %+v, with %d entries for review", sub, w.reviews())
	}
	w.CheckBooks()
}

// notedIDs remembers the last two ids that a service has made.
type notedIDs struct {
	next func() string
	made []string
}

func (n *notedIDs) new() string {
	n.made = append(n.made[max(len(n.made)-1, 0):], n.next())
	return n.made[len(n.made)-1]
}
