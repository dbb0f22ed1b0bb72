package invoices

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// Debt is what is open of one item for one subscription. Subscription is empty for lines without one.
type Debt struct {
	Invoice, Number       string
	Due                   time.Time
	Account, Subscription string
	Currency              money.Currency
	Open                  money.Amount
}

// Debts lists what is open on the items that the accounts have a share in or pay, oldest first. What is open of a
// share is divided among its subscriptions in proportion to their lines.
func Debts(ctx context.Context, tx store.Tx, accounts []string) ([]Debt, error) {
	p, err := readOpen(ctx, tx, accounts)
	if err != nil {
		return nil, err
	}
	type sumOfLines struct {
		Invoice, Account, Subscription string
		Total                          money.Amount
	}
	rows, err := db.Rows[sumOfLines](ctx, tx, "sum lines by subscription",
		`SELECT invoice, account, subscription, sum(net + tax)::INT8 AS total FROM invoice_lines
		WHERE invoice = ANY($1::TEXT[]) GROUP BY invoice, account, subscription ORDER BY invoice, account, subscription`, slices.Collect(maps.Keys(p.docs)))
	if err != nil {
		return nil, err
	}
	byShare := map[[2]string][]sumOfLines{}
	for _, r := range rows {
		key := [2]string{r.Invoice, r.Account}
		byShare[key] = append(byShare[key], r)
	}
	var out []Debt
	for _, v := range slices.SortedFunc(maps.Values(p.docs), oldestFirst) {
		unit := v.Currency.MinorUnit()
		for _, share := range v.Shares {
			sums := byShare[[2]string{v.ID, share.Account}]
			if !v.Kind.IsDocument() {
				sums = []sumOfLines{{Total: v.Total}}
			}
			for i, open := range Spread(floor(share.Open, unit), db.Column(sums, func(r sumOfLines) money.Amount { return r.Total }), unit) {
				if open > 0 {
					out = append(out, Debt{v.ID, v.Number, v.Due, share.Account, sums[i].Subscription, v.Currency, open})
				}
			}
		}
	}
	return out, nil
}
