package records

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/customers/records/normal"
)

// ByPhone returns up to two customers who have a phone number. A text that is not a whole phone number finds none.
func (s *Service) ByPhone(ctx context.Context, tx store.Tx, text string) ([]string, error) {
	digits, ok := normal.Digits(text)
	if !ok || len(digits) <= normal.MaxTail {
		return nil, nil
	}
	if err := s.env.DataKey.Err(); err != nil {
		return nil, err
	}
	x := &search{s: s, tx: tx, filter: &customerFilter{}, want: 2, matchedBy: map[string]string{}}
	h := hasher{s: s}
	word, other := h.phone(digits)
	err := x.byPairs(ctx, "phone", []string{word}, other, func(ids []string) ([]string, error) { return x.withPhone(ctx, digits, ids) })
	return x.found[:min(len(x.found), x.want)], err
}
