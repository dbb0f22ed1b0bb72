package storetest

import (
	"testing"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// testAddress: a fixed address is one subscription's in its region, and reaches its home's
// feed.
func testAddress(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	for name, region := range map[string]string{"u1": "north", "u2": "north", "u3": "south"} {
		w.Subscriber(name, region)
	}
	several := Offering("several")
	several.Profile.SessionLimit = 2
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{several})
	w.must(err)
	for _, c := range []struct {
		name, address string
		code          fault.Code // "" = it is given
	}{
		{"s-u1", "192.0.2.17", ""},
		{"s-u1", "192.0.2.17", ""}, // again: nothing changes
		{"s-u2", "192.0.2.17", fault.Exists},
		{"s-u3", "192.0.2.17", ""}, // another region's network
		{"s-u2", "192.0.2.999", fault.Invalid},
		{"s-u2", "2001:db8::1", fault.Invalid},
		{"s-u2", "224.0.0.1", fault.Invalid},
		{"s-nobody", "192.0.2.18", fault.NotFound},
		{"s-u2", "192.0.2.18", ""},
		{"s-u2", "", ""},
	} {
		after, err := w.Accounts.SetAddress(w.Ctx, accounts.NewAddress{Subscription: c.name, Address: c.address})
		if c.code == "" && (err != nil || after.Address != c.address) || c.code != "" && !fault.Is(err, c.code) {
			t.Errorf("%s gets %q: %+v, %v", c.name, c.address, after, err)
		}
	}
	sell := func(id, offering, address, since string) error {
		_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: id, Account: "a-u2", Home: "north", Login: id, Password: "pw", Offering: offering, Address: address, Since: since})
		return err
	}
	for _, c := range []struct{ id, offering, address, since, field string }{
		{"taken", "prepaid", "192.0.2.17", "", "address"},
		{"two", "several", "192.0.2.19", "", "address"},
		{"when", "prepaid", "", "last year", "since"},
		{"ok", "prepaid", "192.0.2.18", "2019-05-01T00:00:00Z", ""},
	} {
		if list := fault.List(sell(c.id, c.offering, c.address, c.since)); len(list) > 0 != (c.field != "") || len(list) > 0 && list[0].Field != c.field {
			t.Errorf("%s: %v", c.id, list)
		}
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	told := map[string]feed.Subscription{}
	for _, r := range rows {
		entity, err := r.Decode()
		w.must(err)
		if s, ok := entity.(*feed.Subscription); ok {
			told[s.ID] = *s
		}
	}
	if told["s-u1"].Address != "192.0.2.17" || told["s-u2"].Address != "" || told["ok"].Address != "192.0.2.18" || told["ok"].Since != 1556668800 {
		t.Errorf("the region is told %+v", told)
	}
}
