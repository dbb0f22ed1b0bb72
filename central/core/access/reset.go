package access

import (
	"context"

	"meridian/central/base/store"
)

// ResetFunc ends the means of access that someone could have obtained while signed in as a user.
type ResetFunc func(ctx context.Context, tx store.Tx, user Principal) error

// OnReset adds a function that ResetTx calls. A feature that issues a secret to a signed-in user needs one. Call it
// before requests are served.
func (s *Service) OnReset(end ResetFunc) { s.onReset = append(s.onReset, end) }

// ResetTx ends what was issued to a user whose password or session may be in the wrong hands.
func (s *Service) ResetTx(ctx context.Context, tx store.Tx, user Principal) error {
	for _, end := range s.onReset {
		if err := end(ctx, tx, user); err != nil {
			return err
		}
	}
	return nil
}
