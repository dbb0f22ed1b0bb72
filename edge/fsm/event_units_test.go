package fsm

import (
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// read makes a sheet's offering one that is published.
func read(t testing.TB, text string) *tariff.Offering {
	t.Helper()
	list, err := sheet.Read("t.yaml", []byte(text), nil)
	if err != nil {
		t.Fatal(err)
	}
	list[0].Version, list[0].TZData = 1, zones.Latest
	return &list[0]
}

const cars = `id: charge
name: Charge
currency: EUR
service: car
usage:
  - {name: power, unit: units, counted: period, rates: [{fee: "0.35", next: 0.1, mode: graduated, tiers: [{up_to: 20, price: 0.50}, {price: 0.40}]}]}
allowances: [{name: included, unit: units, amount: 10, every: month}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`

const points = `id: points
name: Points
currency: EUR
service: voice
usage:
  - {name: calls, unit: seconds, rates: [{price: 0.10 per minute}]}
allowances: [{name: points, unit: units, amount: 10, factor: 1/60, step: 30}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 10m, ttl: 180s}
overrun: owed
`

// Units of their own are sold in millionths. By hand: of kilowatt hours the month's first 10 are
// included; 10 more after 4.25 take the 5.75 that are left, and 4.25 cost 4.3 × 0.50; 6 more the
// fee, 5.7 × 0.50 and 0.3 × 0.40. A minute of a call is a point, in halves: 400 s take 7, and of
// 300 s more 180 s the last 3; two minutes cost 0.20.
func TestUnitsOfTheirOwn(t *testing.T) {
	t.Parallel()
	at := func(n int64) string { return instantOf(t0 + n*3600) }
	for _, c := range []struct {
		sheet  string
		events []trial.Event
		want   []string
	}{
		{cars, []trial.Event{{Start: at(0), Quantity: "4.25"}, {Start: at(1), Quantity: "10"}, {Start: at(2), Quantity: "6"}},
			[]string{"included 4250000", "included 5750000, money 2150000", "money 3320000"}},
		{points, []trial.Event{{Start: at(0), Quantity: "400"}, {Start: at(1), Quantity: "300"}},
			[]string{"points 7000000", "money 200000, points 3000000"}},
	} {
		if got := same(t, []tariff.Offering{*read(t, c.sheet)}, nil, c.events)[1:]; !slices.Equal(got, c.want) {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
	r := newRegion(t, eur, read(t, cars))
	r.want("a whole number is of events", r.sell("e1", "power", 3, "").Reason, command.ReasonUnit)
	r.want("3 kWh", r.sellFor("e1", "power", 3*eur).Code, command.OK)
	r.want("once", r.sellFor("e1", "power", 3*eur).Code, command.Repeated)
	r.want("more than there is", r.sellFor("e2", "power", 10*eur).Reason, command.ReasonNoBalance)

	o := read(t, points)
	r = newRegion(t, eur, o)
	start := r.now
	for n, id := range []string{"c1", "c2"} {
		r.acct(command.Start, id, start, 0, 0)
		for k := range int64(9) {
			r.tick(41)
			r.acct(command.Interim, id, start, 41*(k+1), 0)
		}
		r.acct(command.Stop, id, start, 369, 0)
		r.want("records that are priced again", r.explained(o), n+1)
		start = r.now
	}
}
