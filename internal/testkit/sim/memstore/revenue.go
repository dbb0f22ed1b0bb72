package memstore

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

type revenueKey struct {
	revenue.Key
	day int32
}

type revenueStore struct{ *tx }

func (t revenueStore) Add(_ context.Context, rows []revenue.Row) (map[revenue.Key]int64, error) {
	out := map[revenue.Key]int64{}
	for _, r := range rows {
		k := revenueKey{r.Key, r.Day}
		put(t.tx, t.s.revenue, k, t.s.revenue[k]+r.Amount)
		if r.Day == revenue.AllTime {
			out[r.Key] = revenue.Rest(t.s.revenue[k])
		}
	}
	return out, nil
}

func (t revenueStore) Between(_ context.Context, from, to int32) ([]revenue.Sum, error) {
	sums := map[revenue.Key]revenue.Sum{}
	for k, amount := range t.s.revenue {
		if k.day < from || k.day >= to {
			continue
		}
		sum, err := money.Add(money.Amount(sums[k.Key].Amount), money.Amount(amount))
		if err != nil {
			return nil, err
		}
		sums[k.Key] = revenue.Sum{Key: k.Key, Amount: int64(sum)}
	}
	return sorted(sums, func(a, b revenue.Sum) int { return a.Compare(b.Key) }), nil
}

func (t revenueStore) Rests(_ context.Context, day int32) (map[revenue.Key]int64, error) {
	out := map[revenue.Key]int64{}
	for k, amount := range t.s.revenue {
		if k.day != revenue.AllTime && k.day < day {
			out[k.Key] = revenue.Rest(out[k.Key] + revenue.Rest(amount))
		}
	}
	return out, nil
}

type taxKey struct {
	code string
	from int32
	set  int64
}

func (t revenueStore) InsertTaxRate(_ context.Context, r revenue.TaxRate) error {
	return insertAll(t.tx, t.s.taxes, []revenue.TaxRate{r}, func(r revenue.TaxRate) taxKey { return taxKey{r.Code, r.From, r.SetAt} })
}

func (t revenueStore) TaxRates(context.Context) ([]revenue.TaxRate, error) {
	return sorted(t.s.taxes, func(a, b revenue.TaxRate) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.From, b.From), cmp.Compare(a.SetAt, b.SetAt))
	}), nil
}

func (r reader) Revenue(_ context.Context, fn func(verify.Revenue) error) error {
	var all []verify.Revenue
	for k, amount := range r.s.revenue {
		all = append(all, verify.Revenue{Region: k.Region, Offering: k.Offering, Version: k.Version, Component: k.Component, Unit: k.Unit, Day: k.day, Amount: amount})
	}
	slices.SortFunc(all, func(a, b verify.Revenue) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.Offering, b.Offering), cmp.Compare(a.Version, b.Version),
			cmp.Compare(a.Component, b.Component), cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Day, b.Day))
	})
	for _, x := range all {
		if err := fn(x); err != nil {
			return err
		}
	}
	return nil
}
