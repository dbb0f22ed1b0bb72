// Package placed finds the row of a mass change that has placed a plan change. Package sales may import it.
package placed

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// Scheduled is a subquery with the sales orders of the plan changes that wait for their date.
const Scheduled = `(SELECT sales_order FROM mass_rows WHERE state = 'scheduled' AND target <> '')`

// Withdrawn is the condition that the sales order o belongs to a mass change that is being withdrawn. The change's job
// will cancel the order.
const Withdrawn = `EXISTS (SELECT 1 FROM mass_rows AS r JOIN mass_changes AS c ON c.id = r.mass_change
	WHERE r.customer = o.customer AND r.sales_order = o.id AND r.state = 'scheduled' AND c.state = 'cancelling')`

// Row is the plan change of one service.
type Row struct {
	Offering, Reason string       // the old plan, and why it is left
	Monthly          money.Amount // the rise in the preview
	Forecast         struct {     // of a retirement
		At        time.Time           `json:"at"`
		Discounts []contract.Discount `json:"discounts"`
	}
}

// Find returns the row of a customer's sales order or of its command, or store.ErrNotFound.
func Find(ctx context.Context, tx store.Tx, customer, order, command string) (Row, error) {
	return db.Row[Row](ctx, tx, "find the mass change of an order", `SELECT r.offering, r.monthly,
			c.terms::JSONB ->> 'reason' AS reason, coalesce(f.move, '{}')::JSONB AS forecast
		FROM mass_rows AS r JOIN mass_changes AS c ON c.id = r.mass_change
		LEFT JOIN plan_forecast_rows AS f ON f.forecast = (c.terms::JSONB ->> 'forecast')
			AND f.subscription = r.subscription AND f.mass_change = c.id
		WHERE r.customer = $1 AND (r.sales_order = $2 OR r.command <> '' AND r.command = $3)`, customer, order, command)
}

// OtherRise returns when a mass change last raised a service's bill, apart from one order or command. It is zero if
// none has.
func OtherRise(ctx context.Context, tx store.Tx, customer, subscription, except string) (time.Time, error) {
	// The order for a renewal at midnight is sent 15 minutes early.
	return db.Value[time.Time](ctx, tx, "find an earlier rise", `SELECT
			coalesce(max(effective_at) + INTERVAL '15 minutes', $4::TIMESTAMPTZ)
		FROM mass_rows WHERE customer = $1 AND subscription = $2 AND sales_order <> $3 AND command <> $3
			AND state IN ('sent', 'done') AND monthly > 0`, customer, subscription, except, time.Time{})
}
