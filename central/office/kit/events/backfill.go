package events

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// Backfill is the step of a job that derives events from what an earlier version stored: customers,
// accounts, subscriptions, payments, reversals and orders. They have no actor and reach no consumer.
// The job runs once for each installation.
func Backfill(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	if after, ok := strings.CutPrefix(p.Checkpoint, atOrders); ok {
		return backfillOrders(ctx, tx, after, p)
	}
	const customersPerStep = 100
	ids, err := db.Values[string](ctx, tx, "customers to backfill", `SELECT id FROM published.customers WHERE id > $1
		ORDER BY id LIMIT $2`, p.Checkpoint, customersPerStep)
	if err != nil || len(ids) == 0 {
		p.Checkpoint = atOrders
		return err
	}
	p.Checkpoint, p.Done = ids[len(ids)-1], p.Done+int64(len(ids))
	var changes []observe.Change
	for _, query := range pastChanges() {
		found, err := db.Rows[observe.Change](ctx, tx, "past changes", query, ids, job.CreatedAt.UnixMicro())
		if err != nil {
			return err
		}
		changes = append(changes, found...)
	}
	return insert(ctx, tx, fromChanges(changes))
}

// atOrders begins the checkpoint once the customers are done. No id has a space.
const atOrders = "orders after "

func backfillOrders(ctx context.Context, tx store.Tx, after string, p *jobs.Progress) error {
	const ordersPerStep = 500
	type stored struct {
		ID, Account, Region, Body, Status, Detail string
		PlacedAt, DoneAt                          int64
	}
	rows, err := db.Rows[stored](ctx, tx, "orders to backfill", `SELECT id, account, region, body, status, detail, placed_at, done_at
		FROM published.orders WHERE id > $1 ORDER BY id LIMIT $2`, after, ordersPerStep)
	if err != nil {
		return err
	}
	var changes []observe.Change
	for _, r := range rows {
		o := orders.Order{Account: r.Account, Region: r.Region}
		if err := json.Unmarshal([]byte(r.Body), &o.Order); err != nil {
			return fmt.Errorf("read order %s: %w", r.ID, err)
		}
		o.PlacedAt, p.Checkpoint = r.PlacedAt, atOrders+r.ID
		if changes = append(changes, o.Placed()); r.Status != orders.Open {
			changes = append(changes, o.Resolved(&orders.Answer{Status: r.Status, Detail: r.Detail, At: r.DoneAt}))
		}
	}
	p.Done, p.Finished = p.Done+int64(len(rows)), len(rows) < ordersPerStep
	return insert(ctx, tx, fromChanges(changes))
}

// pastChanges are the queries for the changes of the customers $1 before the time $2. The payment
// that repays offline credit when an account moves is left out, as it is by the core.
func pastChanges() []string {
	const ofCustomers = ` JOIN published.accounts AS a ON a.id = x.account WHERE a.customer = ANY($1::TEXT[]) AND `
	return []string{
		`SELECT 'customer.created' AS kind, created_at AS at, id AS customer FROM published.customers WHERE id = ANY($1::TEXT[]) AND created_at < $2`,
		`SELECT 'account.opened' AS kind, created_at AS at, customer, id AS account, currency FROM published.accounts
			WHERE customer = ANY($1::TEXT[]) AND created_at < $2`,
		`SELECT 'subscription.created' AS kind, x.created_at AS at, x.account, x.id AS subscription
			FROM published.subscriptions AS x` + ofCustomers + `x.created_at < $2`,
		`SELECT 'payment.received' AS kind, x.at_us AS at, x.account, x.id AS payment, x.amount, x.currency, x.method FROM published.payments AS x` +
			ofCustomers + `x.at_us < $2 AND x.key NOT LIKE 'move/%' AND x.key NOT LIKE 'opening/%'`,
		`SELECT 'payment.reversed' AS kind, x.at_us AS at, x.account, x.payment, x.id AS claim, x.amount, p.currency
			FROM published.claims AS x JOIN published.payments AS p ON p.id = x.payment` + ofCustomers + `x.at_us < $2 AND p.key NOT LIKE 'move/%'`,
	}
}
