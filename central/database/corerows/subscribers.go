package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Subscriber is a running subscription's place in the order of Subscribers.
type Subscriber struct{ Offering, Home, ID string }

// Subscribers lists the running subscriptions of one offering that come after a place.
func Subscribers(ctx context.Context, tx store.Tx, after Subscriber, limit int) ([]Subscriber, error) {
	return db.Rows[Subscriber](ctx, tx, "list an offering's subscribers", `SELECT offering, home, id FROM subscriptions
		WHERE offering = $1 AND NOT terminated AND (home, id) > ($2, $3) ORDER BY home, id LIMIT $4`,
		after.Offering, after.Home, after.ID, limit)
}

// CountSubscribers counts the running subscriptions of some offerings.
func CountSubscribers(ctx context.Context, tx store.Tx, offerings []string) (int64, error) {
	return db.Value[int64](ctx, tx, "count subscribers",
		`SELECT count(*) FROM subscriptions WHERE offering = ANY($1::TEXT[]) AND NOT terminated`, offerings)
}

// WithoutSubscribers returns those of the offerings that no running subscription has.
func WithoutSubscribers(ctx context.Context, tx store.Tx, offerings []string) ([]string, error) {
	if len(offerings) == 0 {
		return nil, nil
	}
	return db.Values[string](ctx, tx, "find empty offerings", `SELECT t.id FROM unnest($1::TEXT[]) AS t (id) WHERE
		(SELECT min(s.home) FROM subscriptions AS s WHERE s.offering = t.id AND NOT s.terminated) IS NULL`, offerings)
}

// HeldPlan is a subscription's offering, and when it got that, in Unix microseconds.
type HeldPlan struct {
	Offering string
	Since    int64
	Changed  bool // it got it by a plan change
}

// PlanOf reads a subscription's plan.
func PlanOf(ctx context.Context, tx store.Tx, subscription string) (HeldPlan, error) {
	return db.Row[HeldPlan](ctx, tx, "read since when a plan is held", `SELECT s.offering,
			coalesce(o.last, s.created_at) AS since, o.last IS NOT NULL AS changed
		FROM subscriptions AS s CROSS JOIN (SELECT max(done_at) AS last
			FROM orders WHERE subscription = $1 AND action = 'change_offering' AND status = 'executed') AS o
		WHERE s.id = $1`, subscription)
}

// RenameLogin frees the login of a subscription that is about to end. Its region needs no update: there a login belongs
// to the newest subscription that names it.
func RenameLogin(ctx context.Context, tx store.Tx, subscription, login string) error {
	return exec(ctx, tx, "rename a login", `UPDATE subscriptions SET login = $2 WHERE id = $1`, subscription, login)
}
