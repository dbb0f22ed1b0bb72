package verify

import (
	"fmt"
	"math"
	"math/big"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// priceList is what a component's usage costs in one zone, by the tariff's own text.
type priceList struct {
	*tariff.Usage
	*calendar
	rates []*tariff.Rate
	lines map[string]line // what slices may call them
	den   *big.Int        // of the remainders that records name
}

// line is a band of a rate that a slice may name, −1 for its fee.
type line struct {
	rate  *tariff.Rate
	bands []band
	band  int
}

// newPriceList lists the rates of a zone: its own, or those of all that have none.
func newPriceList(version offeringKey, c *calendar, u *tariff.Usage, zone string) *priceList {
	l := &priceList{Usage: u, calendar: c, lines: map[string]line{}, den: big.NewInt(1)}
	for i := range u.Rates {
		for _, g := range bands(&u.Rates[i]) {
			x := big.NewRat(g.step, g.price.Per)
			d := x.Mul(x, whole(g.price.Amount)).Denom()
			l.den.Div(new(big.Int).Mul(l.den, d), new(big.Int).GCD(nil, nil, l.den, d))
		}
	}
	l.den.Mul(l.den, big.NewInt(max(u.WeightScale, 1)))
	for _, zone := range [...]string{zone, tariff.ZoneLike("", zone)} {
		for i := range u.Rates {
			if r := &u.Rates[i]; r.Zone == zone {
				l.rates = append(l.rates, r)
				l.name(version.String()+"/"+u.Name, r)
			}
		}
		if len(l.rates) > 0 {
			break
		}
	}
	return l
}

// name files a rate's bands under what slices call them.
func (l *priceList) name(name string, r *tariff.Rate) {
	if r.Name != "" {
		name += "/" + r.Name
	} else {
		for _, part := range [...]string{r.Zone, r.Window} {
			if part != "" {
				name += "/" + part
			}
		}
	}
	list := bands(r)
	l.lines[name+"/fee"] = line{r, list, -1}
	for i := range list {
		rule := name
		if len(list) > 1 {
			rule = fmt.Sprintf("%s/%d", name, i+1)
		}
		l.lines[rule], l.lines[rule+"/flat"] = line{r, list, i}, line{r, list, i}
	}
}

// volume tells whether all of the usage is priced by the tier that it reaches.
func (l *priceList) volume() bool { return l.rates[0].Mode == tariff.Volume }

// bill prices a part of a usage record, whatever paid for it and when: the part's slices
// say in which order allowances, free units and the rates of windows took the usage, and
// the part where it stood before. What that comes to is worked out here, in fractions.
type bill struct {
	*priceList
	start int64        // of the session in the component, Unix seconds
	uses  []rating.Use // reports
	from  int64        // quantity before the part
	at    rating.Tally // positions; its price is in whole and done
	whole *big.Rat     // of the session or event at hand
	done  *big.Rat     // of those before it in the period
	lost  int64        // of a step that was begun before: it may have ended with its event
	blind bool         // whether it has decides what follows, and the part does not say it
	odd   string       // what a slice says that the tariff does not
}

// newBill stands where a part of a record begins.
func newBill(l *priceList, p *journal.UsagePart) *bill {
	return &bill{priceList: l, start: p.Start, uses: p.Uses, from: p.Before.Quantity, at: p.Before, whole: fraction(p.Before.Whole, p.Before.Rem, l.den), done: fraction(p.Before.Done, p.Before.DoneRem, l.den)}
}

func whole(a money.Amount) *big.Rat { return big.NewRat(int64(a), 1) }

func fraction(a money.Amount, rem uint64, den *big.Int) *big.Rat {
	x := new(big.Rat).SetFrac(new(big.Int).SetUint64(rem), den)
	return x.Add(x, whole(a))
}

// charged is what the component has charged so far.
func (b *bill) charged() *big.Int {
	total := b.total()
	return new(big.Int).Div(total.Num(), total.Denom())
}

// price is what the component has charged when the part ends.
func (b *bill) price(p *journal.UsagePart) *big.Int {
	t := &b.at
	if b.WeightScale > 0 {
		return b.level(p)
	}
	ahead := t.Covered - (t.Quantity - t.Free + t.Lost) // of a step that was begun before
	if len(p.Uses) > 0 && p.Uses[0].New {
		if b.begin(); t.Rule != 0 {
			b.lost = ahead
		}
	}
	_, priced := p.Off()
	for i := range priced {
		b.take(&priced[i], &ahead)
	}
	if rest := t.Covered - (t.Quantity - t.Free + t.Lost); !b.volume() && (rest < 0 || rest > ahead+b.lost) && b.odd == "" {
		b.odd = fmt.Sprintf("%d units are charged beyond those used, but the billing steps allow at most %d", rest, ahead)
	}
	return b.charged()
}

// begin settles the event or session before in the period.
func (b *bill) begin() {
	t := &b.at
	if !b.volume() && t.Events > 0 {
		b.done.Add(b.done, b.event())
		if floor := whole(t.Floor); t.Floor > 0 {
			if b.done.Cmp(floor) < 0 {
				b.done.Set(floor)
			}
			t.Stands, t.Floor = t.Floor, 0
		}
		b.whole.SetInt64(0)
		t.HasUsage = false
	}
	t.Events++
	t.Started, t.Base = false, t.Quantity
}

// event is what the session or event at hand comes to within its bounds.
func (b *bill) event() *big.Rat {
	x := new(big.Rat).Set(b.whole)
	if least := whole(b.MinEvent); b.at.HasUsage && b.MinEvent > 0 && x.Cmp(least) < 0 {
		x.Set(least)
	}
	if most := whole(b.MaxEvent); b.MaxEvent > 0 && x.Cmp(most) > 0 {
		x.Set(most)
	}
	return x
}

// total is what all comes to within the period's bounds and those of other versions.
func (b *bill) total() *big.Rat {
	x := b.event()
	x.Add(x, b.done)
	if most := whole(b.MaxPeriod); b.MaxPeriod > 0 && x.Cmp(most) > 0 {
		x.Set(most)
	}
	for _, stands := range []money.Amount{b.at.Stands, b.at.Floor} {
		if s := whole(stands); x.Cmp(s) < 0 {
			x.Set(s)
		}
	}
	return x
}

// take goes on by a slice. Ahead is how much of a step may be charged and not used.
func (b *bill) take(x *journal.PaidSlice, ahead *int64) {
	t := &b.at
	switch x.Kind {
	case rating.KindFree:
		t.Free += x.Quantity
		if b.Free.Units > 0 && t.Free > b.Free.Units || b.Free.Events > 0 && t.Events > b.Free.Events || b.Free == (tariff.Free{}) {
			b.odd = fmt.Sprintf("%d units are free, of event %d", t.Free, t.Events)
		}
	case rating.KindCovered:
		if x.Bucket != "" {
			b.blind = b.blind || b.lost > 0
			t.Covered = max(t.Covered, t.Quantity-t.Free+t.Lost+x.Charged)
			t.Started = true
			*ahead = max(*ahead, x.Charged-x.Quantity)
		}
	case rating.KindMinimum:
	default:
		l, known := b.lines[x.Rule]
		switch {
		case x.Kind == rating.KindUsage && x.Charged == 0: // of a step that was begun, maybe by other prices
		case !known:
			b.odd = "there is no price " + x.Rule
		case l.rate.Mode == tariff.Volume:
		case x.Kind == rating.KindFee:
			b.fee(l.rate)
		case x.Kind == rating.KindFlat:
			b.flats(l, l.band == 0)
		case x.Charged > 0:
			b.steps(l, x, ahead)
		}
	}
	t.Quantity += x.Quantity
	if b.volume() && x.Kind == rating.KindUsage {
		b.reaches(x.Quantity)
	}
}

// fee is due once for a session or event.
func (b *bill) fee(r *tariff.Rate) {
	if !b.at.Started {
		b.add(r, whole(r.Fee))
		b.at.Started = true
	}
}

// flats are due of the tiers that usage has come to, each once. A period's first one is that
// of the rate in force when it began: where it cost nothing, no slice has told of it.
func (b *bill) flats(l line, first bool) {
	free := func(r *tariff.Rate) bool { return bands(r)[0].flat == 0 }
	if b.at.FlatTo == 0 && !first && b.Counted == tariff.ByPeriod && slices.ContainsFunc(b.rates, free) {
		b.at.FlatTo = 1
	}
	for _, g := range l.bands[:l.band+1] {
		if g.from >= b.at.FlatTo {
			b.add(l.rate, whole(g.flat))
			b.at.FlatTo = g.from + 1
		}
	}
}

// steps charges whole steps of one band.
func (b *bill) steps(l line, x *journal.PaidSlice, ahead *int64) {
	t, g := &b.at, &l.bands[l.band]
	b.fee(l.rate)
	b.flats(l, false)
	begins := t.Covered >= g.from || l.band > 0 && l.bands[l.band-1].first && t.Events > 1 // the first step was another version's
	if last := t.Covered + x.Charged - g.step; x.Charged%g.step != 0 || !begins || g.to > 0 && last >= g.to {
		b.odd = fmt.Sprintf("%d units from %d on are charged by price %s, of steps of %d from %d to %d", x.Charged, t.Covered, x.Rule, g.step, g.from, g.to)
	}
	if !b.timely(l, x) {
		b.odd = fmt.Sprintf("%d units are charged by price %s, which was not in force when they were used", x.Charged, x.Rule)
	}
	cost := big.NewRat(x.Charged, g.price.Per)
	b.add(l.rate, cost.Mul(cost, whole(g.price.Amount)))
	t.Covered += x.Charged
	t.HasUsage = true
	*ahead = max(*ahead, g.step-1)
}

// add raises the price of the event, up to the most that a rate takes.
func (b *bill) add(r *tariff.Rate, cost *big.Rat) {
	next := cost.Add(cost, b.whole)
	if most := whole(r.MaxCost); r.AfterMax == tariff.FreeAfter && next.Cmp(most) > 0 {
		if next.Set(most); b.whole.Cmp(most) > 0 { // another rate had taken it further
			next.Set(b.whole)
		}
	}
	b.whole = next
}

// reaches prices all that was used by the volume tier that it has come to.
func (b *bill) reaches(more int64) {
	r, t := b.rates[0], &b.at
	if !t.Started && more > 0 {
		if t.Started = true; b.Counted == tariff.ByPeriod {
			b.done.Add(b.done, whole(r.Fee))
		}
	}
	total := t.Quantity - t.Free
	t.Covered = total
	priced := max(total-t.From, 0) // those before are another version's
	list := bands(r)
	i := 0
	for list[i].to > 0 && list[i].to < total {
		i++
	}
	b.whole.Set(whole(t.Stands))
	if priced > 0 || t.From == 0 && b.Counted == tariff.ByPeriod {
		b.whole.Add(b.whole, whole(list[i].flat))
	}
	if priced == 0 {
		return
	}
	if t.HasUsage = true; b.Counted != tariff.ByPeriod && t.From == 0 {
		b.whole.Add(b.whole, whole(r.Fee))
	}
	if step := list[i].step; priced <= math.MaxInt64-step {
		priced = (priced + step - 1) / step * step
	}
	cost := big.NewRat(priced, list[i].price.Per)
	b.whole.Add(b.whole, cost.Mul(cost, whole(list[i].price.Amount)))
}

// band is a stretch of counts with one step and price.
type band struct {
	from, to int64 // to 0 = without end
	step     int64
	price    tariff.Price
	flat     money.Amount
	first    bool // a session's first step
}

// bands lays a rate's first step and tiers along the counts that are priced.
func bands(r *tariff.Rate) (out []band) {
	tiers, from := r.Tiers, int64(0)
	if len(tiers) == 0 {
		tiers = []tariff.Tier{{Price: r.Price}}
	}
	if r.First > 0 && r.First != r.Next {
		out, from = append(out, band{0, r.First, r.First, tiers[0].Price, tiers[0].Flat, true}), r.First
	}
	for i, t := range tiers {
		if t.UpTo > 0 && t.UpTo <= from {
			continue // inside the first step
		}
		b := band{from, t.UpTo, max(t.Step, 1), t.Price, t.Flat, false}
		if t.Step == 0 {
			b.step = max(r.Next, 1)
		}
		if i == 0 && from > 0 {
			b.flat = 0 // the first step has it
		}
		out, from = append(out, b), t.UpTo
	}
	return out
}
