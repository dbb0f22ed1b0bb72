package tickets

import (
	"context"

	"meridian/central/office/db"
	"meridian/central/office/invoices"
	"meridian/central/office/projection"
	"meridian/central/store"
	"meridian/internal/money"
)

// unrefunded is a line's amount with tax, less the unused days that were refunded of it, whether invoiced or not.
func unrefunded(ctx context.Context, tx store.Tx, v *invoices.Invoice, line int) (money.Amount, error) {
	l := &v.Lines[line-1]
	gross := l.Net + l.Tax
	if l.Kind != string(projection.Fee) || l.Exact <= 0 || gross <= 0 {
		return gross, nil
	}
	// Two periods can share a day, so the fee's own row decides which of them a refund belongs to.
	refunded, err := db.Value[money.Amount](ctx, tx, "sum a fee's refunds", `SELECT (-coalesce(sum(r.amount), 0))::INT8 FROM daily_charges AS r
		WHERE r.account = $1 AND r.day >= $2::DATE AND r.day <= $3::DATE AND r.subscription = $4 AND r.offering = $5 AND r.component = $6 AND r.kind = 'fee_refund'
			AND EXISTS (SELECT 1 FROM daily_charges AS f WHERE f.account = $1 AND f.invoice = $7 AND f.kind = 'fee' AND f.subscription = $4
				AND f.offering = $5 AND f.component = $6 AND f.period_start <= r.period_start AND r.period_start < f.period_end)`,
		l.Account, l.From, l.To, l.Subscription, l.Offering, l.Component, v.ID)
	if err != nil || refunded <= 0 {
		return gross, err
	}
	unit := v.Currency.MinorUnit()
	units, err := money.MulDiv(int64(gross/unit), int64(max(l.Exact-refunded, 0)), int64(l.Exact), money.HalfUp)
	return money.Amount(units) * unit, err
}

// creditable is what a dispute may still be credited. A fee may have been refunded since it began.
func (d *dispute) creditable(ctx context.Context, tx store.Tx, v *invoices.Invoice) (money.Amount, error) {
	charged, err := unrefunded(ctx, tx, v, d.Line)
	return min(d.Amount, charged-d.CreditedBefore) - d.Credited, err
}
