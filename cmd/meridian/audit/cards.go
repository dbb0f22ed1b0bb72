package audit

import (
	"context"
	"fmt"

	"meridian/central/office/payments/vouchers"
	"meridian/internal/pure/verify"
)

// CheckCards checks the books of hotspot cards against the cards.
func (b *Books) CheckCards(ctx context.Context) (verify.Finding, error) {
	f, err := vouchers.VerifyCards(ctx, b.db)
	if err != nil {
		return f, fmt.Errorf("check the hotspot cards: %w", err)
	}
	return f, nil
}
