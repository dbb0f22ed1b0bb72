package timeline

import (
	"cmp"
	"testing"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// lineWith returns a service with some fees that began on 1 January 2027, and has paid them up to now.
func lineWith(t *testing.T, now time.Time, fees string) *Line {
	t.Helper()
	file := `{id: plan, name: Plan, currency: EUR, service: internet, overrun: owed,
		profile: {session_limit: 1, interim: 60s}, ` + fees + `}`
	list, err := sheet.Read("plan", []byte(file), nil, (*tariff.Offering).Publishable)
	if err != nil {
		t.Fatal(err)
	}
	o := &list[0]
	o.Version = 1
	l := &Line{Schedule: Schedule{now: now.Unix(), Catalog: &Catalog{versions: map[string][]*tariff.Offering{o.ID: {o}}}}}
	l.Offering, l.bought, l.account = o.ID, 1, newGroup([]*Schedule{&l.Schedule}, l.now)
	plan, err := l.Catalog.Compile(o)
	if err != nil {
		t.Fatal(err)
	}
	sale := Sale{Plan: plan, At: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC).Unix()}
	if l.present, _, err = sale.Position().Running(); err != nil {
		t.Fatal(err)
	}
	if l.present, _, err = l.present.Walk(l.now); err != nil {
		t.Fatal(err)
	}
	return l
}

func TestDaysLeft(t *testing.T) {
	const (
		month = "{name: month, price: 20, every: month}"
		day   = "{name: day, price: 1, every: day}"
		half  = ", promotions: [{id: half, name: Half, kind: discount, percent: 50%, periods: 2}]"
	)
	now := time.Date(2027, 1, 20, 12, 0, 0, 0, time.UTC)
	line := func(fees, more string) *Line { return lineWith(t, now, "recurring: ["+fees+"]"+more) }
	monthly, daily := line(month, ""), line(day, "")
	paused := line(month, "")
	paused.pauses = append(paused.pauses, contract.Pause{
		From: time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC).Unix(), Until: time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC).Unix(),
	})
	for name, c := range map[string]struct {
		balance money.Amount
		lines   []*Line
		want    int // -1 for none
	}{
		"short of the next fee":  {19, []*Line{monthly}, 11},
		"exactly one fee":        {20, []*Line{monthly}, 39},
		"a discount counts once": {20, []*Line{line(month, half)}, 39},
		"two services":           {35, []*Line{monthly, daily}, 15},
		"more than a year":       {999, []*Line{daily}, 365},
		"no fee":                 {50, []*Line{line("", ", one_time: [{name: setup, price: 5}]")}, -1},
		"a pause in February":    {19, []*Line{paused}, 39},
		// 20 for February and 30 days from 21 January: the fee of 20 February is not covered.
		"mixed periods": {50, []*Line{line(day+", "+month, "")}, 30},
		// Four fees from 1 February: the fifth is due on 1 April, and not after four times 15 days.
		"half months": {40, []*Line{line("{name: fee, price: 10, every: half-month, anchor: calendar}", "")}, 70},
	} {
		var all []Bill
		for _, l := range c.lines {
			bills, err := l.Walk(now.AddDate(1, 0, 1).Unix())
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, bills...)
		}
		if got := *cmp.Or(daysCovered(all, c.balance*money.Micro, now), new(-1)); got != c.want {
			t.Errorf("%s: %d days, want %d", name, got, c.want)
		}
	}
}
