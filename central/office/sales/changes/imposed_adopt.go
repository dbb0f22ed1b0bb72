package changes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/mass/placed"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
)

// AdoptMoves is the upgrade step that adopts the scheduled orders of 0.4.0 ahead of their day, so that pages show what
// will be charged.
func (f *Flows) AdoptMoves(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const batch = 20
	ids, err := db.Values[string](ctx, tx, "list moves without a cause", `SELECT id FROM sales_orders
		WHERE id > $1 AND state = 'open' AND scheduled_at IS NOT NULL AND cause = '' AND id IN `+placed.Scheduled+`
		ORDER BY id LIMIT $2`, p.Checkpoint, batch)
	if err != nil {
		return err
	}
	p.Finished = len(ids) < batch
	for _, id := range ids {
		if err := f.s.replan(ctx, tx, id); err != nil {
			return fmt.Errorf("order %s: %w", id, err)
		}
		p.Checkpoint = id
	}
	return nil
}

// adopt turns a plan change that a mass change or a retirement of release 0.4.0 has placed into a move. It leaves any
// other order alone. The caller saves the order.
func (s *service) adopt(ctx context.Context, tx store.Tx, o *record) error {
	if o.Cause != "" || o.Process != PlanChange || o.ActivatedAt != nil {
		return nil
	}
	row, err := placed.Find(ctx, tx, o.Customer, o.ID, o.Command)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	zone, err := s.zoneOf(ctx, tx, row.Offering)
	if err != nil {
		return err
	}
	o.move = o.moveOf(&row, zone)
	o.Cause, o.Replaces = orders.ByOperator, row.Offering
	o.Offered, o.TermMonths, o.ExitFee, o.Declining, o.Contract = false, 0, "", false, ""
	if err := s.Contracts.Void(ctx, tx, o.ID); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "let other orders replace a move", `UPDATE sales_holds SET kind = 'imposed'
		WHERE sales_order = $1 AND kind = 'subscription'
		AND NOT EXISTS (SELECT 1 FROM sales_holds WHERE kind = 'imposed' AND value = $2)`, o.ID, o.Subscription)
	if err != nil {
		return err
	}
	if row.Monthly <= 0 {
		return nil
	}
	earlier, err := placed.OtherRise(ctx, tx, o.Customer, o.Subscription, o.ID)
	if err != nil {
		return err
	}
	return termination.AdoptWaivers(ctx, tx, o.ID, o.Subscription, earlier.In(zone))
}

// moveOf describes an order of 0.4.0 as a move. Only a retirement then named the plan that it replaces.
func (o *record) moveOf(row *placed.Row, zone *time.Location) *moves.Move {
	m := &moves.Move{Subscription: o.Subscription, Target: o.Offering, Reason: row.Reason, Rise: row.Monthly,
		Notice: o.Replaces != "", Given: row.Forecast.Discounts}
	m.Taper = slices.DeleteFunc(slices.Clone(m.Given), func(d contract.Discount) bool { return d.SetUp })
	day, _ := time.ParseInLocation(time.DateOnly, o.Date, zone) // zero for the end of a period
	switch {
	case o.ScheduledAt == nil:
	case o.Date == "":
		m.At, m.AtRenewal = cmp.Or(row.Forecast.At, *o.ScheduledAt), true
	default:
		m.At, m.AtRenewal = cmp.Or(day, *o.ScheduledAt), o.Date == PeriodEnd
	}
	return m
}
