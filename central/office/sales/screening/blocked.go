package screening

import (
	"context"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// InUse reports whether the blocklist has an entry and can be searched, which needs the data key.
func (s *Service) InUse(ctx context.Context, tx store.Tx) (bool, error) {
	const what = "check whether the blocklist is used"
	used, err := readahead.Once(ctx, tx, what, func() (bool, error) {
		return db.Value[bool](ctx, tx, what, `SELECT EXISTS (SELECT 1 FROM blocklist)`)
	})
	return used && s.env.DataKey.Err() == nil, err
}

// Blocked returns one of the customers who is on the blocklist, or "".
func (s *Service) Blocked(ctx context.Context, tx store.Tx, customers ...string) (string, error) {
	if used, err := s.InUse(ctx, tx); err != nil || !used {
		return "", err
	}
	found, err := s.people.Unmasked(ctx, tx, customers)
	if err != nil {
		return "", err
	}
	for _, id := range customers {
		if r := found[id]; r != nil && !r.Empty() {
			if blocks, err := s.blocksOf(ctx, tx, &r.Personal); err != nil || len(blocks) > 0 {
				return id, err
			}
		}
	}
	return "", nil
}
