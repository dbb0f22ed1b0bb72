package assurance

import (
	"context"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

const staffSignIn = "staff-sign-in"

// staffSignIns finds every service whose plan opens routers. A case that is accepted confirms its holder as staff.
func (s *scan) staffSignIns(ctx context.Context) ([]finding, error) {
	facts, err := store.Read(ctx, s.DB, "assurance.staff-plans", func(ctx context.Context, tx store.Tx) (*tariff.SelfCare, error) {
		return s.Core.Catalog.SelfCareTx(ctx, tx)
	})
	if err != nil || len(facts.Staff) == 0 {
		return nil, err
	}
	return s.ofLines(ctx, nil, `SELECT `+lineColumns+` FROM lines AS l
		WHERE NOT l.terminated AND l.offering = ANY($1::TEXT[])`, facts.Staff)
}
