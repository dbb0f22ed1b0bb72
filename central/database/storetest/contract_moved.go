package storetest

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/replication/link"
	"meridian/replication/seal"
)

// A subscription moves from north to south: nothing is leased to north from the
// execution on, nothing to south before north has released it, and then all at once,
// with the subscription and its service state.
//
//	100 paid in, 30 spent; 5 paid in while it moves; 70 returned: 75 in south
//	an allowance of 40 octets, 10 used: 30 in south
func testMoved(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	_, err := w.Accounts.SetBirthday(w.Ctx, accounts.NewBirthday{Subscription: "s-u1", Birthday: "02-29"})
	w.must(err)
	place := func(to string) error {
		_, err := w.Orders.Place(w.Ctx, feed.Order{Subscription: "s-u1", Action: feed.ActionMove, To: to})
		return err
	}
	for to, code := range map[string]fault.Code{"": fault.Invalid, "north": fault.Invalid, "nowhere": fault.NotFound} {
		if err := place(to); !fault.Is(err, code) {
			t.Errorf("to %q: %v, want %v", to, err, code)
		}
	}
	_, err = w.Orders.Place(w.Ctx, feed.Order{ID: "go", Subscription: "s-u1", Action: feed.ActionMove, To: "south"})
	w.must(err)
	e := NewEdge("north")
	octets := func(kind journal.Kind, n int64) journal.Entry {
		m := Moved(kind, "u1", n)
		m.Bucket, m.Unit, m.Detail = "north/1/3", "bytes", "own"
		return m
	}
	e.Add(Epoch(), Moved(journal.KindOrderDebit, "u1", 30), octets(journal.KindGiven, 40), octets(journal.KindExpired, 10), ended("u1", "go"))
	w.Ingest(e, e.All())
	if sub := w.subscription("s-u1"); sub.Home != "north" || sub.MovingTo != "south" || sub.Version != 3 {
		t.Errorf("after the order: %+v", sub)
	}
	w.Deposit("u1", "k2", 5)
	_, err = w.Orders.Place(w.Ctx, feed.Order{ID: "follows", Subscription: "s-u1", Action: feed.ActionDebit, Amount: 75})
	w.must(err)
	w.left("while it moves", "a-u1/cash", "north", 5, map[string]int64{"north": 70})
	for what, err := range map[string]error{
		"again": place("south"),
		"another subscription": func() error {
			_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-two", Account: "a-u1", Home: "north", Login: "two", Password: "pw", Offering: "prepaid"})
			return err
		}(),
		"another password": func() error {
			_, err := w.Accounts.SetPassword(w.Ctx, accounts.NewPassword{Subscription: "s-u1", Password: "x"})
			return err
		}(),
	} {
		if !fault.Is(err, fault.Conflict) {
			t.Errorf("%s while it moves: %v", what, err)
		}
	}
	released := journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-u1", Ref: "go", Detail: "south", State: []byte("its state")}
	e.Add(Moved(journal.KindReturned, "u1", 70), octets(journal.KindReturned, 30), released, released)
	w.Ingest(e, e.Batch(6, 7))
	w.left("returned, not released", "a-u1/cash", "north", 75, nil)
	w.left("returned, not released", "north/1/3", "north", 30, nil)
	w.Ingest(e, e.Batch(8, 9))
	if sub := w.subscription("s-u1"); sub.Home != "south" || sub.MovingTo != "" || sub.Version != 5 {
		t.Errorf("after the release: %+v", sub)
	}
	w.left("moved", "a-u1/cash", "south", 0, map[string]int64{"south": 75})
	w.left("moved", "north/1/3", "south", 0, map[string]int64{"south": 30})
	if n := w.reviews(); n != 1 {
		t.Errorf("%d entries wait for a person, want the second release", n)
	}
	_, err = w.Accounts.SetPassword(w.Ctx, accounts.NewPassword{Subscription: "s-u1", Password: "newer"})
	w.must(err)
	w.arrived()
	answer := journal.Entry{Kind: journal.KindOrder, Account: "a-u1", Subscription: "s-u1", Ref: "follows", Detail: "refused: subscription is not served here"}
	e.Add(answer) // what was under way to the old home follows the subscription
	w.Ingest(e, e.Batch(10, 10))
	answer.Detail = "executed"
	south := NewEdge("south")
	given := octets(journal.KindGiven, 40)
	taken := Moved(journal.KindOrderDebit, "u1", 75)
	taken.Ref = answer.Ref
	south.Add(Epoch(), taken, answer, given)
	w.Ingest(south, south.All())
	w.left("spent in south", "a-u1/cash", "south", 0, nil)
	w.left("given in south", "north/1/3", "south", 0, map[string]int64{"south": 70})
	if n := w.reviews(); n != 1 {
		t.Errorf("%d entries wait for a person after those of the new home", n)
	}
	o, err := inTx(w, func(ctx context.Context, tx store.Tx) (orders.Order, error) {
		o, _, err := w.Orders.FindTx(ctx, tx, "follows")
		return o, err
	})
	if err != nil || o.Region != "south" || o.Status != orders.Executed {
		t.Errorf("the order that followed: %+v, %v", o, err)
	}

	// Refused in the account's absence, told once it is back: the order comes again with it.
	_, err = w.Orders.Place(w.Ctx, feed.Order{ID: "again", Subscription: "s-u1", Action: feed.ActionBar})
	w.must(err)
	for _, x := range []struct{ account, detail, status string }{{"", "refused: subscription is not served here", orders.Open}, {"a-u1", "executed", orders.Executed}} {
		south.Add(journal.Entry{Kind: journal.KindOrder, Account: x.account, Subscription: "s-u1", Ref: "again", Detail: x.detail})
		w.Ingest(south, south.Batch(uint64(len(south.Raw)), uint64(len(south.Raw))))
		o, err := inTx(w, func(ctx context.Context, tx store.Tx) (orders.Order, error) {
			o, _, err := w.Orders.FindTx(ctx, tx, "again")
			return o, err
		})
		if err != nil || o.Status != x.status {
			t.Errorf("%s: %+v, %v", x.detail, o, err)
		}
	}
	w.CheckBooks()
}

// The region that an account moves to is closed meanwhile, so its old home is the next one. That
// has forgotten what waited there and refused what came in between: it is told all of it again,
// behind the account, and what was still on its way once, behind that.
func testMovedAndBack(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	for _, o := range []feed.Order{{ID: "waits", Action: feed.ActionBar, NotBefore: start/1_000_000 + 3600}, {ID: "go", Action: feed.ActionMove, To: "south"}, {ID: "late", Action: feed.ActionUnbar}} {
		o.Subscription = "s-u1"
		w.must(second(w.Orders.Place(w.Ctx, o)))
	}
	w.must(second(inTx(w, func(ctx context.Context, tx store.Tx) (regions.Closing, error) {
		return w.Regions.CloseTx(ctx, tx, "south", "the site burnt down")
	})))
	w.Drain()
	w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: "next", Subscription: "s-u1", Action: feed.ActionBar})))
	e := NewEdge("north")
	e.Add(Epoch(), ended("u1", "go"), journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-u1", Ref: "go", Detail: "south", State: []byte("its state")},
		journal.Entry{Kind: journal.KindOrder, Subscription: "s-u1", Ref: "late", Detail: "refused: subscription is not served here"})
	w.Ingest(e, e.All())
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	var told []string
	for _, r := range rows {
		if r.Kind == feed.KindHome || r.Kind == feed.KindOrder {
			told = append(told, r.ID)
		}
	}
	if got := strings.Join(told, " "); got != "waits go late s-u1 waits late next" {
		t.Errorf("north was told: %s", got)
	}
	for _, id := range []string{"waits", "late"} {
		e.Add(journal.Entry{Kind: journal.KindOrder, Account: "a-u1", Subscription: "s-u1", Ref: id, Detail: "executed"})
	}
	w.Ingest(e, e.Batch(5, 6))
	if got := w.order("waits") + ", " + w.order("late"); got != "bar s-u1 0 executed, unbar s-u1 0 executed" || w.reviews() != 0 {
		t.Errorf("%s, %d entries wait for a person", got, w.reviews())
	}
}

// A server that lacks a key of either region does not order the move. If the key is gone when the
// home has released the account, it takes nothing of the batch, and says why by a name: the region
// asks the next server. One that has the keys takes it. If there is none the account waits for a
// person, who has the key brought, and not all that the region sends.
func testMovedWithoutAKey(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "north")
	other, err := seal.NewRing([]seal.Key{{ID: 2, Bytes: [32]byte{2}}})
	w.must(err)
	lacks := []struct {
		region string
		ring   *seal.Ring
	}{{"north", other}, {"north", nil}, {"south", nil}}
	move := func(name string) error {
		return second(w.Orders.Place(w.Ctx, feed.Order{ID: "go" + name, Subscription: "s-" + name, Action: feed.ActionMove, To: "south"}))
	}
	for _, c := range lacks {
		held := w.Rings[c.region]
		w.Rings[c.region] = c.ring
		if err := move("u1"); !fault.Is(err, fault.Conflict) || fault.List(err)[0].Value != c.region {
			t.Errorf("ordered without a key of %s: %v", c.region, err)
		}
		w.Rings[c.region] = held
	}
	w.must(move("u1"))
	w.must(move("u2"))
	released := func(name string) journal.Entry {
		return journal.Entry{Kind: journal.KindReleased, Account: "a-" + name, Subscription: "s-" + name, Ref: "go" + name, Detail: "south", State: []byte("its state")}
	}
	e := NewEdge("north")
	e.Add(Epoch(), ended("u1", "gou1"), released("u1"))
	for _, c := range lacks {
		held := w.Rings[c.region]
		w.Rings[c.region] = c.ring
		var u *link.Unavailable
		if _, _, err := w.Regions.Ingest(w.Ctx, "north", e.All()); !errors.As(err, &u) || u.Reason != "region_key_missing" {
			t.Errorf("without a key of %s: %v", c.region, err)
		}
		w.Rings[c.region] = held
		if sub := w.subscription("s-u1"); sub.Home != "north" || sub.MovingTo != "" {
			t.Errorf("without a key of %s: %+v", c.region, sub)
		}
	}
	w.Ingest(e, e.All())
	if sub := w.subscription("s-u1"); sub.Home != "south" {
		t.Errorf("with the keys: %+v", sub)
	}
	if n := w.Regions.Stats().KeyMissing.Load(); n != 3 {
		t.Errorf("%d batches were left for want of a key, want 3", n)
	}
	e.Add(ended("u2", "gou2"), released("u2"))
	held := w.Rings["north"]
	w.Rings["north"] = other
	if _, _, err := w.Regions.Ingest(w.Ctx, "north", e.Batch(4, 5)); err == nil {
		t.Error("nobody waits for a server with the key")
	}
	w.clock.Add(60_000_000)
	w.Ingest(e, e.Batch(4, 5))
	take := func() error {
		return second(inTx(w, func(ctx context.Context, tx store.Tx) (regions.Rehomed, error) {
			return w.Regions.TakeReleaseTx(ctx, tx, ledger.Place{Region: "north", Epoch: 1, Seq: 5}, "")
		}))
	}
	if err := take(); w.reviews() != 1 || !fault.Is(err, fault.Conflict) || !strings.Contains(err.Error(), "key file") {
		t.Errorf("%d entries wait for a person, who takes one without the key: %v", w.reviews(), err)
	}
	w.Rings["north"] = held
	w.must(take())
	if sub := w.subscription("s-u2"); sub.Home != "south" {
		t.Errorf("after the key was brought: %+v", sub)
	}
	w.CheckBooks()
}

// arrived looks at what both regions are told: the old one that the subscription is
// gone, the new one its leases, then its home, with a password that opens there, and only
// then what has changed of it since.
func (w *World) arrived() {
	w.T.Helper()
	w.Drain()
	told := map[string]string{}
	for _, region := range []string{"north", "south"} {
		rows, err := w.Sequencer.Rows(w.Ctx, region, 0, 100)
		w.must(err)
		for _, r := range rows {
			entity, err := r.Decode()
			w.must(err)
			switch x := entity.(type) {
			case *feed.Lease:
				if region == "south" {
					told[region] += x.Bucket + " "
				}
			case *feed.Subscription:
				switch {
				case x.Moving == region && x.Gone:
					told["expected in "+region] += x.Login
				case x.Moving != "" || x.Gone:
					told[region] += "moving " + x.Moving + " "
				case region == "south":
					told[region] += ", changed"
				}
			case *feed.Home:
				told[region] += "home from " + x.From + " by " + x.Order + ": " + string(x.State)
				plain, err := w.Rings["south"].Open(nil, x.Subscription.Password, []byte(feed.PasswordAAD("s-u1")))
				if err != nil || string(plain) != "pw-u1" || x.Epoch != 1 || x.Subscription.Birthday != "02-29" {
					w.T.Errorf("password %q, epoch %d, birthday %s, %v", plain, x.Epoch, x.Subscription.Birthday, err)
				}
			}
		}
	}
	if login := told["expected in south"]; login != "u1" {
		w.T.Errorf("south expects the login %q", login)
	}
	if told["north"] != "moving south moving  " {
		w.T.Errorf("north was told %q", told["north"])
	}
	if want := "a-u1/cash north/1/3 a-u1/cash north/1/3 home from north by go: its state, changed"; told["south"] != want {
		w.T.Errorf("south was told %q, want %q", told["south"], want)
	}
}

// An account moves with all that it has: by one entry and one row of the new home's feed,
// with the orders of all. What has ended stays, and so do fixed addresses, which are free
// then. It comes back with a newer version than either home was told before.
func testFamilyMoved(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	for _, id := range []string{"s-old", "s-tv"} {
		_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: id, Account: "a-u1", Home: "north", Login: id, Password: "pw-" + id, Offering: "prepaid"})
		w.must(err)
	}
	_, err := w.Accounts.SetAddress(w.Ctx, accounts.NewAddress{Subscription: "s-tv", Address: "192.0.2.17"})
	w.must(err)
	for _, o := range []feed.Order{{ID: "end", Subscription: "s-old", Action: feed.ActionTerminate}, {ID: "go", Subscription: "s-u1", Action: feed.ActionMove, To: "south"}, {ID: "bar", Subscription: "s-tv", Action: feed.ActionBar}} {
		_, err := w.Orders.Place(w.Ctx, o)
		w.must(err)
	}
	answer := func(sub, order string) journal.Entry {
		return journal.Entry{Kind: journal.KindOrder, Account: "a-u1", Subscription: sub, Ref: order, Detail: "executed"}
	}
	released := journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-tv", Ref: "go", Detail: "south", State: []byte("their state")}
	e := NewEdge("north")
	e.Add(Epoch(), answer("s-old", "end"), answer("s-u1", "go"))
	w.Ingest(e, e.All())
	for id, to := range map[string]string{"s-old": "", "s-u1": "south", "s-tv": "south"} {
		if sub := w.subscription(id); sub.MovingTo != to || sub.Home != "north" {
			t.Errorf("%s moves to %q from %s, want %q", id, sub.MovingTo, sub.Home, to)
		}
	}
	late := answer("s-tv", "bar") // the order came to the old home after the release
	late.Detail = "refused: subscription is not served here"
	e.Add(released, journal.Entry{Kind: journal.KindClosed, Account: "a-u1", Subscription: "s-old"}, released, late)
	w.Ingest(e, e.Batch(4, 4)) // too early: one is not closed
	if n := w.reviews(); n != 1 || w.subscription("s-tv").Home != "north" {
		t.Errorf("released before the one that ended was closed: %d entries wait for a person, %+v", n, w.subscription("s-tv"))
	}
	w.Ingest(e, e.Batch(5, 7))
	for id, home := range map[string]string{"s-old": "north", "s-u1": "south", "s-tv": "south"} {
		if sub := w.subscription(id); sub.MovingTo != "" || sub.Home != home || sub.Address != "" {
			t.Errorf("after the move: %+v, want it in %s", sub, home)
		}
	}
	w.Subscriber("u2", "north")
	_, err = w.Accounts.SetAddress(w.Ctx, accounts.NewAddress{Subscription: "s-u2", Address: "192.0.2.17"})
	w.must(err)

	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "south", 0, 100)
	w.must(err)
	var told []string
	for _, r := range rows {
		entity, err := r.Decode()
		w.must(err)
		switch x := entity.(type) {
		case *feed.Order:
			told = append(told, "order "+x.ID)
		case *feed.Home:
			told = append(told, "state "+string(x.State))
			for _, sub := range x.All() {
				plain, err := w.Rings["south"].Open(nil, sub.Password, []byte(feed.PasswordAAD(sub.ID)))
				told = append(told, sub.ID+" "+string(plain))
				if err != nil || sub.Address != "" || w.subscription(sub.ID).Version != r.Version {
					t.Errorf("%+v in a row of version %d: %v", sub, r.Version, err)
				}
			}
		}
	}
	slices.Sort(told)
	if got := strings.Join(told, ", "); got != "order bar, s-tv pw-s-tv, s-u1 pw-u1, state their state" {
		t.Errorf("south was told: %s", got)
	}
	w.CheckBooks()
}
