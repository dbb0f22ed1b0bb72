package db

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
)

// Matching returns, in order, the indexes of the keys for which a SELECT finds a row. sql reads one column that is not
// NULL, ends in LIMIT 1, and has a ? for each value of a key.
//
// It is PerKey for hundreds of keys, which PostgreSQL answers far faster by a correlated subquery.
func Matching(ctx context.Context, tx store.Tx, what, sql string, keys [][]string) ([]int, error) {
	if len(keys) > 1 && cockroach.LimitsEachRow(tx) {
		var arrays, names []string
		var args []any
		for i := range keys[0] {
			arrays, names = append(arrays, fmt.Sprintf("$%d::TEXT[]", i+1)), append(names, fmt.Sprint("v", i))
			args = append(args, Column(keys, func(key []string) string { return key[i] }))
			sql = strings.Replace(sql, "?", "k."+names[i], 1)
		}
		return Values[int](ctx, tx, what, `SELECT k.n - 1 FROM unnest(`+strings.Join(arrays, ", ")+`) WITH ORDINALITY AS k (`+strings.Join(names, ", ")+`, n)
			WHERE (`+sql+`) IS NOT NULL ORDER BY k.n`, args...)
	}
	numbered := make([][]any, len(keys))
	for i, key := range keys {
		numbered[i] = append([]any{i}, Column(key, func(value string) any { return value })...)
	}
	type match struct{ N int }
	found, err := PerKey[match](ctx, tx, what, `SELECT ?::INT8 AS n WHERE (`+sql+`) IS NOT NULL`, numbered)
	return slices.Sorted(slices.Values(Column(found, func(m match) int { return m.N }))), err
}
