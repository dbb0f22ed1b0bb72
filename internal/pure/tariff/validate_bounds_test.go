package tariff

import (
	"errors"
	"math"
	"strings"
	"testing"
)

// Every number of a sheet that could overflow where it is used is refused with its path
// and its bound, and is taken at the bound.
func TestNumbersThatCouldOverflowAreRefused(t *testing.T) {
	for _, c := range []struct {
		path  string
		bound int64
		set   func(o *Offering, n int64)
	}{
		{"reservation.quota", 1 << 50, func(o *Offering, n int64) { o.Reservation.Quota = n }},
		{"reservation.quota", 1 << 33, func(o *Offering, n int64) { o.Usage[0].Unit, o.Reservation.Quota = Seconds, n }},
		{"reservation.quota", 1 << 50, func(o *Offering, n int64) { o.Usage[0].Rates[0].Price.Amount, o.Reservation.Quota = 0, n }},
		{"usage[0].free.units", MaxQuantity, func(o *Offering, n int64) { o.Usage[0].Free.Units = n }},
		{"usage[0].free.events", MaxQuantity, func(o *Offering, n int64) { o.Usage[0].Counted, o.Usage[0].Free.Events = ByPeriod, n }},
		{"usage[0].rates[0].tiers[0].up_to", MaxQuantity, func(o *Offering, n int64) {
			o.Allowances, o.Usage[0].Rates[0] = nil, Rate{Mode: Volume, Tiers: []Tier{{UpTo: n, Price: Price{1, 1 << 10}}, {Price: Price{1, 1 << 10}}}}
		}},
		{"allowances[0].shared.per_child", MaxQuantity, func(o *Offering, n int64) { o.Allowances[0].Shared = &Shared{Pool: "p", PerChild: n} }},
		{"thresholds[0].value", MaxQuantity, func(o *Offering, n int64) {
			o.Thresholds = []Threshold{{Name: "t", On: "pack", Metric: Left, Value: n}}
		}},
		{"profile.up", MaxSpeed, func(o *Offering, n int64) { o.Profile.UpBps = n }},
		{"profile.down", MaxSpeed, func(o *Offering, n int64) { o.Profile.DownBps = n }},
		{"profile.session_limit", MaxSessions, func(o *Offering, n int64) { o.Profile.SessionLimit = int(n) }},
		{"valid_from", maxInstant, func(o *Offering, n int64) { o.ValidFrom = n }},
		{"valid_until", maxInstant, func(o *Offering, n int64) { o.ValidUntil = n }},
		{"eligibility.until", maxInstant, func(o *Offering, n int64) { o.Eligibility.Until = n }},
		{"promotions[0].per_person", MaxQuantity, func(o *Offering, n int64) {
			o.Promotions = []Promotion{{ID: "p", Name: "P", Kind: Discount, Percent: 1, PerPerson: n}}
		}},
	} {
		for _, n := range []int64{c.bound, c.bound + 1, math.MaxInt64} {
			o := &Offering{ID: "o", Version: 1, Name: "O", Currency: "EUR", Service: "internet", Overrun: Owed, Usage: PerUnit(Bytes, 1, 1<<20),
				Allowances:  []Allowance{{Name: "pack", Unit: Bytes, Amount: 1}},
				Profile:     Profile{SessionLimit: 1, InterimSeconds: 60},
				Reservation: Reservation{Quota: 1, TTLSeconds: 600}}
			c.set(o, n)
			err := o.Validate()
			var fault *Fault
			if n == c.bound && err != nil || n > c.bound && (!errors.As(err, &fault) || fault.Path != c.path || !strings.Contains(fault.Remedy, "at most") && !strings.Contains(fault.Remedy, "9999")) {
				t.Errorf("%s = %d: %v", c.path, n, err)
			}
		}
	}
}

// What is sold one by one may be dear: a ticket in a currency of small units.
func TestEventsMayBeDear(t *testing.T) {
	for _, c := range []struct {
		price Price
		step  int64
		fits  bool
	}{
		{Price{1_000_000e6, 1}, 0, true},
		{Price{1_100_000e6, 1}, 0, false},
		{Price{5e6, 1_000_000}, 1_000_000, true},
		{Price{1_000_000e6, 1}, 1_000_000, false},
	} {
		o := sample()
		o.Usage = append(o.Usage, Usage{Name: "tickets", Unit: Events, Rates: []Rate{{Price: c.price, Next: c.step}}})
		if err := o.Validate(); (err == nil) != c.fits {
			t.Errorf("%+v by %d: %v", c.price, c.step, err)
		}
	}
}
