package rerating

import (
	"cmp"
	"maps"
	"slices"

	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// charged tells by component what a correction changes of what was charged: what is owed
// or borne more, less what is given back. It is counted by the version that had priced the
// record, so that partners give back what they had got of it; usage that this version had
// no price for is counted by the corrected one. By tells it of records in parts. Late entries
// that were never summed are not counted: of a correction of such only what others changed is.
// First tells that the record was not corrected before.
func (x *run) charged(c *Correction, rec *Record, by []replay.Difference, first bool) []revenue.Charged {
	rest := c.Owed + c.Absorbed - c.Refunded()
	whole := money.Amount(0)
	for _, d := range by {
		whole += d.More
	}
	// Each component has its own difference, also where some rise and others fall, unless a part
	// is waived, was corrected before, or is of what bonuses paid.
	exact := whole == rest && first
	if rest == 0 && !exact {
		return nil
	}
	v := x.old
	if x.follows(rec.Entry) {
		v = x.new
	}
	switch {
	case len(by) > 0:
	case rec.Late:
		return nil
	case rec.Entry.Kind == journal.KindQuarantine || v.meter < 0:
		if v = x.new; v.meter < 0 {
			return nil
		}
		fallthrough
	default:
		by = []replay.Difference{{Component: v.plan.Name(v.meter)}}
	}
	var out []revenue.Charged
	for i, d := range by {
		n := d.More
		if !exact {
			n = within(n, rest)
		}
		if i == len(by)-1 && !rec.Late {
			n = rest
		}
		if rest -= n; n != 0 {
			of := x.having(d.Component, v)
			out = append(out, revenue.Charged{Offering: of.ID, Version: of.Version, Component: d.Component, Amount: n, At: x.now.UnixMicro()})
		}
	}
	return out
}

// billByComponent divides what the customer owes more among the components, if the offering taxes them differently.
// The part that the operator bears is billed to nobody.
func (c *Correction) billByComponent(o *tariff.Offering) {
	mixed := slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Tax != o.Usage[0].Tax })
	if !mixed || len(c.Charged) < 2 {
		return
	}
	absorbed := c.Absorbed
	for i := range c.Charged {
		part := within(c.Charged[i].Amount, absorbed)
		c.Charged[i].Billed = c.Charged[i].Amount - part
		absorbed -= part
	}
}

// having is the version by which a component is counted: v where it has it, else the corrected or the
// wrong one, or another that has rated usage which hangs on theirs.
func (x *run) having(component string, v *Version) *tariff.Offering {
	others := slices.DeleteFunc(slices.Collect(maps.Values(x.rates)), func(o *replay.Version) bool { return o == nil })
	slices.SortFunc(others, func(a, b *replay.Version) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Version, b.Version))
	})
	for _, o := range append([]*replay.Version{v.parts, x.new.parts, x.old.parts}, others...) {
		if o.Plan.Component(component) >= 0 {
			return o.Offering
		}
	}
	return v.Offering
}

// within is as much of an amount as another has on the same side of nothing.
func within(n, of money.Amount) money.Amount {
	if of < 0 {
		return max(min(n, 0), of)
	}
	return min(max(n, 0), of)
}
