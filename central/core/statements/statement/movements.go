package statement

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// LineDebtPaid pays overrun and unpaid fees from the account's money: it lowers the money and the debt alike. An
// adjustment's line has the adjustment's kind, and a change of the credit limit has no line.
const LineDebtPaid LineKind = journal.DebtPaid

// openMovements adds the movements before the period to the opening balance and debt.
func (s *Service) openMovements(ctx context.Context, tx store.Tx, out *Statement) error {
	st, ok := s.Ledger(tx).(ledger.MovementStore)
	if !ok || out.From == 0 {
		return nil
	}
	sums, err := st.MovementSums(ctx, out.Account, out.From)
	if err != nil {
		return fmt.Errorf("sum adjustments: %w", err)
	}
	delete(sums, journal.LimitChanged)
	for _, amount := range sums {
		if out.Opening, err = money.Add(out.Opening, amount); err != nil {
			return err
		}
	}
	out.DebtOpening += sums[journal.DebtPaid]
	return nil
}

// movementLines returns the lines of the period's movements.
func (s *Service) movementLines(ctx context.Context, tx store.Tx, out *Statement) (lines []Line, err error) {
	list, err := ledger.MovementsOf(ctx, s.Ledger(tx), out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return nil, fmt.Errorf("read adjustments: %w", err)
	}
	if len(list) > MaxLines {
		return nil, tooLong()
	}
	for i := range list {
		m := &list[i]
		l := Line{At: m.At, Kind: LineKind(m.Kind), Text: m.Reason, Amount: m.Amount, Source: m.Source()}
		if l.Kind == LineDebtPaid {
			l.Owed = m.Amount
		}
		if m.Kind != journal.LimitChanged {
			lines = append(lines, l)
		}
	}
	return lines, nil
}
