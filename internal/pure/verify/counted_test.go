package verify

import (
	"testing"

	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A record goes on where the one before it ended, by whatever version of the offering;
// at nothing by one that counts otherwise, and of a session by another offering.
func TestWhereACountGoesOn(t *testing.T) {
	a := &audit{prices: map[offeringKey]*price{}}
	for i := range 4 {
		u := tariff.Usage{Name: "c", Unit: tariff.Bytes}
		if i == 3 {
			u.Unit = tariff.Seconds
		}
		for _, id := range []string{"o", "other"} {
			a.prices[offeringKey{id, uint32(i + 1)}] = &price{usage: &u, components: []tariff.Usage{u}}
		}
	}
	w := &walk{a: a}
	last := rating.State{Quantity: 100, Charged: 50}
	for _, c := range []struct {
		id      string
		version uint32
		have    rating.State
		ok      bool // goes on with a count, with a session's numbers, with its parts
	}{
		{"o", 2, last, true},
		{"o", 2, rating.State{Quantity: 100, Charged: 40}, false},
		{"o", 3, last, true},
		{"o", 3, rating.State{Quantity: 100, Charged: 40}, false},
		{"o", 3, rating.State{Quantity: 99, Charged: 50}, false},
		{"o", 3, rating.State{}, false},
		{"o", 1, last, true},
		{"o", 4, rating.State{}, true}, // of seconds
		{"o", 9, rating.State{}, true}, // not known
		{"other", 2, last, false},
		{"other", 2, rating.State{}, true},
	} {
		to := offeringKey{c.id, c.version}
		if got := w.wentOnCounted(countedKey{offering: "o", component: "c"}, to, countedState{State: last, version: 2}, c.have) == c.have; c.id == "o" && got != c.ok {
			t.Errorf("version %d goes on with a count from %+v: %v, want %v", c.version, c.have, got, c.ok)
		}
		if c.id == "o" && c.version == 2 { // the same version: priceRecord does not ask
			continue
		}
		by := offeringKey{"o", 2}
		for name, s := range map[string]*ledgerSession{
			"numbers": {offering: by, after: last},
			"parts":   {offering: by, parts: map[string]partState{"c": {State: last, by: by}}},
		} {
			if got := w.wentOn(s, to, "c", c.have) == c.have; got != c.ok {
				t.Errorf("%s version %d goes on with a session's %s from %+v: %v, want %v", c.id, c.version, name, c.have, got, c.ok)
			}
		}
	}
}
