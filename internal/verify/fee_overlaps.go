package verify

import (
	"cmp"
	"slices"

	"meridian/internal/money"
	"meridian/internal/tariff"
)

// findOverlaps lists the pairs of open fees that charge for a day twice.
func (r *FeeReview) findOverlaps() {
	byStart := make([]int, 0, len(r.open))
	for i, f := range r.open {
		if f.Value() > 0 {
			byStart = append(byStart, i)
		}
	}
	slices.SortStableFunc(byStart, func(i, j int) int { return cmp.Compare(r.open[i].From, r.open[j].From) })
	for n, i := range byStart {
		for _, j := range byStart[n+1:] {
			if r.open[j].From >= r.open[i].Until {
				break
			}
			first, second := r.open[min(i, j)], r.open[max(i, j)]
			o := Overlap{First: first, Second: second, From: r.open[j].From, To: min(first.Until, second.Until),
				strict: first.strict && second.strict}
			if o.matters() && !r.sideBySide(&o) {
				r.Twice = append(r.Twice, o)
			}
		}
	}
}

// matters reports whether the overlap has a day that the first fee would have refunded or carried over. Two fees may
// share the day of a change, and a month of 30 days has no price for a 31st.
func (o *Overlap) matters() bool {
	f, seconds := o.First, o.To-o.From
	if f.Terms.Proration == tariff.Fixed30 && f.Until-f.From > 2*secondsPerDay {
		seconds -= secondsPerDay
	}
	days := seconds / secondsPerDay
	if days < 1 {
		return false
	}
	value, err := money.MulDiv(int64(f.Value()), days*secondsPerDay, f.To-f.From, money.Floor)
	return err != nil || money.Amount(value) >= f.Offering.Currency.MinorUnit()
}

// sideBySide reports whether the second fee is another fee of the first one's version, or has taken the place of one.
func (r *FeeReview) sideBySide(o *Overlap) bool {
	old, now, name := o.First.Offering, o.Second.Offering, o.Second.Terms.Name
	switch {
	case old.ID != now.ID:
		return false
	case name != o.First.Terms.Name && recurringOf(old, name) != nil:
		return true
	}
	return slices.ContainsFunc(old.Recurring, func(other tariff.Recurring) bool {
		gone := other.Name != o.First.Terms.Name && recurringOf(now, other.Name) == nil
		return gone && !r.covers(old, other.Name, o)
	})
}

// covers reports whether a version's component was charged for the whole first day of an overlap.
func (r *FeeReview) covers(version *tariff.Offering, component string, o *Overlap) bool {
	return slices.ContainsFunc(r.open, func(f *Fee) bool {
		return f.Offering.ID == version.ID && f.Terms.Name == component && f.Value() > 0 &&
			f.From <= o.From && o.From+secondsPerDay <= f.Until
	})
}
