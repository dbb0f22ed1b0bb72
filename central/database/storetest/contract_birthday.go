package storetest

import (
	"testing"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
)

// testBirthday: the day on which a customer was born, without the year, reaches the home's
// feed with the subscription, when it is sold and when it changes.
func testBirthday(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	for _, c := range []struct {
		name, day string
		code      fault.Code // "" = it is taken
	}{
		{"s-u1", "02-29", ""},
		{"s-u1", "02-29", ""}, // again: nothing changes
		{"s-u1", "02-30", fault.Invalid},
		{"s-u1", "1990-12-31", fault.Invalid},
		{"s-u1", "31.12.", fault.Invalid},
		{"s-nobody", "12-31", fault.NotFound},
		{"s-u1", "", ""},
	} {
		after, err := w.Accounts.SetBirthday(w.Ctx, accounts.NewBirthday{Subscription: c.name, Birthday: c.day})
		if c.code == "" && (err != nil || after.Birthday != c.day) || c.code != "" && !fault.Is(err, c.code) {
			t.Errorf("%s is born on %q: %+v, %v", c.name, c.day, after, err)
		}
	}
	sell := func(id, day string) error {
		_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: id, Account: "a-u1", Home: "north", Login: id, Password: "pw", Offering: "prepaid", Birthday: day})
		return err
	}
	if list := fault.List(sell("never", "13-01")); len(list) != 1 || list[0].Field != "birthday" {
		t.Errorf("a 13th month: %v", list)
	}
	w.must(sell("more", "12-31"))
	if sub := w.subscription("more"); sub.Birthday != "12-31" {
		t.Errorf("stored is %+v", sub)
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	told := map[string]string{}
	for _, r := range rows {
		entity, err := r.Decode()
		w.must(err)
		if s, ok := entity.(*feed.Subscription); ok {
			told[s.ID] += s.Birthday + ";"
		}
	}
	if told["s-u1"] != ";02-29;;" || told["more"] != "12-31;" {
		t.Errorf("the region is told %q", told)
	}
}
