package explain

import (
	"context"
	"strings"

	"meridian/central/base/store"
)

// AccountTx returns the account that an id of Of belongs to. It is empty if the id is malformed or
// names something without an account.
func (s *Service) AccountTx(ctx context.Context, tx store.Tx, id string) (string, error) {
	kind, rest, _ := strings.Cut(id, "/")
	switch kind {
	case "payment":
		list, err := s.Payments(tx).Get(ctx, rest)
		if len(list) == 0 {
			return "", err
		}
		return list[0].Account, err
	case "claim":
		claim, _, _ := strings.Cut(rest, "/")
		c, err := s.Buckets(tx).Claim(ctx, claim)
		return c.Account, err
	case "adjustment", "debt":
		m, err := s.findMovement(ctx, tx, id)
		return m.Account, err
	case "correction":
		rest = rest[:max(strings.LastIndexByte(rest, '/'), 0)]
		if period, idle := strings.CutSuffix(rest, "/0/0"); idle {
			return s.accountOf(ctx, tx, period)
		}
	case "entry":
	default:
		rest = id
	}
	place, ok := placeOf(rest)
	if !ok {
		return "", nil
	}
	rec, err := s.corrected(ctx, tx, place)
	if err != nil || rec.Entry == nil {
		return "", err
	}
	return rec.Entry.Account, nil
}
