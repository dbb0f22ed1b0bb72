package changes

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// The reads that serve all services of a batch. See package readahead.

// readTogether begins a batch for some services. enter begins the work on one of them, by its index.
func (s *service) readTogether(
	ctx context.Context, tx store.Tx, ids []string,
) (_ context.Context, enter func(int), _ error) {
	if len(ids) <= 1 { // a single service may be a row of its caller's batch
		return ctx, func(int) {}, nil
	}
	people := s.DB.Accounts(tx)
	subs, err := people.Subscriptions(ctx, ids)
	if err != nil {
		return nil, nil, fmt.Errorf("read %d subscriptions: %w", len(ids), err)
	}
	owners, err := people.Accounts(ctx, db.Column(subs, func(sub accounts.Subscription) string { return sub.Account }))
	if err != nil {
		return nil, nil, fmt.Errorf("read the accounts of %d subscriptions: %w", len(subs), err)
	}
	customers := make(map[string]string, len(owners))
	for i := range owners {
		customers[owners[i].ID] = owners[i].Customer
	}
	known := make(map[string]readahead.Row, len(subs))
	for i := range subs {
		known[subs[i].ID] = readahead.Row{customers[subs[i].Account], subs[i].Account, subs[i].ID}
	}
	var rows []readahead.Row // a service that is named twice is not alone, so it reads what it has written
	for _, id := range ids {
		if row, ok := known[id]; ok {
			rows = append(rows, row)
		}
	}
	ctx, batch := readahead.Begin(ctx, tx, rows)
	return ctx, func(i int) { batch.Enter(known[ids[i]]) }, nil
}

// knownUnheld reports whether a service of a batch is known to have no running order.
func knownUnheld(ctx context.Context, tx store.Tx, subscription string) (bool, error) {
	const what = "find the services with running orders"
	return readahead.Lacks(ctx, tx, what, readahead.Subscription, subscription, func(ids []string) ([]string, error) {
		return db.Values[string](ctx, tx, what, `SELECT value FROM sales_holds WHERE value = ANY($1::TEXT[])`, ids)
	})
}

// knownTermless reports whether a customer of a batch is known to have no minimum term that runs at an instant.
func knownTermless(ctx context.Context, tx store.Tx, customer string, at time.Time) (bool, error) {
	const what = "find the last minimum terms"
	type term struct {
		Customer string
		EndsAt   time.Time
	}
	readAll := func(ids []string) (map[string][]term, error) {
		terms, err := db.Rows[term](ctx, tx, what, `SELECT customer, max(term_ends_at) AS ends_at FROM sales_orders
			WHERE customer = ANY($1::TEXT[]) AND term_ends_at IS NOT NULL GROUP BY customer`, ids)
		return readahead.Group(ids, terms, func(t *term) string { return t.Customer }), err
	}
	last, found, err := readahead.Get(ctx, tx, what, readahead.Customer, customer, readAll)
	return found && (len(last) == 0 || !last[0].EndsAt.After(at)), err
}

// cash is the money bucket of an account.
type cash struct {
	Account, Home string
	Currency      money.Currency
}

func readCash(ctx context.Context, tx store.Tx, account string) (cash, error) {
	const what = "read the accounts of sales"
	read := func(ids []string) ([]cash, error) {
		return db.Rows[cash](ctx, tx, what, `SELECT account, home, unit AS currency FROM buckets
			WHERE id = ANY($1::TEXT[])`, db.Column(ids, buckets.CashID))
	}
	found, err := readahead.Rows(ctx, tx, what, readahead.Account, []string{account}, read,
		func(c *cash) string { return c.Account })
	if err != nil {
		return cash{}, err
	}
	if len(found) == 0 {
		return cash{}, fmt.Errorf("%s: %w", what, store.ErrNotFound)
	}
	return found[0], nil
}
