package verify

import (
	"cmp"
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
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

// sideBySide reports whether the fee of the newer version is another fee of the older one, or has taken the place of
// one. A fee whose place was taken has no charge of its own for those days.
func (r *FeeReview) sideBySide(o *Overlap) bool {
	older, newer := o.First, o.Second
	if older.Offering.Version > newer.Offering.Version {
		older, newer = newer, older
	}
	sameName := older.Terms.Name == newer.Terms.Name
	switch {
	case older.Offering.ID != newer.Offering.ID:
		return false
	case !sameName && recurringOf(older.Offering, newer.Terms.Name) != nil:
		return true
	}
	return slices.ContainsFunc(older.Offering.Recurring, func(other tariff.Recurring) bool {
		stays := recurringOf(newer.Offering, other.Name) != nil
		if other.Name == older.Terms.Name || stays && (sameName || other.Price == 0) {
			return false
		}
		return !r.covers(older.Offering, other.Name, o)
	})
}

// covers reports whether a version's component was charged for the whole first day of an overlap.
func (r *FeeReview) covers(version *tariff.Offering, component string, o *Overlap) bool {
	return slices.ContainsFunc(r.open, func(f *Fee) bool {
		return f.Offering.ID == version.ID && f.Terms.Name == component && f.Value() > 0 &&
			f.From <= o.From && o.From+secondsPerDay <= f.Until
	})
}
