package notify

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
)

// keepVisible limits a customer's messages, AS n, to those that a user may read. A user who lacks one of the
// customer's regions sees those about their own regions' accounts, services and invoices, and those about none.
func keepVisible(ctx context.Context, tx store.Tx, where *db.Where, user access.Principal, customer string) error {
	if !user.Limited() {
		return nil
	}
	units, err := records.WithUnits(ctx, tx, customer)
	if err != nil {
		return err
	}
	elsewhere, err := corerows.PartlyOutside(ctx, tx, units, user.Regions)
	if !elsewhere {
		return err
	}
	own, err := db.Values[string](ctx, tx, "list visible accounts and services", `SELECT a.id FROM published.accounts AS a
		WHERE a.customer = ANY($1::TEXT[]) AND `+corerows.Scope("$2").AccountOr(`a.id`, `a.customer`)+`
		UNION ALL SELECT s.id FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id
		WHERE a.customer = ANY($1::TEXT[]) AND s.home = ANY($2::TEXT[])`, units, user.Regions)
	if err != nil {
		return err
	}
	// Earlier releases did not record the account of a message about an order.
	where.And(`n.about = ANY(?::TEXT[]) OR n.about = '' AND n.topic NOT LIKE 'order.%'`, own)
	// An invoice of an account in the user's region may cover branches elsewhere.
	documents, err := invoices.VisibleOf(ctx, tx, user, customer)
	where.And(`n.topic NOT LIKE 'invoice.%' OR n.invoice = ANY(?::TEXT[])`, documents)
	return err
}
