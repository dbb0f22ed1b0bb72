package records

import (
	"context"

	"meridian/central/base/store"
)

// Unmasked returns the records of those customers that exist, with their personal data in full. It is for documents
// that are addressed to the customer. A route must not return it without a disclosure.
func (s *Service) Unmasked(ctx context.Context, tx store.Tx, ids []string) (map[string]*Record, error) {
	found, err := s.profiles(ctx, tx, ids)
	out := make(map[string]*Record, len(found))
	for id, p := range found {
		out[id] = &p.Record
	}
	return out, err
}
