package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// An account's subscriptions are found by id whether it has one or several, and
// whatever account they go to.
func TestSubscriptionsOfAnAccount(t *testing.T) {
	s := New()
	want := func(account string, ids ...string) {
		t.Helper()
		var have []string
		for _, sub := range s.subscriptionsOf(account) {
			have = append(have, sub.ID)
		}
		if !slices.Equal(have, ids) {
			t.Errorf("account %s has %v, want %v", account, have, ids)
		}
	}
	put := func(id, account string) {
		s.applySubscription(&feed.Subscription{ID: id, Account: account, Login: id}, 1)
	}
	put("s2", "a")
	want("a", "s2")
	put("s2", "a")
	want("a", "s2")
	put("s1", "a")
	put("s3", "a")
	want("a", "s1", "s2", "s3")
	put("s2", "b")
	want("a", "s1", "s3")
	want("b", "s2")
	put("s1", "b")
	put("s3", "b")
	want("a")
	want("b", "s1", "s2", "s3")
	put("s2", "a")
	want("a", "s2")
	want("b", "s1", "s3")
	want("c")
}

func TestOpenSessionsAreInOrder(t *testing.T) {
	sub := &Subscription{}
	all := make([]*Session, 4)
	for i := range all {
		all[i] = &Session{Key: journal.SessionKey{NAS: "n", ID: fmt.Sprint(i)}}
	}
	want := func(ids ...int) {
		t.Helper()
		var list []*Session
		for _, i := range ids {
			list = append(list, all[i])
		}
		if !slices.Equal(sub.open(), list) {
			t.Errorf("open are %v, want %v", sub.open(), list)
		}
	}
	want()
	sub.addOpen(all[1])
	want(1)
	sub.removeOpen(all[2])
	want(1)
	sub.removeOpen(all[1])
	want()
	sub.addOpen(all[2])
	sub.addOpen(all[0])
	sub.addOpen(all[3])
	sub.addOpen(all[1])
	want(0, 1, 2, 3)
	sub.removeOpen(all[2])
	sub.removeOpen(all[0])
	want(1, 3)
	sub.removeOpen(all[3])
	sub.removeOpen(all[1])
	want()
	sub.addOpen(all[3])
	sub.addOpen(all[0])
	want(0, 3)
}

// The offering of the row outlives changes of the one in force.
func TestOfferingOfTheRow(t *testing.T) {
	sub := &Subscription{Offering: "a"}
	for i, step := range []struct {
		do            func()
		sold, inForce string
	}{
		{func() {}, "a", "a"},
		{func() { sub.serve("b") }, "a", "b"},
		{func() { sub.serve("c") }, "a", "c"},
		{func() { sub.setSold("d") }, "d", "c"},
		{func() { sub.serve("d") }, "d", "d"},
		{func() { sub.serve("a") }, "d", "a"},
		{func() { sub.setSold("a") }, "a", "a"},
	} {
		if step.do(); sub.sold() != step.sold || sub.Offering != step.inForce {
			t.Errorf("step %d: sold %q, in force %q; want %q, %q", i, sub.sold(), sub.Offering, step.sold, step.inForce)
		}
	}
}

func TestKeptTextsStay(t *testing.T) {
	var x texts
	var want, kept []string
	for i := range 5000 {
		text := strings.Repeat(fmt.Sprint(i), i%40)
		want, kept = append(want, text), append(kept, x.keep(text))
	}
	if !slices.Equal(kept, want) {
		t.Error("a text that was kept has changed")
	}
}
