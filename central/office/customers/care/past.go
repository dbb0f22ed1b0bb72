package care

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// pastLines words the fees for a preview, and adds them up.
func (s *service) pastLines(
	ctx context.Context, tx store.Tx, o *tariff.Offering, promotion string, from time.Time,
) (lines []PreviewLine, total money.Amount, _ error) {
	if from.IsZero() {
		return nil, 0, nil
	}
	zone, err := zones.Load(zones.Latest, o.Zone)
	if err != nil {
		return nil, 0, err
	}
	midnight := func(day time.Time) time.Time {
		return time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone).UTC()
	}
	fees, err := timeline.PastFees(ctx, tx, s.Env, o.ID, promotion, from)
	for _, f := range fees {
		total += f.Amount
		lines = append(lines, PreviewLine{Kind: "fee", Plan: o.Name, Component: f.Component,
			Names: f.Plan.NamesOf(f.Component),
			From:  midnight(f.First), To: midnight(f.Last.AddDate(0, 0, 1)), Amount: f.Amount.String()})
	}
	return lines, total, err
}
