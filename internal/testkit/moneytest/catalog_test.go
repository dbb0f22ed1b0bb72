package moneytest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// The values of a fee's proration and cancel.
const (
	none                = "none"
	actualDays, fixed30 = "actual-days", "fixed-30"
	unused, full        = "unused", "full"
)

// recurring has the terms of a fee.
type recurring struct {
	name              string
	price             amount
	months            int // 0 for a day
	firstDay          int // of a calendar period; 0 for a fee by anniversary
	arrears           bool
	shares            bool // the price is for a month, and is taken daily
	proration, cancel string
}

// version has a plan's fees from a day on.
type version struct {
	from          day
	fees          []*recurring
	until         day // when it expires, if it does
	grandfathered bool
}

// plan is an offering with fees, and messages at a price below a coin's precision.
type plan struct {
	name           string
	currency       currency
	net            bool
	setUp, message amount
	code           string    // of tax
	versions       []version // in the order of days
	discount       *promotion
	requires       *plan
	parts          []part
	intoDebt       string
	whole          bool // a pause refunds nothing
}

func (p *plan) id() string { return p.name + "-" + strings.ToLower(p.currency.code) }

// versionOn is the version that is on sale: the newest valid one.
func (p *plan) versionOn(d day) (newest version) {
	for _, v := range p.versions {
		if v.from <= d && (v.until == 0 || d < v.until) {
			newest = v
		}
	}
	return newest
}

func (p *plan) feesOn(d day) []*recurring { return p.versionOn(d).fees }

func newPlan(name string, c currency, fees ...*recurring) *plan {
	return &plan{name: name, currency: c, code: "STD", message: c.coin * 7_345 / 1000, versions: []version{{fees: fees}}}
}

// plans returns the most common plans, each with gross prices and with net prices.
func plans(c currency) (all []*plan) {
	monthly := func(name string, coins amount, firstDay int, cancel string) *plan {
		return newPlan(name, c, &recurring{name: "fee", price: coins * c.coin, months: 1, firstDay: firstDay,
			arrears: name == "arrears", proration: actualDays, cancel: cancel})
	}
	small := monthly("small", 2990, 15, unused)
	small.setUp, small.code = 2000*c.coin, "LOW"
	for _, p := range []*plan{monthly("basic", 11900, 1, unused), small, monthly("arrears", 4999, 1, none), monthly("strict", 999, 1, none)} {
		net := *p
		net.name, net.net = p.name+"-net", true
		all = append(all, p, &net)
	}
	return all
}

// feeKinds returns a monthly fee for every proration, cancel, due and anchor.
func feeKinds() (all []recurring) {
	for _, proration := range []string{none, actualDays, fixed30} {
		for firstDay := range 2 {
			for i, cancel := range []string{none, unused, full, none} {
				all = append(all, recurring{name: "fee", months: 1, firstDay: firstDay, arrears: i == 3, proration: proration, cancel: cancel})
			}
		}
	}
	return all
}

func oneOf[T any](dice *rand.Rand, items ...T) T { return items[dice.IntN(len(items))] }

// randomFee gives a kind of fee a period and a price. Some fees cost the same per day.
func randomFee(dice *rand.Rand, c currency, name string, f recurring) *recurring {
	f.name, f.months = name, oneOf(dice, 1, 1, 1, 3, 12)
	if f.months < 12 {
		f.firstDay *= oneOf(dice, 1, 1, 1, 15, 28)
	}
	f.price = amount(f.months) * oneOf(dice, 3100, 500+amount(dice.IntN(9000)), 500+amount(dice.IntN(9000))) * c.coin
	return &f
}

// randomPlans returns a plan for each kind of fee. Some have a second fee, and half get versions between two days.
func randomPlans(dice *rand.Rand, c currency, first, last day) (all []*plan) {
	longestGap := min(120, int(last-first)*2/5) // a short run has several versions too
	for i, kind := range feeKinds() {
		fees := []*recurring{randomFee(dice, c, "fee", kind)}
		if dice.IntN(3) == 0 {
			fees = append(fees, randomFee(dice, c, "rent", oneOf(dice, feeKinds()...)))
		}
		p := newPlan(fmt.Sprintf("plan%02d", i), c, fees...)
		p.net, p.code, p.setUp = dice.IntN(4) == 0, oneOf(dice, "STD", "LOW"), oneOf[amount](dice, 0, 0, 1500)*c.coin
		if dice.IntN(5) == 0 {
			p.discount = &promotion{percent: 20, periods: 3, extra: dice.IntN(2) == 0}
		}
		for from, more := first+31, dice.IntN(2) == 0; more; {
			if from += 1 + day(dice.IntN(longestGap)); dice.IntN(2) == 0 {
				from = from.firstOfMonth().plusMonths(1)
			}
			if more = from < last && len(p.versions) < 6; more {
				p.revise(dice, from)
			}
		}
		p.limitVersions(dice, longestGap)
		all = append(all, p)
	}
	return slices.Concat(all, dailyPlans(c, (first+last)/2), waysPlans(c, (first+last)/2))
}

// limitVersions lets some plans have a grandfathered version, and some a version that expires.
func (p *plan) limitVersions(dice *rand.Rand, longest int) {
	if len(p.versions) == 1 {
		return
	}
	switch i := dice.IntN(len(p.versions) - 1); dice.IntN(3) {
	case 0:
		p.versions[i].grandfathered = true
	case 1:
		v := &p.versions[i+1]
		v.until = v.from + 1 + day(dice.IntN(longest))
	}
}

// dailyPlans returns a cheap plan, one with a net price, and a dear one whose price rises on a day.
func dailyPlans(c currency, rise day) []*plan {
	fee := func(coins amount) *recurring {
		return &recurring{name: "fee", price: coins * c.coin, firstDay: 1, proration: none, cancel: none}
	}
	net, dear := newPlan("daily-net", c, fee(133)), newPlan("daily-dear", c, fee(299))
	net.net = true
	dear.versions = append(dear.versions, version{from: rise, fees: []*recurring{fee(349)}})
	return []*plan{newPlan("daily", c, fee(100)), net, dear}
}

// revise adds a version that raises, lowers, renames, adds or removes a fee, or that changes nothing.
func (p *plan) revise(dice *rand.Rand, from day) {
	fees, name := slices.Clone(p.feesOn(from)), fmt.Sprint("fee", len(p.versions)+1)
	i := dice.IntN(len(fees))
	f := *fees[i]
	fees[i] = &f
	switch dice.IntN(8) {
	case 0:
		f.price *= 2
	case 1:
		f.price = p.currency.share(f.price, 2, 3, true)
	case 2:
		f.name = name
	case 3:
		f.name, f.price = name, f.price+700*p.currency.coin
	case 4:
		fees = append(fees, randomFee(dice, p.currency, name, oneOf(dice, feeKinds()...)))
	case 5, 6:
		if len(fees) > 1 {
			fees = slices.Delete(fees, i, i+1)
		}
	}
	p.versions = append(p.versions, version{from: from, fees: fees})
}

// addOns returns an add-on for each plan, and one for some of the add-ons.
func addOns(dice *rand.Rand, plans []*plan) (all []*plan) {
	addOn := func(base *plan) *plan {
		p := newPlan("extra-"+base.name, base.currency, randomFee(dice, base.currency, "fee", oneOf(dice, feeKinds()...)))
		p.requires, all = base, append(all, p)
		return p
	}
	for _, base := range plans {
		if p := addOn(base); dice.IntN(4) == 0 {
			addOn(p)
		}
	}
	return all
}

func (f *recurring) String() string {
	if f.shares {
		return fmt.Sprintf("name: %s, monthly_price: %s", f.name, f.price)
	}
	text := fmt.Sprintf("name: %s, price: %s, every: %s, proration: %s", f.name, f.price,
		map[int]string{0: "day", 1: "month", 3: "quarter", 12: "year"}[f.months], f.proration)
	if f.firstDay > 0 {
		text += ", anchor: calendar"
	}
	if f.firstDay > 1 {
		text += fmt.Sprint(", day: ", f.firstDay)
	}
	if f.arrears {
		return text + ", due: arrears"
	}
	return text + ", cancel: " + f.cancel
}

// describe lists the versions up to a day.
func (p *plan) describe(today day) string {
	text := p.name + strings.Repeat(", net", count(p.net)) + strings.Repeat(", with a discount", count(p.discount != nil))
	for _, v := range p.versions {
		if v.from <= today {
			text += fmt.Sprintf("\n    from %s %q", v.from, v.fees)
			text += strings.Repeat(" until "+v.until.String(), count(v.until != 0))
			text += strings.Repeat(", grandfathered", count(v.grandfathered))
		}
	}
	return text
}

func (p *plan) yaml(v version) string {
	var fees, names []string
	for _, f := range v.fees {
		fees, names = append(fees, fmt.Sprintf("{%s, tax: %s}", f, p.code)), append(names, f.name)
	}
	text := fmt.Sprintf(`id: %s
name: %[1]s
currency: %s
zone: %s
service: internet
overrun: owed
profile: {session_limit: 1, interim: 60s}
usage: [{name: messages, unit: events, tax: %s, rates: [{price: %s}]}, {name: traffic, unit: bytes, tax: %[4]s, rates: [{price: %[6]s per MB}]}]
reservation: {quota: 10MB, ttl: 180s}
recurring: [%s]
`, p.id(), p.currency.code, zone, p.code, p.message, coinsPerMB*p.currency.coin, strings.Join(fees, ", "))
	if v.from != 0 {
		text += fmt.Sprintf("valid_from: %s\n", v.from)
	}
	if v.until != 0 {
		text += fmt.Sprintf("valid_until: %s\n", v.until)
	}
	if v.grandfathered {
		text += "grandfathered: true\n"
	}
	if p.intoDebt != "" {
		text += fmt.Sprintf("into_debt: %s\nwhole_periods: %t\n", p.intoDebt, p.whole)
	}
	if p.setUp > 0 {
		text += fmt.Sprintf("one_time: [{name: set-up, price: %s, tax: %s}]\n", p.setUp, p.code)
	}
	if p.requires != nil {
		text += fmt.Sprintf("requires: [%s]\n", p.requires.id())
	}
	if d := p.discount; d != nil {
		text += fmt.Sprintf("promotions: [{id: intro, name: Intro, kind: discount, applies: [%s], percent: %d%%, periods: %d, part_period: %s}]\n",
			strings.Join(names, ", "), d.percent, d.periods, map[bool]string{true: "extra", false: "counts"}[d.extra])
	}
	return text
}
