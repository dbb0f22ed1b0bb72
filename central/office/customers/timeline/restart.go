package timeline

import (
	"context"
	"time"

	"meridian/central/core/payments"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/pure/contract"
)

// earlierStart describes a backdated start whose first fees are on their way, or wait for money.
func (l *Line) earlierStart() (*contract.EarlierStart, error) {
	entered := time.UnixMicro(l.CreatedAt).Unix()
	plan, err := l.Catalog.Link(l.Catalog.versions[l.Offering], l.bought, entered)
	if err != nil {
		return nil, err
	}
	return &contract.EarlierStart{Plan: plan, First: l.FirstDay, Until: entered}, nil
}

// expectRestarts gives unpaid lines the money with which their regions will try to restart them.
func (l *loader) expectRestarts(ctx context.Context, lines []*Line, balances map[string]payments.Balance) error {
	retries := map[string]bool{} // by region
	for _, line := range lines {
		b := balances[line.Account]
		if !line.present.Unpaid || b.Postpaid || b.Available <= 0 {
			continue
		}
		if _, known := retries[line.Home]; !known {
			reached, err := regionlevel.Reached(ctx, l.tx, l.env, line.Home, regionlevel.Retry)
			if err != nil {
				return err
			}
			retries[line.Home] = reached
		}
		if retries[line.Home] {
			line.present.Retry = line.present.Money
		}
	}
	return nil
}
