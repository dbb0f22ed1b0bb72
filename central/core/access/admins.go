package access

import (
	"context"
	"fmt"

	"meridian/central/base/store"
)

// OnlyOneAdminEverTx reports whether at most one staff user has ever had the admin role. Admins who
// were revoked, or whose login now has another role, count. So do users whose own role could
// approve everything that an admin can.
func (s *Service) OnlyOneAdminEverTx(ctx context.Context, tx store.Tx) (bool, error) {
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return false, fmt.Errorf("list operators: %w", err)
	}
	admins := 0
	for i := range all {
		if all[i].FullAdmin() || all[i].WasAdmin {
			admins++
		}
	}
	return admins <= 1, nil
}
