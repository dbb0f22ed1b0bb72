package audit

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/office/insight/reports"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/verify"
)

// ProjectionCheck is the id of the projections' finding.
const ProjectionCheck = "P1"

// CheckProjections checks the tables of sessions, traffic and charges against the ledgers.
func (b *Books) CheckProjections(ctx context.Context) (verify.Finding, error) {
	v, err := projection.Verify(ctx, b.db)
	f := verify.Finding{ID: ProjectionCheck, OK: err == nil, Checked: v.Entries, Detail: "sessions, traffic and charges equal the ledgers"}
	switch {
	case errors.Is(err, projection.ErrDiffers):
		f.Detail = err.Error() + ": run meridian ctl job rebuild-projections"
	case err != nil:
		return f, fmt.Errorf("check the projections: %w", err)
	case v.Absent:
		f.Detail = "there are no projections to check: the centre is not upgraded yet, or a rebuild has just begun"
	case v.Lag > 0:
		f.Detail += fmt.Sprintf("; entries not projected yet: %d", v.Lag)
	}
	return f, nil
}

// RollUpCheck is the id of the finding on the reports' roll-ups.
const RollUpCheck = "P2"

// CheckRollUps checks the sums that reports read against the tables that they are made of.
func (b *Books) CheckRollUps(ctx context.Context) (verify.Finding, error) {
	scanner, err := b.db.OpenReports(ctx)
	if err != nil {
		return verify.Finding{}, err
	}
	defer scanner.Close()
	checked, err := reports.VerifyRollUps(ctx, &feature.Env{DB: b.db, Reports: scanner})
	f := verify.Finding{ID: RollUpCheck, OK: err == nil, Checked: checked, Detail: "the reports' roll-ups equal their sources"}
	if errors.Is(err, reports.ErrDiffers) {
		f.Detail = err.Error() + ": run meridian ctl job rebuild-projections"
	} else if err != nil {
		return f, fmt.Errorf("check the reports' roll-ups: %w", err)
	}
	return f, nil
}
