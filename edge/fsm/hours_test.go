package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

const happyCalls = `id: evenings
name: Evenings
currency: EUR
service: voice
windows: [{name: evening, from: "18:00", to: "20:00"}]
usage: [{name: calls, unit: seconds, %s}]
promotions: [%s]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 10m, ttl: 180s}
overrun: owed
`

// Happy hours beside other promotions, and promotions on volume tiers. By hand, of calls at 0.10
// a minute: ten minutes from 17:55 on, five minutes from 18:30 on, and from 19:50 on ten minutes and,
// a report later, ten more.
func TestHoursAndVolumeTiersBesideOthers(t *testing.T) {
	t.Parallel()
	const plain, falling = `rates: [{price: 0.10 per minute}]`, `rates: [{mode: volume, tiers: [{up_to: 10m, price: 0.10 per minute}, {price: 0.05 per minute}]}]`
	const happy = `{id: h, name: H, kind: happy-hours, window: evening, percent: 50%`
	for _, c := range []struct{ name, rates, promotions, want string }{
		{"half price, and 0.10 off each call", plain, happy + `}, {id: o, name: O, kind: discount, amount: "0.10", order: 1}`, "650000 150000 400000 1000000"},
		{"half price up to 0.30 a customer", plain, happy + `, budget_per_person: "0.30"}`, "750000 450000 1000000 1000000"},
		{"half price, and 20 % off at other times", plain, happy + `, exclusive: true}, {id: o, name: O, kind: discount, percent: 20%, order: 1}`, "650000 250000 500000 800000"},
		{"0.20 off calls in the evening", plain, `{id: h, name: H, kind: happy-hours, window: evening, amount: "0.20"}`, "800000 300000 800000 1000000"},
		{"rates with windows", `rates: [{price: 0.10 per minute}, {price: 0.06 per minute, window: evening}]`, happy + `}`, "650000 150000 300000 1000000"},
		{"a fifth of volume tiers", falling, `{id: o, name: O, kind: discount, percent: 20%}`, "800000 400000 800000 "},
		{"half of volume tiers in the evening", falling, happy + `}`, "750000 250000 500000 "},
	} {
		o := read(t, fmt.Sprintf(happyCalls, c.rates, c.promotions))
		at := func(clock string) string { return "2027-03-01T" + clock + "Z" }
		events := []trial.Event{{Start: at("17:55:00"), Quantity: "600"}, {Start: at("18:30:00"), Quantity: "300"},
			{Start: at("19:50:00"), Session: "long", Quantity: "600"}, {Start: at("20:00:00"), Session: "long", Quantity: "600"}}
		var paid []string
		for _, x := range same(t, []tariff.Offering{*o}, nil, events)[1:] {
			paid = append(paid, strings.TrimPrefix(x, "money "))
		}
		if !slices.Equal(paid, strings.Split(c.want, " ")) {
			t.Errorf("%s: %q, want %s", c.name, paid, c.want)
		}
	}
}

// What promotions have of a price that falls hangs on when they held: a record is priced again, and
// corrected, as the edge charged it. By hand, of a call from 17:55 on at 0.10 a minute, and at 0.01 or 0.02
// for all of it beyond a time: 17 minutes, of which 12 are at half price; and 25, reported at 18:00 and 18:12,
// of which 17 are at half price. Then 0.95 come back to who paid, and 0.67, or 0.49, to the promotion.
func TestPromotionsOfAFallingPriceAreCorrected(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		tier, promotion string
		reports         []int64
		want            string
	}{
		{"10m", `kind: happy-hours, window: evening`, []int64{1020}, "0.135 0.27"},
		{"18m", `kind: discount`, []int64{300, 1020, 1500}, "0.07 0.14"},
	} {
		paid := func(price string) (*region, *tariff.Offering) {
			o := read(t, fmt.Sprintf(happyCalls, `rates: [{mode: volume, tiers: [{up_to: `+c.tier+`, price: 0.10 per minute}, {price: `+price+` per minute}]}]`,
				`{id: h, name: H, percent: 50%, `+c.promotion+`}`))
			start := int64(t0 - t0%86400 + 17*3600 + 55*60)
			o.Promotions[0].Until = start + 600
			if o.Promotions[0].Kind == tariff.HappyHours {
				o.Promotions[0].Until = 0
			}
			r := newRegion(t, 100*eur, o)
			r.tick(start - r.now)
			r.acct(command.Start, "s", start, 0, 0)
			for _, n := range c.reports {
				r.tick(start + n - r.now)
				r.acct(command.Interim, "s", start, n, 0)
			}
			r.acct(command.Stop, "s", start, r.now-start, 0)
			return r, o
		}
		sum := func(r *region) money.Amount { return r.sum(journal.KindCharge) - r.sum(journal.KindRefund) }
		r, old := paid("0.01")
		other, dearer := paid("0.02")
		dearer.Version = 2
		r.want(c.promotion, fmt.Sprint(sum(r), " ", sum(other)), c.want)
		r.want("records that are explained", r.explained(old), 1)
		r.want("a correction", r.corrected(old, dearer), sum(other)-sum(r))
	}
}
