package assurance

import (
	"context"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/assurance/days"
	"meridian/internal/pure/verify"
)

// VerifyDays checks that no day of service was given back twice (I10), or charged to two holders of a line (I11).
func VerifyDays(ctx context.Context, database *cockroach.DB) ([]verify.Finding, error) {
	return days.Verify(ctx, database)
}
