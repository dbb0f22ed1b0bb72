package verify

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Revenue is a row of what a price component has charged at the centre: on a day, or, on
// day 0, since the beginning. Region "" is the centre's corrections.
type Revenue struct {
	Region    string
	Offering  string
	Version   uint32
	Component string
	Unit      journal.Unit
	Day       int32
	Amount    int64
}

// earnedKey names what is summed.
type earnedKey struct {
	region    string
	offering  offeringKey
	component string
	unit      journal.Unit
}

func (k earnedKey) compare(o earnedKey) int {
	return cmp.Or(cmp.Compare(k.region, o.region), cmp.Compare(k.offering.id, o.offering.id), cmp.Compare(k.offering.version, o.offering.version),
		cmp.Compare(k.component, o.component), cmp.Compare(k.unit, o.unit))
}

// earned is what entries and late entries say, and what the rows have in all and by days.
type earned struct{ entries, late, all, days wide }

func (a *audit) earnedOf(k earnedKey) *earned {
	x := a.earned[k]
	if x == nil {
		x = &earned{}
		a.earned[k] = x
	}
	return x
}

// earn follows what an entry that the centre has charges, by component. Late entries are summed apart, because every
// check reads all of them.
func (a *audit) earn(e *journal.Entry, late bool) {
	add := func(id string, version uint32, component string, amount wide) {
		k := offeringKey{id, version}
		if p := a.prices[k]; p != nil && p.has(component) && !amount.isZero() {
			x := a.earnedOf(earnedKey{e.Region, k, component, p.unit})
			if late {
				x.late = x.late.sum(amount)
			} else {
				x.entries = x.entries.sum(amount)
			}
		}
	}
	if e.Kind != journal.KindUsage {
		p := a.prices[offeringKey{e.Offering, e.Version}]
		if p == nil {
			return
		}
		for _, part := range p.offering.Split(e.Component(), e.PaidBefore(), money.Amount(e.Amount)) {
			amount := wideOf(int64(part.Amount))
			if e.Kind == journal.KindCredit {
				amount = wide{}.minus(amount)
			}
			add(e.Offering, e.Version, part.Name, amount)
		}
		return
	}
	u := e.Usage
	for i := range u.Parts {
		var sum wide
		for _, x := range u.Parts[i].Slices {
			sum = sum.plus(int64(x.Amount))
		}
		id, version, component := u.PricedBy(&u.Parts[i])
		add(id, version, component, sum)
	}
	var sum wide
	for _, x := range u.Slices {
		sum = sum.plus(int64(x.Amount))
	}
	if p := a.prices[offeringKey{u.Offering, u.OfferingVersion}]; p != nil && p.meter(u.Service) != nil {
		add(u.Offering, u.OfferingVersion, p.usage.Name, sum)
	}
}

// has tells whether a version has a price component.
func (p *price) has(component string) bool {
	_, ok := p.shares[component]
	return ok
}

// sharesOf are a version's price components with their partners.
func sharesOf(o *tariff.Offering) map[string][]tariff.Share {
	out := map[string][]tariff.Share{}
	for i := range o.Usage {
		out[o.Usage[i].Name] = o.Usage[i].Shares
	}
	for _, fee := range o.BookedFees() {
		out[fee.Name] = fee.Shares
	}
	for i := range o.OneTime {
		out[o.OneTime[i].Name] = o.OneTime[i].Shares
	}
	return out
}

// correctionPrefix begins the sources of corrections' journals.
const correctionPrefix = "correction/"

// checkRevenue compares what components have charged with the entries and corrections, and
// what is owed to partners with their part of it.
func (a *audit) checkRevenue() {
	if len(a.opt.Offerings) == 0 {
		return
	}
	corrections := map[journal.Unit]wide{}
	err := a.centre.Revenue(a.ctx, func(r Revenue) error {
		x := a.earnedOf(earnedKey{r.Region, offeringKey{r.Offering, r.Version}, r.Component, r.Unit})
		if r.Day != 0 {
			x.days = x.days.plus(r.Amount)
			return nil
		}
		x.all = x.all.plus(r.Amount)
		if r.Region == "" {
			corrections[r.Unit] = corrections[r.Unit].plus(r.Amount)
		}
		return nil
	})
	if a.unread("the revenue by component", err, &a.v7) {
		return
	}
	owed := map[BalanceKey]*big.Int{}
	keys := make([]earnedKey, 0, len(a.earned))
	for k := range a.earned {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, earnedKey.compare)
	for _, k := range keys {
		x := a.earned[k]
		if charged := x.entries.sum(x.late); x.all != charged && k.region != "" {
			a.v7.fail("component %s of %s charged %s %s in region %s by its entries, the centre has summed %s",
				k.component, k.offering, charged, k.unit, k.region, x.all)
		}
		if x.days != x.all && !a.continued() {
			a.v7.fail("component %s of %s in region %q: its days sum to %s %s, but its all-time total is %s", k.component, k.offering, k.region, x.days, k.unit, x.all)
		}
		if p := a.prices[k.offering]; p != nil {
			for _, share := range p.shares[k.component] {
				owe(owed, BalanceKey{journal.Partner + share.Partner, k.unit}, x.all, share.Percent)
			}
		}
	}
	for unit := range a.corrected {
		corrections[unit] = corrections[unit].plus(0)
	}
	for _, unit := range sortedKeys(corrections) {
		if got := a.corrected[unit]; got != corrections[unit] {
			a.v7.fail("corrections changed the charges by %s %s, but the centre has summed %s", got, unit, corrections[unit])
		}
	}
	a.checkPartners(owed)
}

// owe adds a partner's part of a sum: rounded down, by big integers.
func owe(owed map[BalanceKey]*big.Int, k BalanceKey, sum wide, percent tariff.Percent) {
	n, _ := new(big.Int).SetString(sum.String(), 10)
	n.Mul(n, big.NewInt(int64(percent)))
	n.Div(n, big.NewInt(int64(tariff.Hundred))) // of a divisor above 0: rounded down
	if owed[k] == nil {
		owed[k] = new(big.Int)
	}
	owed[k].Add(owed[k], n)
}

func (a *audit) checkPartners(owed map[BalanceKey]*big.Int) {
	for k := range a.books {
		if strings.HasPrefix(k.Account, journal.Partner) && owed[k] == nil {
			owed[k] = new(big.Int)
		}
	}
	keys := make([]BalanceKey, 0, len(owed))
	for k := range owed {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, compareBalance)
	for _, k := range keys {
		if booked := (wide{}).minus(a.books[k]).String(); booked != owed[k].String() {
			a.v7.fail("%s has %s %s, but the partner's share of the charges is %s", k.Account, booked, k.Unit, owed[k])
		}
	}
}
