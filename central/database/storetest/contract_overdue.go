package storetest

import (
	"testing"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
)

// testOverdue: since when an account owes an invoice reaches its home with each of its
// subscriptions, those made later too, and is taken back when it has paid.
func testOverdue(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "north")
	set := func(since int64) {
		t.Helper()
		after, err := w.Accounts.SetOverdue(w.Ctx, accounts.Overdue{Account: "a-u1", Since: since})
		w.must(err)
		if after.OverdueSince != since {
			t.Errorf("since %d, want %d", after.OverdueSince, since)
		}
	}
	rows := func() (list []feed.Subscription) {
		t.Helper()
		w.Drain()
		all, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
		w.must(err)
		for _, r := range all {
			entity, err := r.Decode()
			w.must(err)
			if s, ok := entity.(*feed.Subscription); ok && s.Account == "a-u1" {
				list = append(list, *s)
			}
		}
		return list
	}
	set(1000)
	set(1000) // says nothing new
	_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-more", Account: "a-u1", Home: "north", Login: "more", Password: "x", Offering: "prepaid"})
	w.must(err)
	newest := map[string]feed.Subscription{}
	for _, s := range rows() {
		newest[s.ID] = s
	}
	if newest["s-u1"].OverdueSince != 1000 || newest["s-more"].OverdueSince != 1000 || newest["s-u1"].Login != "u1" || len(newest["s-u1"].Password) == 0 {
		t.Errorf("the home is told %+v", newest)
	}
	before := w.subscription("s-u1").Version
	set(0)
	for _, s := range rows() {
		newest[s.ID] = s
	}
	if newest["s-u1"].OverdueSince != 0 || newest["s-more"].OverdueSince != 0 || w.subscription("s-u1").Version != before+1 || w.subscription("s-u2").OverdueSince != 0 {
		t.Errorf("after it has paid the home is told %+v", newest)
	}
	for field, in := range map[string]accounts.Overdue{"account": {Account: "nobody", Since: 1}, "since": {Account: "a-u1", Since: 1 << 40}} {
		if _, err := w.Accounts.SetOverdue(w.Ctx, in); len(fault.List(err)) != 1 || fault.List(err)[0].Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}
