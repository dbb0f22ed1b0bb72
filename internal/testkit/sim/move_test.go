package sim

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Reseal is one of a centre whose regions have one key.
func (r anyRing) Reseal(_, _ string, sealed, _ []byte) ([]byte, error) { return sealed, nil }

// number numbers what waits of the feed, and notes where the region's ends.
func (s *site) number() {
	s.t.Helper()
	for n := 1; n > 0; {
		var err error
		n, err = s.services.Sequencer.Step(s.t.Context())
		s.must(err)
	}
	rows, err := s.services.Regions.Feed(s.t.Context(), s.name, 0, 1000)
	s.must(err)
	s.feedLast = rows[len(rows)-1].Number
}

// talk lets the site and its centre exchange what each has for the other.
func (s *site) talk(a *authority) {
	s.t.Helper()
	for range 2 { // what the centre says to what it heard comes with the second
		s.number()
		if s.settled() {
			continue
		}
		if _, _, err := exchange(s.t, a, s, cut{-1, -1}); err != nil {
			s.t.Fatal(err)
		}
	}
}

// tick moves region time.
func (s *site) tick(seconds int64) {
	s.t.Helper()
	s.do(&command.Tick{Clocks: []int64{epochStart.UnixMicro() + seconds*1_000_000}})
}

// money is what the region has of the account's money.
func (s *site) money(account string) (n money.Amount) {
	s.log.View(func(st *fsm.State) {
		for _, v := range moneyOf(st, account) {
			n += money.Amount(v.Available)
		}
	})
	return n
}

func (s *site) serves(subscription string) (ok bool) {
	s.log.View(func(st *fsm.State) { _, ok = st.Subscription(subscription) })
	return ok
}

// A subscription moves between two real state machines and ends there, over a real link
// and the real database, whose every transaction fails at its first COMMIT. While its
// home cannot be reached nothing happens: the order waits, and the home serves.
//
//	4.00 paid in, 80 MB at 5.00 a GB used in north: 3.60 move; 100 MB in south: 3.10 come back at the end
func TestMoveOnSQL(t *testing.T) {
	cfg := cockroach.DefaultConfig()
	cfg.BeforeCommit = cockroach.FailFirstCommit
	db, err := cockroach.Open(t.Context(), testdb.Used(t), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	services, a := newCentre(t, db), newAuthority(t)
	north, south := newSite(t, services, "north"), newSite(t, services, "south")
	order := func(o feed.Order) {
		t.Helper()
		if _, err := services.Orders.Place(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	order(feed.Order{ID: "go", Subscription: "s-north", Action: feed.ActionMove, To: "south"})
	south.talk(a)
	if south.serves("s-north") || !north.serves("s-north") {
		t.Fatal("it moved though its home never heard of it")
	}
	north.talk(a)
	for i := range int64(3) {
		north.tick(300 + 100*i)
		north.talk(a)
	}
	south.talk(a)
	if north.serves("s-north") || !south.serves("s-north") {
		t.Fatalf("served in north %t, in south %t", north.serves("s-north"), south.serves("s-north"))
	}
	if n, s := north.money("a-north"), south.money("a-north"); n != 0 || s != 3_600_000 {
		t.Errorf("north has %s, south has %s; want 3.60 in south", n, s)
	}
	check := func(when string) {
		t.Helper()
		r, err := db.Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close(t.Context())
		if err := audit(t, services, r, north.report(), south.report()); err != nil {
			t.Errorf("%s: %v", when, err)
		}
	}
	check("after the move")

	south.tick(600)
	begin := epochStart.Unix() + 600
	key := fsm.ReserveKey("nas-south", "moved", "", "", "north")
	south.do(&command.Reserve{NAS: "nas-south", Key: key, SessionID: "moved", Login: "north"})
	south.do(&command.Accounting{NAS: "nas-south", SessionID: "moved", Login: "north", Status: command.Start, Event: begin, Giga: true})
	south.do(&command.Accounting{NAS: "nas-south", SessionID: "moved", Login: "north", Status: command.Stop, Event: begin + 60, Seconds: 60, Out: 100_000_000, Giga: true})
	order(feed.Order{ID: "end", Subscription: "s-north", Action: feed.ActionTerminate})
	south.talk(a)
	for i := range int64(3) {
		south.tick(700 + 100*i)
		south.talk(a)
	}
	if south.serves("s-north") || south.money("a-north") != 0 {
		t.Errorf("south serves it: %t, and has %s of its money", south.serves("s-north"), south.money("a-north"))
	}
	free, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
		list, err := db.Buckets(tx).OfAccount(ctx, "a-north")
		if err != nil {
			return 0, err
		}
		return list[0].Unleased()
	})
	if err != nil || free != 3_100_000 {
		t.Errorf("unleased %d, want 3.10: %v", free, err)
	}
	check("at the end")
}
