package accounts

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// SpeedCapStore is a Store that can save a subscription's speed cap.
type SpeedCapStore interface {
	// SaveSpeedCap writes the cap and the version.
	SaveSpeedCap(ctx context.Context, s Subscription) error
}

// SetSpeedCapTx limits the speed of a subscription's main service in both directions, in bits per second. Zero lifts
// the limit. The region applies it to open sessions by CoA.
func (s *Service) SetSpeedCapTx(ctx context.Context, tx store.Tx, subscription string, bps int64) error {
	if bps < 0 || bps > feed.MaxSpeedCap {
		return fault.Bad("speed", fmt.Sprint(bps), "the speed is out of range", fmt.Sprintf("give 0 to %d bits per second", int64(feed.MaxSpeedCap)))
	}
	sub, err := s.Subscription(ctx, tx, "subscription", subscription)
	if err != nil || sub.SpeedCap == bps || sub.ClosedAt != 0 {
		return err
	}
	st, ok := s.Stores(tx).(SpeedCapStore)
	if !ok {
		return errors.New("this store cannot save a speed cap")
	}
	sub.SpeedCap, sub.Version = bps, sub.Version+1
	if err := st.SaveSpeedCap(ctx, sub); err != nil {
		return fmt.Errorf("store the speed cap of subscription %s: %w", sub.ID, err)
	}
	return s.announce(ctx, tx, sub)
}
