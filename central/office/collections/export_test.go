package collections

import (
	"context"
	"time"

	"meridian/central/office/feature"
	"meridian/central/office/invoices"
	"meridian/central/store"
)

// At returns a service with its own clock. A test takes the two halves of a run through it, while the centre's own
// runs find nothing due.
func At(env *feature.Env, inv *invoices.Service, now time.Time) *Service {
	own := *env
	own.Now = func() time.Time { return now }
	return &Service{env: &own, invoices: inv, zone: time.UTC}
}

// Pick returns the accounts that a run would act on.
func (s *Service) Pick(ctx context.Context) ([]string, error) {
	p, err := s.pick(ctx, "")
	return p.work, err
}

// Collect acts on an account.
func (s *Service) Collect(ctx context.Context, tx store.Tx, account string) error {
	return s.collect(ctx, tx, account)
}
