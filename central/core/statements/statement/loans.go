package statement

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// openLoans adds the offline credit that is unpaid at the start of the period to the opening debt.
//
// When an epoch ends, its unpaid loans become claims, which the statement takes from the money instead. A loan in a
// late entry becomes a claim at the instant at which it is settled, so neither counts here.
func (s *Service) openLoans(ctx context.Context, tx store.Tx, out *Statement, totals map[journal.Kind]int64) error {
	lent := totals[journal.KindBorrowed] - totals[journal.KindRepaid]
	if lent == 0 {
		return nil
	}
	const allClaims = 1 << 30
	claims, err := s.Buckets(tx).ClaimsOf(ctx, out.Account, 0, out.From, allClaims)
	if err != nil {
		return fmt.Errorf("read the loans of ended epochs: %w", err)
	}
	for i := range claims {
		if c := &claims[i]; c.Kind == buckets.Debt && !strings.HasPrefix(c.ID, "late/") {
			lent -= c.Amount
		}
	}
	out.DebtOpening += money.Amount(lent)
	return nil
}

// claimLine takes a claim from the money. A claim for a loan replaces that debt, and leaves the balance as it is.
func claimLine(c *buckets.Claim) Line {
	l := Line{At: c.At, Kind: LineChargeback, Text: c.Reason, Amount: -money.Amount(c.Amount)}
	l.Source = "claim/" + c.ID + "/0"
	if c.Kind == buckets.OpeningDebt {
		l.Kind = LineOpeningDebt
	}
	if c.Kind == buckets.Debt {
		l.Owed = l.Amount
	}
	return l
}
