package ledger

import (
	"context"
	"fmt"
	"strings"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Movement is what the centre added to an account's cash bucket or took from it, other than a payment, a chargeback
// or a correction: an adjustment, a change of the credit limit, or the payment of overrun.
type Movement struct {
	ID      string // of a limit or a paid debt: its journal's source
	Key     string // an adjustment's idempotency key
	Account string
	Unit    journal.Unit
	Kind    string       // a kind of adjustment, journal.LimitChanged or journal.DebtPaid
	Amount  money.Amount // positive if the bucket gains
	At      int64        // Unix microseconds
	Reason  string
}

// AdjustmentSource begins the source of the journal of an adjustment that credits an account.
const AdjustmentSource = "adjustment/"

// IsAdjustment reports whether the movement changes the account's balance.
func (m *Movement) IsAdjustment() bool {
	return m.Kind != journal.LimitChanged && m.Kind != journal.DebtPaid
}

// Source is the source of the movement's journal. A debit is booked as a claim of the same id.
func (m *Movement) Source() string {
	switch {
	case !m.IsAdjustment():
		return m.ID
	case m.Amount < 0:
		return "claim/" + m.ID + "/0"
	}
	return AdjustmentSource + m.ID
}

// MovementStore is what a Store needs for credit limits, adjustments and the collection of overrun. A backend without
// it has none of these.
type MovementStore interface {
	// InsertMovements adds movements; store.ErrExists when an id is taken.
	InsertMovements(ctx context.Context, list []Movement) error
	// Movements returns those with these ids.
	Movements(ctx context.Context, ids []string) ([]Movement, error)
	// MovementsOf lists an account's movements in [from, to), by (at, id), at most limit.
	MovementsOf(ctx context.Context, account string, from, to int64, limit int) ([]Movement, error)
	// MovementSums sums an account's movements before an instant, by kind.
	MovementSums(ctx context.Context, account string, before int64) (map[string]money.Amount, error)
	// Sums returns the balances of accounts of the general ledger in every unit, each limited to ±2^60.
	Sums(ctx context.Context, codes []string) ([]Balance, error)
}

// MovementsOf lists an account's movements like MovementStore.MovementsOf, on any backend.
func MovementsOf(ctx context.Context, st Store, account string, from, to int64, limit int) ([]Movement, error) {
	if m, ok := st.(MovementStore); ok {
		return m.MovementsOf(ctx, account, from, to, limit)
	}
	return nil, nil
}

// noteMovements stores the movements of the journals that change a limit or pay a debt.
func noteMovements(ctx context.Context, st Store, journals []journal.Journal) error {
	var list []Movement
	for i := range journals {
		j, code := &journals[i], journal.Receivable // either account is debited by what the bucket gains
		if j.Kind == journal.LimitChanged {
			code = journal.CreditLine
		} else if j.Kind != journal.DebtPaid {
			continue
		}
		for _, p := range j.Postings {
			if owner, ok := strings.CutPrefix(p.Account, code); ok {
				list = append(list, Movement{ID: j.Source, Account: owner, Unit: p.Unit, Kind: j.Kind, Amount: money.Amount(p.Amount), At: j.At})
			}
		}
	}
	m, ok := st.(MovementStore)
	if !ok || len(list) == 0 {
		return nil
	}
	if err := m.InsertMovements(ctx, list); err != nil {
		return fmt.Errorf("note %d movements: %w", len(list), err)
	}
	return nil
}
