package explain

import (
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/why"
)

// findMovement reads the movement of a source that begins with adjustment/ or debt/.
func (s *Service) findMovement(ctx context.Context, tx store.Tx, source string) (ledger.Movement, error) {
	if st, ok := s.Ledger(tx).(ledger.MovementStore); ok {
		found, err := st.Movements(ctx, []string{strings.TrimPrefix(source, ledger.AdjustmentSource)})
		if err != nil {
			return ledger.Movement{}, err
		}
		if len(found) == 1 && found[0].Source() == source {
			return found[0], nil
		}
	}
	return ledger.Movement{}, fault.Missing("id", source, "the adjustment", "check the id")
}

// movement explains a credit adjustment, or the payment of overrun.
func (s *Service) movement(ctx context.Context, tx store.Tx, source string, l why.Language) (why.Answer, error) {
	m, err := s.findMovement(ctx, tx, source)
	if err != nil {
		return why.Answer{}, err
	}
	if m.Kind == journal.DebtPaid && m.Amount > 0 {
		m.Kind = "debt_refunded"
	}
	return why.ExplainBooked(l, &why.Booked{
		Kind: m.Kind, Source: source, At: m.At, Account: m.Account, Unit: m.Unit, Amount: max(m.Amount, -m.Amount),
		Reason: m.Reason,
	}), nil
}
