package memstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/regions"
)

type queryKey struct{ region, id string }

// query is one that somebody waits for.
type query struct {
	regions.Query
	at       int64
	answer   []byte
	answered bool
}

func (t regionStore) PutQuery(_ context.Context, region string, q regions.Query, at, before int64) error {
	for k, old := range t.s.queries {
		if k.region == region && old.at < before {
			drop(t.tx, t.s.queries, k)
		}
	}
	put(t.tx, t.s.queries, queryKey{region, q.ID}, query{Query: q, at: at})
	return nil
}

func (t regionStore) WaitingQueries(_ context.Context, region string, limit int) ([]regions.Query, error) {
	var out []regions.Query
	for k, q := range t.s.queries {
		if k.region == region && !q.answered {
			out = append(out, q.Query)
		}
	}
	slices.SortFunc(out, func(a, b regions.Query) int { return cmp.Compare(a.ID, b.ID) })
	return out[:min(limit, len(out))], nil
}

func (t regionStore) AnswerQuery(_ context.Context, region, id string, body []byte) error {
	k := queryKey{region, id}
	if q, ok := t.s.queries[k]; ok {
		q.answer, q.answered = append([]byte{}, body...), true
		put(t.tx, t.s.queries, k, q)
	}
	return nil
}

func (t regionStore) QueryAnswer(_ context.Context, region, id string) (body []byte, answered bool, err error) {
	q, ok := t.s.queries[queryKey{region, id}]
	if !ok {
		return nil, false, fmt.Errorf("query: %w", store.ErrNotFound)
	}
	return q.answer, q.answered, nil
}

func (t regionStore) DropQuery(_ context.Context, region, id string) error {
	drop(t.tx, t.s.queries, queryKey{region, id})
	return nil
}
