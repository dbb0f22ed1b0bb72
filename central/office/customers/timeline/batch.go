package timeline

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
)

// The reads that serve all services of a batch. See package readahead.

// batchCatalog returns the catalog that a batch shares, or else an empty one.
func batchCatalog(ctx context.Context, tx store.Tx) *Catalog {
	c, _ := readahead.Once(ctx, tx, "timeline catalog", func() (*Catalog, error) { return &Catalog{}, nil })
	return c
}

// lineAhead returns the caller's own copy of a line that was loaded with its batch, or nil.
func lineAhead(ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription) (own *Line, _ error) {
	loadAll := func(ids []string) (map[string]*Line, error) {
		subs, err := env.DB.Accounts(tx).Subscriptions(ctx, ids)
		if err != nil {
			return nil, fmt.Errorf("read %d subscriptions: %w", len(ids), err)
		}
		return Load(ctx, tx, env, subs)
	}
	line, found, err := readahead.Get(ctx, tx, "timeline lines", readahead.Subscription, sub.ID, loadAll)
	if found && reflect.DeepEqual(&line.Subscription, sub) { // a caller may ask about a changed subscription
		own = new(*line)
		own.Discounts = slices.Clone(line.Discounts)
	}
	return own, err
}

// neverCredited reports whether a service of a batch is known to have no credit note for a fee.
func neverCredited(ctx context.Context, tx store.Tx, subscription string) (bool, error) {
	read := func(ids []string) ([]string, error) { return creditedAmong(ctx, tx, ids) }
	return readahead.Lacks(ctx, tx, "credited services", readahead.Subscription, subscription, read)
}

// creditedAmong returns those of some services that have a credit note for a fee.
func creditedAmong(ctx context.Context, tx store.Tx, ids []string) ([]string, error) {
	return db.Values[string](ctx, tx, "find the services with credited fees", `SELECT DISTINCT s.id
		FROM published.subscriptions AS s JOIN published.fee_lines AS l ON l.account = s.account AND l.subscription = s.id
		WHERE s.id = ANY($1::TEXT[]) AND l.corrects_line > 0`, ids)
}
