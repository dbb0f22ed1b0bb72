package replay

import (
	"errors"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// calls is a version by which a minute costs 0.06 home and 0.13 to mobiles; the prefixes
// of each are its own, or stand in a table.
func calls(t *testing.T, home, mobile []string, table *tariff.Table, edit func(*tariff.Offering)) *Version {
	t.Helper()
	price := func(zone string, n money.Amount) tariff.Rate {
		return tariff.Rate{Zone: zone, Price: tariff.Price{Amount: n, Per: 60}}
	}
	u := tariff.Usage{Name: "calls", Unit: tariff.Seconds, Rates: []tariff.Rate{price("home", 60_000), price("mobile", 130_000)}}
	tables := map[string]*rating.Prefixes{}
	if table != nil {
		u.Table, u.TableVersion, u.TableHash = table.ID, table.Version, table.Content()
		p, err := rating.NewTable(table)
		if err != nil {
			t.Fatal(err)
		}
		tables[u.TableKey()] = p
	} else {
		u.Destinations = []tariff.Destination{{Zone: "home", Prefixes: home}, {Zone: "mobile", Prefixes: mobile}, {Zone: "satellite", Prefixes: []string{"+88"}}}
	}
	v := version(t, func(o *tariff.Offering) {
		o.Windows, o.Allowances, o.Usage = nil, nil, []tariff.Usage{u}
		if edit != nil {
			edit(o)
		}
	})
	v, err := NewVersionBy(v.Offering, tables)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func world(version uint32, home, mobile []string) *tariff.Table {
	return &tariff.Table{ID: "world", Version: version, Destinations: []tariff.Destination{{Zone: "home", Prefixes: home}, {Zone: "mobile", Prefixes: mobile}}}
}

// By hand: 120 s cost 0.12 home and 0.26 to a mobile. Version 1 takes all of +4915 for
// mobiles; version 2 has +49152 at home, and +4916 with the mobiles.
func TestChangeFindsZonesAnew(t *testing.T) {
	home, mobile := []string{"+49", "0"}, []string{"+4915"}
	home2, mobile2 := []string{"+49", "0", "+49152"}, []string{"+4915", "+4916"}
	pack := func(zones ...string) func(*tariff.Offering) {
		return func(o *tariff.Offering) {
			o.Allowances = []tariff.Allowance{{Name: "minutes", Unit: tariff.Seconds, Amount: 600, Filter: tariff.Filter{Zones: zones}}}
		}
	}
	own, own2 := calls(t, home, mobile, nil, nil), calls(t, home2, mobile2, nil, nil)
	for _, c := range []struct {
		name         string
		old, new     *Version
		number, zone string
		more         money.Amount
		refused      string
	}{
		{"the same sorting", own, calls(t, home, mobile, nil, nil), "+491520", "mobile", 0, ""},
		{"a mobile that is at home", own, own2, "+491520", "mobile", -140_000, ""},
		{"a mobile that stays one", own, own2, "+491510", "mobile", 0, ""},
		{"home that is a mobile", own, own2, "+491600", "home", 140_000, ""},
		{"home that stays there", own, own2, "0815", "home", 0, ""},
		{"by tables", calls(t, nil, nil, world(1, home, mobile), nil), calls(t, nil, nil, world(2, home2, mobile2), nil), "+491520", "mobile", -140_000, ""},
		{"a table instead of own prefixes", own, calls(t, nil, nil, world(1, home2, mobile2), nil), "+491600", "home", 140_000, ""},
		{"a number without a rate", own, calls(t, home, mobile2, nil, func(o *tariff.Offering) { o.Usage[0].Destinations[2].Prefixes = []string{"+88", "+491"} }), "+4917", "home", 0, "no rate for calls"},
		{"a record that its version did not make", own, own2, "+491520", "home", 0, "another zone than it says"},
		{"an allowance for both zones", calls(t, home, mobile, nil, pack("home", "mobile")), calls(t, home2, mobile2, nil, pack("home", "mobile")), "+491520", "mobile", -140_000, ""},
		{"an allowance for all", calls(t, home, mobile, nil, pack()), calls(t, home2, mobile2, nil, pack()), "+491520", "mobile", -140_000, ""},
		{"an allowance for one of them", calls(t, home, mobile, nil, pack("home")), calls(t, home2, mobile2, nil, pack("home")), "+491520", "mobile", 0, "allowance minutes pays for its new zone"},
		{"it too, of a number that stays", calls(t, home, mobile, nil, pack("home")), calls(t, home2, mobile2, nil, pack("home")), "+491510", "mobile", 0, ""},
	} {
		change, err := NewChange(c.old, c.new)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		cost := money.Amount(120_000)
		if c.zone == "mobile" {
			cost = 260_000
		}
		u := &journal.UsageRecord{Number: 1, CalledStation: c.number, Parts: []journal.UsagePart{{Component: "calls", Zone: c.zone,
			Uses: []rating.Use{{Quantity: 120}}, Slices: []journal.PaidSlice{{Quantity: 120, Charged: 120, Amount: cost}}}}}
		more, _, err := change.Record(&journal.Entry{Session: journal.SessionKey{NAS: "n", ID: "x"}, Usage: u}, nil, true)
		if refused := err != nil && errors.Is(err, ErrRecord) && strings.Contains(err.Error(), c.refused); more != c.more || refused != (c.refused != "") {
			t.Errorf("%s: %s more, %v", c.name, more, err)
		}
	}
	one := calls(t, nil, nil, world(1, home, mobile), nil)
	blind, err := NewVersion(calls(t, nil, nil, world(2, home2, mobile2), nil).Offering)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := NewChange(one, blind); !errors.Is(err, ErrRecord) || !strings.Contains(err.Error(), "a table that is not at hand") {
		t.Errorf("without the table: %v", err)
	}
}
