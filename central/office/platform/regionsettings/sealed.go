package regionsettings

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
	"meridian/replication/seal"
)

// Secret points to a field of a setting that is sealed with the region's key. The field may be empty.
type Secret struct {
	Sealed *[]byte
	AAD    string
}

// HasSecrets declares that the settings of a kind hold sealed fields, so that a rotation of a region's key seals them
// again and counts their keys as needed. secrets lists those of one setting. Call it when the feature registers.
func HasSecrets[T any](env *feature.Env, kind feed.SettingKind, secrets func(key string, value *T) []Secret) {
	env.Core.Accounts.AddSealedStore(sealedKind[T]{env, kind, secrets})
}

type sealedKind[T any] struct {
	env     *feature.Env
	kind    feed.SettingKind
	secrets func(key string, value *T) []Secret
}

func (k sealedKind[T]) of(ctx context.Context, tx store.Tx, region string) ([]Item[T], error) {
	items, err := List[T](ctx, tx, k.kind)
	return slices.DeleteFunc(items, func(item Item[T]) bool { return item.Region != region }), err
}

// Keys implements accounts.SealedStore.
func (k sealedKind[T]) Keys(ctx context.Context, tx store.Tx, region string) (keys []uint32, err error) {
	items, err := k.of(ctx, tx, region)
	for _, item := range items {
		for _, s := range k.secrets(item.Key, &item.Value) {
			if id, ok := seal.KeyID(*s.Sealed); ok {
				keys = append(keys, id)
			}
		}
	}
	return keys, err
}

// Reseal implements accounts.SealedStore.
func (k sealedKind[T]) Reseal(ctx context.Context, tx store.Tx, region string, newest uint32) (n int, err error) {
	items, err := k.of(ctx, tx, region)
	if err != nil {
		return 0, err
	}
	for _, item := range items {
		before := n
		for _, s := range k.secrets(item.Key, &item.Value) {
			if id, ok := seal.KeyID(*s.Sealed); !ok || id >= newest {
				continue
			}
			if *s.Sealed, err = k.env.Core.Accounts.Sealer.Reseal(region, region, *s.Sealed, []byte(s.AAD)); err != nil {
				return 0, fmt.Errorf("reseal %s: %w", item.ID(), err)
			}
			n++
		}
		if n == before {
			continue
		}
		if err := Put(ctx, k.env, tx, item.Ref, item.Value); err != nil {
			return 0, err
		}
	}
	return n, nil
}
