package audit

import (
	"context"
	"fmt"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/insight/assurance"
	"meridian/internal/pure/verify"
)

// CheckInvoices checks invoices and notes against their charges, numbers, allocations, days and the general ledger.
func (b *Books) CheckInvoices(ctx context.Context) ([]verify.Finding, error) {
	findings, err := invoices.Verify(ctx, b.db)
	if err != nil {
		return nil, fmt.Errorf("check the invoices: %w", err)
	}
	days, err := assurance.VerifyDays(ctx, b.db)
	if err != nil {
		return nil, fmt.Errorf("check the days of services: %w", err)
	}
	return append(findings, days...), nil
}
