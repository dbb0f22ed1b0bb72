package invoices

import (
	"context"

	"meridian/central/access"
	"meridian/central/store"
)

// LoadFor is Load for a request: it also takes a printed number, and refuses a document outside the user's regions.
func (s *Service) LoadFor(ctx context.Context, tx store.Tx, user access.Principal, id string) (*Invoice, error) {
	v, _, err := s.visible(ctx, tx, user, id)
	return v, err
}
