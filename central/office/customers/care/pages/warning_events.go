package pages

import (
	"context"

	"meridian/central/office/customers/care"
	"meridian/internal/web"
)

// warningText describes an event of package warnings.
func warningText(ctx context.Context, e *care.HistoryEntry) string {
	sum := web.Money(ctx, e.Amount, e.Currency)
	if e.Amount == "" {
		sum = web.Money(ctx, "0", e.Currency)
	}
	switch e.Kind {
	case "balance.low":
		return web.T(ctx, "Low balance: {amount}", sum)
	case "balance.short":
		return web.T(ctx, "The balance will not cover the fee of {date}: {amount} to pay", web.Day(ctx, e.Date), sum)
	case "price.changed":
		return web.T(ctx, "New prices of {plan} from {date}", e.Plan, web.Day(ctx, e.Date))
	}
	return web.T(ctx, "Usage threshold reached: {name}", e.Threshold)
}
