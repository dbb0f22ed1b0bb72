package billing

import (
	"context"

	"meridian/central/store"
)

// NetOfferings lists the offerings to whose prices the invoice adds tax. Only postpaid accounts can have them.
func NetOfferings(ctx context.Context, tx store.Tx) ([]string, error) {
	rules, err := loadTaxRules(ctx, tx)
	return rules.Net, err
}
