package screening

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
)

// Debt is money that one account did not pay in time.
type Debt struct {
	Amount     string `json:"amount"`
	Currency   string `json:"currency"`
	WrittenOff bool   `json:"written_off,omitempty"`

	amount money.Amount
}

// debtsOf returns, by customer, the overdue open items, and the write-offs that stand. Charges that are not invoiced are
// a debt only on an account without a service.
func (s *Service) debtsOf(ctx context.Context, tx store.Tx, user access.Principal, ids []string) (map[string][]Debt, error) {
	type row struct {
		ID, Customer        string
		InService           bool
		Overdue, WrittenOff money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read old debts", `SELECT a.id, a.customer,
			EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = a.id AND NOT s.terminated) AS in_service,
			coalesce((SELECT sum(h.open) FROM invoice_shares AS h JOIN published.invoices AS i ON i.id = h.invoice
				WHERE h.account = a.id AND i.open > 0 AND i.due_date < $4::DATE), 0)::INT8 AS overdue,
			coalesce((SELECT sum(m.amount) FROM centre_movements AS m
			WHERE m.account = a.id AND m.kind IN ('write_off', 'write_off_reversed')), 0)::INT8 AS written_off
		FROM published.accounts AS a WHERE a.customer = ANY($3::TEXT[])
			AND ($1::BOOL OR `+corerows.Scope("$2").AccountOr(`a.id`, `a.customer`)+`)
		ORDER BY a.id`, !user.Limited(), user.Regions, ids, s.env.Now().UTC().Format(time.DateOnly))
	if len(rows) == 0 {
		return nil, err
	}
	balances, err := s.env.Core.Payments.BalancesTx(ctx, tx, db.Column(rows, func(r row) string { return r.ID }))
	out := map[string][]Debt{}
	for _, r := range rows {
		b := balances[r.ID]
		add := func(amount money.Amount, writtenOff bool) {
			if amount -= amount % invoices.MinorUnit(b.Currency); amount > 0 {
				out[r.Customer] = append(out[r.Customer], Debt{amount.String(), string(b.Currency), writtenOff, amount})
			}
		}
		if !r.InService {
			r.Overdue = max(r.Overdue, -b.Balance)
		}
		add(r.Overdue, false)
		add(r.WrittenOff, true)
	}
	return out, err
}
