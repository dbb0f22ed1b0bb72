package corerows

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// NASOf returns the ids of a region's NAS, sorted.
func NASOf(ctx context.Context, tx store.Tx, region string) ([]string, error) {
	ids, err := db.Values[string](ctx, tx, "list a region's NAS", `SELECT id FROM nas WHERE region = $1`, region)
	slices.Sort(ids)
	return ids, err
}
