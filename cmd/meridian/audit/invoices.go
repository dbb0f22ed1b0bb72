package audit

import (
	"context"
	"fmt"

	"meridian/central/office/invoices"
	"meridian/internal/verify"
)

// CheckInvoices checks invoices and notes against their charges, numbers, allocations and the general ledger.
func (b *Books) CheckInvoices(ctx context.Context) ([]verify.Finding, error) {
	findings, err := invoices.Verify(ctx, b.db)
	if err != nil {
		return nil, fmt.Errorf("check the invoices: %w", err)
	}
	return findings, nil
}
