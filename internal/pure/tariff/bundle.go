package tariff

import (
	"cmp"
	"math/bits"
	"slices"

	"meridian/internal/pure/money"
)

// MaxBundleParts bounds the parts of a bundle.
const MaxBundleParts = 8

// BundlePart is one of the services that a bundle's fee pays for. A region charges the fee as a whole, and the centre
// divides it with Offering.Split.
type BundlePart struct {
	Name    string  `json:"name"`
	Service string  `json:"service"`
	Percent Percent `json:"percent"`           // of the fee
	Without string  `json:"without,omitempty"` // the offering on which the other parts go on; "" = they end too
	Tax     string  `json:"tax,omitempty"`     // "" = the fee's
	Shares  []Share `json:"shares,omitempty"`  // beside the fee's

	Names Translations `json:"-" sheet:"names"`
}

// Bundle returns the fee that has parts, or nil. o may be nil.
func (o *Offering) Bundle() *Recurring {
	for i := 0; o != nil && i < len(o.Recurring); i++ {
		if len(o.Recurring[i].Parts) > 0 {
			return &o.Recurring[i]
		}
	}
	return nil
}

// Part returns the bundle's part that has a name, or nil. o may be nil.
func (o *Offering) Part(name string) *BundlePart {
	fee := o.Bundle()
	for i := 0; fee != nil && i < len(fee.Parts); i++ {
		if fee.Parts[i].Name == name {
			return &fee.Parts[i]
		}
	}
	return nil
}

// GoesOnAs reports whether the end of one of the bundle's parts leads to an offering. o may be nil.
func (o *Offering) GoesOnAs(id string) bool {
	fee := o.Bundle()
	return fee != nil && id != "" && slices.ContainsFunc(fee.Parts, func(p BundlePart) bool { return p.Without == id })
}

// Provides reports whether a service is one of the offering's.
func (o *Offering) Provides(service string) bool {
	return o.Service == service || slices.Contains(o.Services, service)
}

// earning returns the tax code and the partners' shares of a part of a fee.
func (p *BundlePart) earning(fee *Recurring) (string, []Share) {
	return cmp.Or(p.Tax, fee.Tax), slices.Concat(fee.Shares, p.Shares)
}

// BookedFees returns the recurring charges as invoices and revenue know them: each part of a bundle stands for itself,
// in place of its fee. The caller must not change the result.
func (o *Offering) BookedFees() []Recurring {
	if o.Bundle() == nil {
		return o.Recurring
	}
	var out []Recurring
	for i := range o.Recurring {
		fee := &o.Recurring[i]
		if len(fee.Parts) == 0 {
			out = append(out, *fee)
			continue
		}
		for k, price := range fee.divide(fee.ListPrice(), o.Currency.MinorUnit()) {
			p, part := &fee.Parts[k], *fee
			part.Name, part.Names, part.Parts = p.Name, p.Names, nil
			part.SetListPrice(price)
			part.Tax, part.Shares = p.earning(fee)
			out = append(out, part)
		}
	}
	return out
}

// Portion is an amount that is booked under the name of a component or of a bundle's part.
type Portion struct {
	Name   string
	Amount money.Amount
}

// Split divides a charge of a bundle's fee among its parts, or a refund if the amount is negative. Any other component
// gets the whole amount. The portions add up to the amount, and none shrinks when the amount grows, so a part is never
// refunded more than it was charged.
//
// before is what other balances have already paid of the same charge. With it, the portions of all payments add up to
// those of the whole charge. o may be nil.
func (o *Offering) Split(component string, before, amount money.Amount) []Portion {
	fee := o.Bundle()
	if fee == nil || fee.Name != component {
		return []Portion{{component, amount}}
	}
	sign := money.Amount(cmp.Compare(amount, 0))
	size, before := min(max(amount, -MaxPrice), MaxPrice)*sign, min(max(before, 0), MaxPrice)
	unit := o.Currency.MinorUnit()
	from, to := fee.divide(before, unit), fee.divide(before+size, unit)
	out := make([]Portion, len(fee.Parts))
	for i := range out {
		out[i] = Portion{fee.Parts[i].Name, (to[i] - from[i]) * sign}
	}
	out[0].Amount += amount - size*sign // only a damaged entry exceeds MaxPrice
	return out
}

// divide gives out an amount by the method of Sainte-Laguë: each unit goes to the part with the highest
// percent ÷ (2 × its units + 1), or to the first of equals. A fraction of a unit goes where the next unit would.
func (r *Recurring) divide(amount, unit money.Amount) []money.Amount {
	out, left := make([]money.Amount, len(r.Parts)), amount
	sure := max(int64(amount/unit)-int64(len(out)), 0) // every part gets at least its percentage of these units
	for i := range out {
		out[i] = money.Amount(r.Parts[i].Percent.Of(sure)) * unit
		left -= out[i]
	}
	// claim is a part's percentage times the divisor of another, in 128 bits.
	claim := func(i, other int) [2]uint64 {
		hi, lo := bits.Mul64(uint64(r.Parts[i].Percent), uint64(2*(out[other]/unit)+1)) //nolint:gosec // neither is negative
		return [2]uint64{hi, lo}
	}
	for step := 0; left > 0; step++ {
		best := 0
		for i := range out {
			if mine, theirs := claim(i, best), claim(best, i); slices.Compare(mine[:], theirs[:]) > 0 {
				best = i
			}
		}
		next := min(left, unit)
		if step > 2*len(out) { // the percentages do not add up, which Validate refuses
			next = left
		}
		out[best], left = out[best]+next, left-next
	}
	return out
}

// Resplit returns the bundle's fee, of this version or of the one before it, if this version divides that fee in
// another way. A refund is divided by the version in force, and must match the charge that it reduces.
func (o *Offering) Resplit(before *Offering) (fee string, changed bool) {
	for i := range o.Recurring {
		r := &o.Recurring[i]
		k := slices.IndexFunc(before.Recurring, func(b Recurring) bool { return b.Name == r.Name })
		if k >= 0 && !slices.EqualFunc(r.Parts, before.Recurring[k].Parts, func(a, b BundlePart) bool {
			return a.Name == b.Name && a.Percent == b.Percent && a.Service == b.Service && (a.Without == b.Without || !before.Grandfathered)
		}) {
			return r.Name, true
		}
	}
	return "", false
}

func (o *Offering) bundle(c check, k known) {
	for i := range o.Recurring {
		fee, at := &o.Recurring[i], c.in("recurring[%d]", i)
		if len(fee.Parts) == 0 {
			continue
		}
		at.need(fee == o.Bundle(), "parts", len(fee.Parts), "only one fee can have parts: remove them here")
		at.need(len(fee.Parts) >= 2 && len(fee.Parts) <= MaxBundleParts, "parts", len(fee.Parts), "give a bundle 2 to %d parts", MaxBundleParts)
		var sum Percent
		for j := range fee.Parts {
			p, in := &fee.Parts[j], at.in("parts[%d]", j)
			in.need(partName(p.Name), "name", p.Name, nameRemedy)
			in.need(!k.components[p.Name] && o.Part(p.Name) == p || fee != o.Bundle(), "name", p.Name, "this name is already used: choose another")
			in.need(k.services[p.Service], "service", p.Service, "name a service of the offering")
			in.need(p.Percent > 0 && p.Percent <= Hundred, "percent", p.Percent.Text(), "use more than 0 and at most 100 %%")
			in.need(p.Without == "" || p.Without != o.ID, "without", p.Without, "name another offering, or leave it out to end the whole bundle")
			tax(in, p.Tax)
			if len(p.Shares) > 0 {
				shares(in, slices.Concat(p.Shares, fee.Shares))
			}
			sum += min(max(p.Percent, 0), Hundred)
		}
		at.in("parts[%d]", len(fee.Parts)-1).need(sum == Hundred, "percent", sum.Text(), "the parts must add up to the whole fee: change their percentages")
	}
}
