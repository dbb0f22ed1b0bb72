package mass

import (
	"context"
	"errors"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/revocation"
)

// withdrawnChange has the id of the user who withdrew the change as its state.
const withdrawnChange revocation.Kind = "mass-change"

// withdrawAgain withdraws a change that a restore has brought back.
func (s *service) withdrawAgain(ctx context.Context, tx store.Tx, id, actor string) error {
	c, err := lockChange(ctx, tx, id)
	if errors.Is(err, store.ErrNotFound) { // it is newer than the backup
		return nil
	}
	if err != nil || c.State == Cancelled {
		return err
	}
	c.State, c.Actor, c.Problem = Cancelling, actor, ""
	return s.handOver(ctx, tx, &c, runJob, time.Time{})
}

func (s *service) keepWithdrawals() { revocation.On(s.Revocations, withdrawnChange, s.withdrawAgain) }
