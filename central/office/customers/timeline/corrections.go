package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/contract"
)

// Correction is a mistake that was put right.
type Correction struct {
	Subscription string
	Successor    string // that has taken its place, if any
	Mistake      change.Mistake
	CreatedAt    time.Time
	CreatedBy    string
}

// Corrections returns those of a service and of the subscriptions whose place it has taken, oldest first. line lists
// all these subscriptions, and ends with the service.
func Corrections(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription,
) (line []string, list []Correction, _ error) {
	all, err := db.Rows[Correction](ctx, tx, "read an account's corrections", `SELECT subscription, successor, mistake,
		created_at, created_by FROM published.service_corrections WHERE account = $1 ORDER BY created_at DESC`, sub.Account)
	line = []string{sub.ID}
	for _, c := range all {
		if c.Successor == line[0] {
			line = slices.Insert(line, 0, c.Subscription)
		}
		if c.Subscription == line[0] {
			list = slices.Insert(list, 0, c)
		}
	}
	return line, list, err
}

// ChargesOfContinued returns the charges of a contract that Split has returned, up to an instant.
func ChargesOfContinued(
	ctx context.Context, tx store.Tx, subscription string, x contract.Position, until int64,
) ([]change.Line, error) {
	var plans Catalog
	if err := plans.ReadKnown(ctx, tx, db.Column(x.State.Former, func(f contract.Former) string { return f.Offering })); err != nil {
		return nil, err
	}
	x.Now--
	_, steps, err := x.Walk(until)
	return linesOf(subscription, &plans, x.State, billsOf(steps)), err
}
