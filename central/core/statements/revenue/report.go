package revenue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/money"
)

// days reads a span of days, the second left out; "" is the first day, and the last.
func days(from, to string) (a, b int32, err error) {
	a, b = AllTime+1, 1<<30
	for _, x := range []struct {
		field, text string
		day         *int32
	}{{"from", from, &a}, {"to", to, &b}} {
		if x.text == "" {
			continue
		}
		at, err := time.Parse(time.DateOnly, x.text)
		if err != nil || at.Unix() < 86400 {
			return 0, 0, fault.Bad(x.field, x.text, "not a valid date", "write it as YYYY-MM-DD, e.g. 2026-11-01")
		}
		*x.day = int32(at.Unix() / 86400)
	}
	if b <= a {
		return 0, 0, fault.Bad("from, to", from, "the period is empty", "set to later than from; the day in to is not included")
	}
	return a, b, nil
}

// Partners tells what partners get of what was charged from one day on and before another,
// by partner and component. Days are those of each offering's zone.
func (s *Service) Partners(ctx context.Context, from, to string) ([]Partner, error) {
	first, end, err := days(from, to)
	if err != nil {
		return nil, err
	}
	return store.Read(ctx, s.runner, "revenue.partners", func(ctx context.Context, tx store.Tx) ([]Partner, error) {
		sums, err := s.between(ctx, tx, first, end)
		if err != nil {
			return nil, err
		}
		rests, err := s.stores(tx).Rests(ctx, first)
		if err != nil {
			return nil, fmt.Errorf("read what was charged before: %w", err)
		}
		out := []Partner{}
		for i := range sums {
			x := &sums[i]
			v, err := s.version(ctx, tx, versionID{x.Offering, x.Version})
			if err != nil {
				return nil, err
			}
			if v == nil || x.Amount == 0 {
				continue
			}
			k := v.component(x.Component)
			if k < 0 {
				continue
			}
			before := rests[x.Key] // whole hundreds leave no rest: the difference is that of the sums
			for _, share := range v.components[k].shares {
				out = append(out, Partner{Partner: share.Partner, Offering: x.Offering, Version: x.Version, Component: x.Component, Unit: x.Unit,
					Charged: money.Amount(x.Amount), Percent: share.Percent, Part: money.Amount(share.Percent.Of(before+x.Amount) - share.Percent.Of(before))})
			}
		}
		return merged(out)
	})
}

// between reads what was charged in a span of days.
func (s *Service) between(ctx context.Context, tx store.Tx, from, to int32) ([]Sum, error) {
	list, err := s.stores(tx).Between(ctx, from, to)
	if err != nil {
		return nil, tooMuch(fmt.Errorf("read what was charged: %w", err))
	}
	return list, nil
}

// tooMuch turns a sum that does not fit into the asker's fault.
func tooMuch(err error) error {
	if errors.Is(err, money.ErrOverflow) {
		return fault.New(fault.TooLarge, "from, to", "", "the total is too large to report", "ask for a shorter period")
	}
	return err
}

// merged adds up what differs by region alone.
func merged(list []Partner) ([]Partner, error) {
	order := func(a, b Partner) int {
		return cmp.Or(cmp.Compare(a.Partner, b.Partner), cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Offering, b.Offering), cmp.Compare(a.Version, b.Version),
			cmp.Compare(a.Component, b.Component), cmp.Compare(a.Percent, b.Percent))
	}
	slices.SortStableFunc(list, order)
	out := list[:0]
	for _, p := range list {
		if n := len(out); n > 0 && order(out[n-1], p) == 0 {
			sum, err := money.Add(out[n-1].Charged, p.Charged)
			if err != nil {
				return nil, tooMuch(err)
			}
			out[n-1].Charged, out[n-1].Part = sum, out[n-1].Part+p.Part
			continue
		}
		out = append(out, p)
	}
	return out, nil
}
