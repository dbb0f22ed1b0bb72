package collections

import (
	"context"

	"meridian/central/base/store"
)

// TerminateWith has fn end the services of debtors and settle their accounts. Call it while the features register.
func (s *Service) TerminateWith(fn func(ctx context.Context, tx store.Tx, subscriptions []string) error) {
	s.terminate = fn
}
