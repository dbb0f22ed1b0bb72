package tariff

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// Promotions on usage are lists of prices of their own: each rate of the component once more for
// each way in which promotions may hold together, less by their percentages, in a zone that is
// named after the destination's and them. Whoever rates usage chooses the zone; steps, tiers and
// what was charged go on whichever holds, so that a price is the running price of all usage,
// rounded down once. Minima and maxima are not less: they hold for the price that results.

// Less is what one promotion takes off a usage component's prices.
type Less struct {
	*Promotion
	Percent Percent // of a loyalty promotion that of one tier
	Months  int     // of that tier
}

// Promoted are the promotions that make a list of prices: each takes its part of what the ones
// before it left.
type Promoted []Less

// MaxPromoted bounds the ways in which promotions may hold together for one component.
const MaxPromoted = 32

// mark parts the zone of a destination from the promotions whose prices hold, and each of
// them from the next.
const mark = "%"

// Zone is the name of the zone in which these prices hold for calls to a destination's
// zone, "" for usage that has none.
func (p Promoted) Zone(of string) string {
	for _, x := range p {
		if of += mark + x.ID; x.Kind == Loyalty {
			of += fmt.Sprintf(":%d", x.Months)
		}
	}
	return of
}

// takes tells whether a promotion may hold beside these.
func (p Promoted) takes(x *Promotion) bool {
	return !slices.ContainsFunc(p, func(o Less) bool { return o.Exclusive || x.Exclusive || x.Group != "" && o.Group == x.Group })
}

// Stack picks of promotions that apply, each once and in their order, those that take
// something off: an exclusive one alone, of a group the one that takes most.
func Stack(apply []Less) Promoted {
	if i := slices.IndexFunc(apply, func(x Less) bool { return x.Exclusive }); i >= 0 {
		return apply[i : i+1]
	}
	return slices.DeleteFunc(slices.Clone(apply), func(x Less) bool {
		return x.Group != "" && slices.ContainsFunc(apply, func(o Less) bool {
			more := cmp.Or(cmp.Compare(o.Percent, x.Percent), cmp.Compare(o.Amount, x.Amount))
			return o.Group == x.Group && (more > 0 || more == 0 && x.behind(o.Promotion))
		})
	})
}

// behind tells whether another promotion applies before this one.
func (p *Promotion) behind(o *Promotion) bool {
	return cmp.Or(cmp.Compare(p.Order, o.Order), cmp.Compare(p.ID, o.ID)) > 0
}

// BaseZone is the destination's zone of one that may be of a promotion's prices, and what
// names these: "" where the component's own hold.
func BaseZone(zone string) (base, prices string) {
	base, prices, _ = strings.Cut(zone, mark)
	return base, prices
}

// ZoneLike is another destination's zone in which the same prices hold as in one.
func ZoneLike(of, like string) string {
	if _, prices := BaseZone(like); prices != "" {
		return of + mark + prices
	}
	return of
}

// PromotionsOf finds the promotions whose price a rule of a usage component is, and what
// each takes off; nil where that is the component's own.
func (o *Offering) PromotionsOf(u *Usage, rule string) Promoted {
	_, rest := BaseZone(rule)
	parts := strings.Split(rest, "/")
	if parts[0] == "" {
		return nil
	}
	for _, p := range o.Promotes(u) {
		if p.Zone("") == mark+parts[0] && (p[0].Kind != HappyHours || slices.Contains(parts, p[0].Window)) {
			return p
		}
	}
	return nil
}

// Lessens lists what promotions may take off a component's prices, in the order in which they
// apply, a loyalty promotion's tiers rising. None where one of them cannot be told by prices:
// see livePrices and Paying.
func (o *Offering) Lessens(u *Usage) []Less {
	if len(o.Promotions) == 0 || o.paid(u) {
		return nil
	}
	var faults []error
	for i := range o.Promotions {
		p := &o.Promotions[i]
		if !p.touches(u.Name) {
			continue
		}
		if p.livePrices(check{faults: &faults}, o, u); len(faults) > 0 {
			return nil
		}
	}
	return o.touching(u)
}

// Promotes lists the prices that promotions make of a component's: one for each way in which
// they may hold together. None where there are more than MaxPromoted.
func (o *Offering) Promotes(u *Usage) []Promoted {
	out, n, last := []Promoted{nil}, 0, (*Promotion)(nil)
	for _, x := range o.Lessens(u) {
		if x.Promotion != last { // which takes off once, by whatever tier
			n, last = len(out), x.Promotion
		}
		for _, with := range out[:n] {
			if with.takes(x.Promotion) {
				out = append(out, append(slices.Clip(with), x))
			}
		}
		if len(out) > MaxPromoted+1 {
			return nil
		}
	}
	return out[1:]
}

// livePrices reports what of a promotion cannot be told by prices of a usage component.
func (p *Promotion) livePrices(c check, o *Offering, u *Usage) {
	c.need(!strings.ContainsAny(p.ID, mark+" :/"), "id", p.ID, "the id becomes part of rule names: remove %%, :, / and spaces")
	c.need(p.Kind != Trial || u.MinEvent == 0 && u.MinPeriod == 0, "applies", u.Name, "a free trial does not waive this component's minimum: remove the minimum, or list only recurring and one-time charges in applies")
	for i := range u.Rates {
		r := &u.Rates[i]
		c.need(!strings.Contains(r.Zone+r.Name, mark), "applies", u.Name, "a zone or rate of this component has %% in its name, which is reserved for promotions: rename it")
	}
}

// PromotedRates are the rates that promotions add to a component's own. The error is a
// fault of a price that cannot be told exactly.
func (o *Offering) PromotedRates(u *Usage) (out []Rate, err error) {
	for _, p := range o.Promotes(u) {
		for i := range u.Rates {
			r := u.Rates[i]
			r.Zone = p.Zone(r.Zone)
			if r.Name != "" {
				r.Name = p.Zone(r.Name)
			}
			less, ok := r, true
			for _, x := range p {
				if less, ok = less.less(x.Percent); !ok {
					return nil, &Fault{Path: "promotions", Value: p.Zone(""), Remedy: "the prices of " + u.Name + " need fractions past 2^62: use rounder percentages, or round numbers of units (per)"}
				}
			}
			if hours := p[0]; hours.Kind == HappyHours { // it holds alone
				out = append(out, r)
				less.Window = hours.Window
				if less.Name != "" {
					less.Name += "/" + hours.Window
				}
			}
			out = append(out, less)
		}
	}
	return out, nil
}

// less is the rate with all its prices less by a percentage: prices of units exactly, fees
// and flat parts in whole micro-units, rounded down.
func (r Rate) less(off Percent) (Rate, bool) {
	ok := true
	amount := func(a money.Amount) money.Amount {
		n, err := money.MulDiv(int64(a), int64(Hundred-off), int64(Hundred), money.Floor)
		ok = ok && err == nil
		return money.Amount(n)
	}
	price := func(p Price) Price {
		out, fits := p.less(off)
		ok = ok && fits
		return out
	}
	r.Fee, r.Price = amount(r.Fee), price(r.Price)
	r.Tiers = slices.Clone(r.Tiers)
	for i := range r.Tiers {
		r.Tiers[i].Flat, r.Tiers[i].Price = amount(r.Tiers[i].Flat), price(r.Tiers[i].Price)
	}
	return r, ok
}

// less is the price less by a percentage: per as many units, where that is a whole amount.
// False when it needs a number past 2^62.
func (p Price) less(off Percent) (Price, bool) {
	if p.Amount == 0 || off >= Hundred {
		return Price{Per: p.Per}, true
	}
	num, den := reduced(uint64(Hundred-off), uint64(Hundred))
	amount, den := reduced(uint64(p.Amount), den)
	per := uint64(p.Per)
	if den > 1 {
		num, per = reduced(num, per)
	}
	over, a := bits.Mul64(amount, num)
	more, b := bits.Mul64(per, den)
	if over != 0 || more != 0 || a >= 1<<62 || b >= 1<<62 {
		return p, false
	}
	return Price{Amount: money.Amount(a), Per: int64(b)}, true
}

// reduced divides two numbers that are not 0 by what divides both.
func reduced(a, b uint64) (uint64, uint64) {
	x, y := a, b
	for y != 0 {
		x, y = y, x%y
	}
	return a / x, b / x
}
