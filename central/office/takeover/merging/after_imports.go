package merging

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
)

const (
	// importSize is how many new customers between two looks show that an import is running.
	importSize = 200
	// importPause is the longest wait between two batches of one import.
	importPause = 3 * time.Second
)

// afterImports holds work back while any server imports customers. The two would otherwise slow and abort each other.
type afterImports struct {
	env  *feature.Env
	work func(context.Context) (more bool, err error)

	newest    int64 // created_at of the customers at the last look
	notBefore time.Time
}

func (a *afterImports) batch(ctx context.Context) (more bool, _ error) {
	created, err := store.Read(ctx, a.env.DB, "merging.imports", func(ctx context.Context, tx store.Tx) ([]int64, error) {
		return db.Values[int64](ctx, tx, "look for an import",
			`SELECT created_at FROM `+corerows.CustomerTimes+` AS c
			WHERE created_at > $1 ORDER BY created_at DESC LIMIT $2`, a.newest, importSize)
	})
	now := time.Now() //meridian:wallclock
	if len(created) > 0 {
		a.newest = created[0]
	}
	if len(created) == importSize {
		a.notBefore = now.Add(importPause)
	}
	if err != nil || now.Before(a.notBefore) {
		return false, err
	}
	return a.work(ctx)
}
