package orders

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
)

// Executed tells which of the orders named an epoch carried out, as far as the centre knows.
func (s *Service) Executed(ctx context.Context, tx store.Tx, epoch uint64, ids []string) (map[string]bool, error) {
	return s.inStatus(ctx, tx, epoch, ids, Executed)
}

func (s *Service) inStatus(ctx context.Context, tx store.Tx, epoch uint64, ids []string, status string) (map[string]bool, error) {
	out := map[string]bool{}
	if len(ids) == 0 {
		return out, nil
	}
	ids = slices.Sorted(slices.Values(ids))
	found, err := s.Stores(tx).Get(ctx, slices.Compact(ids))
	if err != nil {
		return nil, fmt.Errorf("read %d orders: %w", len(ids), err)
	}
	for i := range found {
		if found[i].Status == status && max(found[i].Epoch, 1) == epoch {
			out[found[i].ID] = true
		}
	}
	return out, nil
}

// Waiting tells which of the orders named an epoch still has to answer.
func (s *Service) Waiting(ctx context.Context, tx store.Tx, epoch uint64, ids []string) (map[string]bool, error) {
	return s.inStatus(ctx, tx, epoch, ids, Open)
}
