package timeline

import (
	"cmp"
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// keptInArrears is keptAt for a period in arrears that had begun. It may be more than was charged, if a later pause or
// change of plan has shortened the period.
func (p *Period) keptInArrears(periods []*Period, at int64) (money.Amount, error) {
	e, i := &p.entry, slices.Index(periods, p)
	var next *Period
	for _, later := range periods[i+1:] {
		if later.Component == p.Component && later.entry.From == e.Until {
			next = later
			break
		}
	}
	// A pause or a change leaves its own day out, so the service ran on until the period was charged.
	ranOn := next == nil && e.Until < p.days.End() && at < e.BookedAt && p.days.Floor(e.BookedAt) == e.Until
	if e.Until <= at && !ranOn {
		return p.Paid, nil
	}
	first := p.days.OnDate(e.From)
	used := p.days.Count(first, at)
	if !contract.Prorates(p.Fee) {
		renewed := next != nil && next.Plan == p.Plan
		if e.Of == 0 || renewed || e.Days > p.days.Count(e.From, e.Until) { // it was charged to its end
			return p.Paid, nil
		}
		used = p.days.Count(first, p.days.End())
		if p.From.Equal(periods[0].From) { // the first part of a period costs the whole
			used = e.Of
		}
	}
	value, err := p.valueOfDays(used)
	var carry money.Amount
	for _, earlier := range periods[:i] {
		carry -= earlier.entry.Counted
		if earlier.entry.Cut.At <= at {
			carry += earlier.Reduced(Carried)
		}
	}
	return max(value-max(carry, e.Counted), 0), err
}

// valueOfDays returns the value that the period would have with another number of days.
func (p *Period) valueOfDays(days int64) (money.Amount, error) {
	e := &p.entry
	charged, of := cmp.Or(e.Days, p.days.Count(e.From, e.Until), 1), cmp.Or(e.Of, p.days.Length())
	listed, err := p.Plan.ListValue(p.Fee, e.From, charged, of)
	if err != nil {
		return 0, err
	}
	if listed == p.Value { // so that it is rounded once
		return p.Plan.ListValue(p.Fee, e.From, days, of)
	}
	return p.Plan.Prorate(p.Value, days, charged)
}
