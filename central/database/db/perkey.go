package db

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/store"
	"meridian/internal/pure/invariant"
)

// keysPerStatement bounds the size of PerKey's statements, and how many different ones a connection prepares.
const keysPerStatement = 100

// PerKey runs a SELECT with its own ORDER BY and LIMIT once for each key, and reads all rows as Rows does, in no order.
// Each ? in sql stands for the next value of a key, and $1, $2 and so on for args.
//
// It takes the place of a LIMIT in a LATERAL join, which CockroachDB applies only after reading every match. Each key
// is planned by itself, so it suits tens of keys, not thousands.
func PerKey[T any](ctx context.Context, tx store.Tx, what, sql string, keys [][]any, args ...any) (out []T, _ error) {
	parts := strings.Split(sql, "?")
	for some := range slices.Chunk(keys, keysPerStatement) {
		selects, values := make([]string, len(some)), slices.Clone(args)
		for i, key := range some {
			invariant.Check(len(key) == len(parts)-1, "%s: a key has %d values", what, len(key))
			selects[i] = "(" + parts[0]
			for n, value := range key {
				values = append(values, value)
				selects[i] += "$" + strconv.Itoa(len(values)) + parts[n+1]
			}
			selects[i] += ")"
		}
		rows, err := Rows[T](ctx, tx, what, strings.Join(selects, " UNION ALL "), values...)
		if err != nil {
			return nil, err
		}
		out = append(out, rows...)
	}
	return out, nil
}
