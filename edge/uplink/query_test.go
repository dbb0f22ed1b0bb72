package uplink

import (
	"context"
	"encoding/json"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/replication/link"
)

// subscribed is a region that serves subscription s, ann's, for 3 EUR a month.
func subscribed(t *testing.T, granted money.Amount) (*memory, *Uplink) {
	t.Helper()
	m := newMemory(t)
	u := newUplink(m)
	if err := u.Welcome(t.Context(), link.Welcome{Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	rows := []link.Row{}
	for _, x := range []struct {
		kind   feed.Kind
		id     string
		entity any
	}{
		{feed.KindOffering, "flat@1", &tariff.Offering{ID: "flat", Version: 1, Name: "Flat", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
			Recurring: tariff.EachDays(3*money.Micro, 30), Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}}},
		{feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(granted)}},
		{feed.KindSubscription, "s", &feed.Subscription{ID: "s", Account: "a", Login: "ann", Offering: "flat"}},
	} {
		body, err := feed.Encode(x.entity)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, link.Row{Number: uint64(len(rows) + 1), EntityKind: string(x.kind), EntityID: x.id, EntityVersion: 1, Body: body})
	}
	if err := u.Feed(t.Context(), rows); err != nil || m.state.FeedVersion != 3 {
		t.Fatalf("feed version %d, %v, %v", m.state.FeedVersion, err, u.FeedBlocked())
	}
	return m, u
}

// What the centre keeps of the wanted totals is not told again on the next stream, but by
// another leader, whose state has it at other places.
func TestWantedIsToldUntilItIsKept(t *testing.T) {
	m, u := subscribed(t, 0)
	term := uint64(3)
	u.term = func() uint64 { return term }
	m.state.Apply(&command.Accounting{NAS: "bras", SessionID: "x", Login: "ann", Status: command.Start, Event: 1_799_999_000})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var place uint64
	for _, c := range []struct {
		stream string
		before func()
		tells  int
	}{
		{"the first", func() {}, 1},
		{"it was cut before the centre had it", func() {}, 1},
		{"the centre keeps it", func() { u.WantedKept(place) }, 0},
		{"another leader", func() { term++ }, 1},
	} {
		c.before()
		u.Hello()
		if err := u.Welcome(t.Context(), link.Welcome{Epoch: 1}); err != nil {
			t.Fatal(err)
		}
		w, _ := u.Wanted(ctx)
		if len(w.Items) != c.tells {
			t.Errorf("%s: it tells %+v", c.stream, w)
		}
		place = w.Place
	}
}

// The centre asks who is online and what is left.
func TestAnswersWhoIsOnline(t *testing.T) {
	m, u := subscribed(t, 10*money.Micro)
	const now = 1_799_999_000
	m.state.Apply(&command.Accounting{NAS: "bras", SessionID: "x", Login: "ann", Status: command.Start, Event: now, FramedIP: "10.0.0.7"})
	m.state.Apply(&command.Accounting{NAS: "bras", SessionID: "x", Login: "ann", Status: command.Interim, Event: now + 60, Seconds: 60, Out: 5000, FramedIP: "10.0.0.7"})
	var live feed.Live
	if err := json.Unmarshal(u.Answer(link.Query{Kind: feed.QueryLive, Subject: "s"}), &live); err != nil {
		t.Fatal(err)
	}
	if len(live.Sessions) != 1 || live.Sessions[0] != (feed.LiveSession{SessionKey: journal.SessionKey{NAS: "bras", ID: "x", Start: now}, Login: "ann", Address: "10.0.0.7", Seen: now, Out: 5000, Seconds: 60}) {
		t.Errorf("sessions %+v", live.Sessions)
	}
	if len(live.Balances) != 1 || live.Balances[0] != (feed.LiveBalance{Bucket: "a/cash", Unit: "EUR", Free: int64(7 * money.Micro)}) {
		t.Errorf("balances %+v", live.Balances)
	}
	for _, q := range []link.Query{{Kind: feed.QueryLive, Subject: "nobody"}, {Kind: "weather", Subject: "s"}} {
		if got := u.Answer(q); got != nil {
			t.Errorf("%+v is answered %s", q, got)
		}
	}
}
