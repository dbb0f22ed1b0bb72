package trial

import (
	"errors"
	"fmt"
	"strings"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// change reads a quantity; of weighted units, a level's change, it may be negative.
func change(text string, unit tariff.Unit, weighted bool) (int64, error) {
	body, lower := strings.CutPrefix(text, "-")
	if whole, fraction, _ := strings.Cut(body, "."); unit == tariff.Events && strings.Trim(fraction, "0") == "" {
		body = whole // a spreadsheet writes 3 as 3.0
	}
	n, err := sheet.ParseQuantity(body, unit)
	switch {
	case err != nil:
		return 0, err
	case n < 0 || lower && !weighted:
		return 0, errors.New("is negative")
	case lower:
		return -n, nil
	}
	return n, nil
}

// weight reads for which part of the period a change counts: parts of the scale, or a
// fraction, which must be a whole number of them; it is all of them at most.
func weight(text string, scale int64) (int64, error) {
	if scale == 0 {
		return 0, errors.New("is set, but the component has no weight_scale")
	}
	if !strings.ContainsAny(text, "./") {
		n, err := sheet.ParseQuantity(text, tariff.Events)
		if err != nil || n < 0 || n > scale {
			return 0, fmt.Errorf("is not a whole number of at most %d parts", scale)
		}
		return n, nil
	}
	r, err := sheet.ParseRatio(text)
	if err != nil {
		return 0, err
	}
	n, err := money.MulDiv(scale, r.Num, r.Den, money.Floor)
	if up, _ := money.MulDiv(scale, r.Num, r.Den, money.Ceil); err != nil || up != n || n > scale {
		return 0, fmt.Errorf("is not a whole number of at most %d parts", scale)
	}
	return n, nil
}

// weigh finds for which part of its period a change counts that does not say it.
func (p *person) weigh(e *Event, component int, until int64, u *rating.Use) {
	if c := &p.v.Usage[component]; c.WeightScale > 0 && e.Weight == "" {
		u.Weight = p.v.plan.Weigh(component, c.CountedEvery(), until, u.From, u.Quantity > 0)
	}
}
