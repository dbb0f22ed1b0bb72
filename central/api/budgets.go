package api

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/catalog/budgets"
	"meridian/internal/pure/money"
)

// sliceBody is a region's part of a budget. Amounts are money, or times.
type sliceBody struct {
	Region   string `json:"region"`
	Epoch    uint64 `json:"epoch"`
	Granted  any    `json:"granted"`
	Given    any    `json:"given"` // to customers, as the region has told
	Returned any    `json:"returned"`
	Left     any    `json:"left"`
	Suspense bool   `json:"in_suspense,omitempty"` // its epoch has ended: left is nobody's until it is released
}

type budgetBody struct {
	Promotion string      `json:"promotion"`
	Name      string      `json:"name"`
	Unit      string      `json:"unit"` // a currency, or events for a count
	Total     any         `json:"total"`
	Given     any         `json:"given"`
	Unleased  any         `json:"unleased"` // to be granted to regions that want it
	Regions   []sliceBody `json:"regions"`
}

func budgetOf(b *budgets.Budget) (budgetBody, error) {
	amount := func(n int64) any {
		if b.Unit.IsMoney() {
			return money.Amount(n).String()
		}
		return n
	}
	free, err := b.Unleased()
	out := budgetBody{Promotion: b.Promotion, Name: b.Name, Unit: string(b.Unit), Total: amount(b.Credited), Unleased: amount(free), Regions: []sliceBody{}}
	given := int64(0)
	for i := range b.Leases {
		l := &b.Leases[i]
		given += l.Totals.S
		out.Regions = append(out.Regions, sliceBody{Region: l.Region, Epoch: l.Epoch, Granted: amount(l.Totals.G), Given: amount(l.Totals.S),
			Returned: amount(l.Totals.X + l.Released), Left: amount(l.Totals.Out() - l.Released), Suspense: l.Suspense() > 0})
	}
	out.Given = amount(given)
	return out, err
}

// getBudgets tells what is left of the budgets and counts of an offering's promotions.
func (a *API) getBudgets(ctx context.Context, _ *Call, in idPath) (budgetsResponse, error) {
	return store.Read(ctx, a.Runner, "GET budgets", func(ctx context.Context, tx store.Tx) (budgetsResponse, error) {
		if _, err := a.Catalog.Latest(ctx, tx, "id", in.ID); err != nil {
			return budgetsResponse{}, err
		}
		list, err := a.Budgets.OfTx(ctx, tx, in.ID)
		if err != nil {
			return budgetsResponse{}, err
		}
		out := make([]budgetBody, len(list))
		for i := range list {
			if out[i], err = budgetOf(&list[i]); err != nil {
				return budgetsResponse{}, err
			}
		}
		return budgetsResponse{Budgets: out}, nil
	})
}
