package accounts

import (
	"context"
	"slices"

	"meridian/central/base/store"
)

// SealedStore is a further place that holds values sealed with regions' keys.
type SealedStore interface {
	// Reseal seals again what keys older than newest have sealed, and returns how many values that were.
	Reseal(ctx context.Context, tx store.Tx, region string, newest uint32) (int, error)
	// Keys lists the ids of the keys that seal its values, in any order.
	Keys(ctx context.Context, tx store.Tx, region string) ([]uint32, error)
}

// otherSealed is a linked list, which keeps Service comparable.
type otherSealed struct {
	SealedStore
	next *otherSealed
}

// AddSealedStore includes a store in ResealTx and CheckKeys. Call it before requests are served.
func (s *Service) AddSealedStore(other SealedStore) { s.others = &otherSealed{other, s.others} }

func (o *otherSealed) reseal(ctx context.Context, tx store.Tx, region string, newest uint32) (total int, err error) {
	for ; o != nil; o = o.next {
		n, err := o.Reseal(ctx, tx, region, newest)
		if err != nil {
			return 0, err
		}
		total += n
	}
	return total, nil
}

// sealingKeys lists the keys that seal anything of a region, ascending.
func (s *Service) sealingKeys(ctx context.Context, tx store.Tx, region string) ([]uint32, error) {
	keys, err := s.Stores(tx).SealingKeys(ctx, region)
	for o := s.others; o != nil && err == nil; o = o.next {
		var more []uint32
		more, err = o.Keys(ctx, tx, region)
		keys = append(keys, more...)
	}
	slices.Sort(keys)
	return slices.Compact(keys), err
}
