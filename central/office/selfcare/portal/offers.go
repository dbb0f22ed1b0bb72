package portal

import (
	"context"
	"slices"

	"meridian/central/base/store"
)

// Offers reports whether a capability is on, for code that runs outside a customer's request.
func (*Portal) Offers(ctx context.Context, tx store.Tx, c Capability) (bool, error) {
	s, err := loadSettings(ctx, tx)
	return err == nil && !slices.Contains(s.Off, c), err
}
