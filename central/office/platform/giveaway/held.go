package giveaway

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Grace is how long before its start the held work of a disabled user is withdrawn, unless someone has adopted it. A
// region that is offline for less than this still learns of the withdrawal in time.
const Grace = 24 * time.Hour

// Held is a subquery with the discounts that a disabled user has given, and that are to begin after $1.
const Held = `(SELECT subscription, author, begins FROM giveaways
	WHERE begins > $1 AND author IN (SELECT login FROM published.disabled_staff))`

// IsHeld reports whether a service has such a discount.
func IsHeld(ctx context.Context, tx store.Tx, subscription string, now time.Time) (bool, error) {
	return db.Value[bool](ctx, tx, "look for a held discount",
		`SELECT EXISTS (SELECT 1 FROM `+Held+` AS h WHERE subscription = $2)`, now, subscription)
}

// Withdraw records that a service's discount has ended before it began, so that it has given nothing.
func Withdraw(ctx context.Context, tx store.Tx, subscription string, now time.Time) error {
	_, err := db.Exec(ctx, tx, "withdraw a discount", `UPDATE giveaways SET begins = NULL, amount = 0
		WHERE begins > $1 AND subscription = $2`, now, subscription)
	return err
}

type rowKey struct{}

// AsRow returns the context for a row of a mass change. Undo finds the row's discount or waiver under the key.
func AsRow(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, rowKey{}, key)
}

// Undo records that a row of a mass change was withdrawn before it took effect.
func Undo(ctx context.Context, tx store.Tx, key, account string) error {
	_, err := db.Exec(ctx, tx, "withdraw a give-away",
		`UPDATE giveaways SET amount = 0 WHERE source = $1 AND account = $2`, key, account)
	return err
}
