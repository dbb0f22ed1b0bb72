package records

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// allPages reads a list to its end.
func allPages[T interface{ Cursor() string }](read func(after string, limit int) ([]T, error)) ([]T, error) {
	const limit = 1000
	all := []T{}
	for after := ""; ; after = all[len(all)-1].Cursor() {
		page, err := read(after, limit)
		if all = append(all, page...); err != nil || len(page) < limit {
			return all, err
		}
	}
}

func exportHistory(ctx context.Context, tx store.Tx, customer string) (any, error) {
	type event struct {
		At           time.Time         `json:"at"`
		Kind         events.Kind       `json:"kind"`
		Account      string            `json:"account,omitempty"`
		Subscription string            `json:"subscription,omitempty"`
		Amount       string            `json:"amount,omitempty"`
		Currency     money.Currency    `json:"currency,omitempty"`
		Data         map[string]string `json:"data,omitempty"`
	}
	all, err := allPages(func(after string, limit int) ([]events.Event, error) {
		return events.List(ctx, tx, events.Filter{Customer: customer, After: after, Limit: limit})
	})
	return db.Column(all, func(e events.Event) event {
		return event{e.At.UTC(), e.Kind, e.Account, e.Subscription, unlessZero(e.Amount), e.Currency, e.Data}
	}), err
}

func subscriptionIDs(ctx context.Context, tx store.Tx, customer string) ([]string, error) {
	return db.Values[string](ctx, tx, "list subscriptions", `SELECT s.id FROM published.accounts AS a
		JOIN published.subscriptions AS s ON s.account = a.id WHERE a.customer = $1`, customer)
}

func exportAddresses(ctx context.Context, tx store.Tx, customer string) (any, error) {
	ids, err := subscriptionIDs(ctx, tx, customer)
	if err != nil {
		return nil, err
	}
	return projection.ExportAddresses(ctx, tx, ids)
}

func eraseAddresses(ctx context.Context, tx store.Tx, customer string) error {
	ids, err := subscriptionIDs(ctx, tx, customer)
	if err != nil {
		return err
	}
	return projection.EraseAddresses(ctx, tx, ids)
}

func exportSessions(ctx context.Context, tx store.Tx, customer string) (any, error) {
	ids, err := subscriptionIDs(ctx, tx, customer)
	if err != nil {
		return nil, err
	}
	return allPages(func(after string, limit int) ([]projection.Session, error) {
		return projection.Sessions(ctx, tx, projection.SessionFilter{Subscriptions: ids, After: after, Limit: limit})
	})
}
