package changes

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/web"
)

// serviceEnded is the note with which the end of a service cancels its scheduled order.
const serviceEnded = "the service is terminated"

// cancelledByEnd returns the scheduled order that a service's end has cancelled, or nil.
func (s *service) cancelledByEnd(ctx context.Context, tx store.Tx, c *correction) (*record, error) {
	ids, err := db.Values[string](ctx, tx, "find cancelled orders", `SELECT id FROM sales_orders
		WHERE customer = $1 AND subscription = $2 AND state = 'cancelled' AND closed_at >= $3`,
		c.customer, c.sub.ID, c.at.Add(-time.Minute))
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		o, err := s.load(ctx, tx, access.Principal{}, id)
		if err != nil || len(o.Log) > 0 && o.Log[len(o.Log)-1].Note == serviceEnded {
			return o, err
		}
	}
	return nil, nil
}

// restoreOrder schedules again what a termination that is undone has cancelled.
func (s *service) restoreOrder(ctx context.Context, tx store.Tx, c *correction, t *twin) error {
	o, err := s.cancelledByEnd(ctx, tx, c)
	if o == nil || err != nil {
		return err
	}
	at, err := s.instantOf(ctx, tx, c, t, o)
	if err != nil {
		return err
	}
	byCustomer := cmp.Or(o.Cause, orders.ByCustomer) == orders.ByCustomer
	if !at.After(c.now) || !byCustomer || o.Process != Termination && o.Process != PlanChange {
		return cannotCorrect(web.Mark("the termination has cancelled an order that cannot be scheduled again"),
			web.Mark("correct the termination's last day, or sell the service again"))
	}
	c.later = &ChangeRequest{Process: o.Process, Date: c.date(at), at: at}
	if o.Process == Termination {
		c.later.Reason, c.later.Note = o.Reason, o.Note
		c.outcome = outcome{Result: resultEnds, From: c.later.Date}
		t.ahead = &contract.Event{At: at.Unix(), Kind: contract.Ends}
		return nil
	}
	c.later.Offering, c.later.PromoCode = o.Offering, o.PromoCode
	c.outcome = outcome{Result: resultChanges, Offering: o.Offering, From: c.later.Date}
	to, err := planSoldAt(ctx, tx, o.Offering, at)
	t.ahead = &contract.Event{At: at.Unix(), Kind: contract.Changes, To: to, Sold: o.Promotion}
	return err
}

// instantOf returns when a cancelled order was due. One that names no day waited for the end of the paid period.
func (s *service) instantOf(ctx context.Context, tx store.Tx, c *correction, t *twin, o *record) (time.Time, error) {
	x, err := timeline.Rewind(ctx, tx, s.Env, c.sub, t.from, c.at)
	if err != nil {
		return time.Time{}, err
	}
	paidUntil := time.Unix(x.State.PaidUntil(x.Plan), 0).UTC()
	if _, err := time.Parse(time.DateOnly, o.Date); err == nil {
		day := c.startOf(o.Date)
		if o.Process == Termination {
			return justBefore(c.midnight(day, 1)), nil
		}
		if !day.Equal(paidUntil) {
			return day, nil
		}
	}
	return justBefore(paidUntil), nil
}

// planSoldAt returns a plan as it is sold at an instant.
func planSoldAt(ctx context.Context, tx store.Tx, id string, at time.Time) (*contract.Plan, error) {
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, id); err != nil {
		return nil, err
	}
	return catalog.Sold(id, at.Unix())
}
