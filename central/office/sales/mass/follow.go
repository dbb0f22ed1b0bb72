package mass

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/network/live"
	"meridian/central/office/sales/changes"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// awaited selects the rows that wait for a region or an order, and are to be looked at by $1.
const awaited = `state IN ('held', 'sent', 'scheduled') AND due_at <= $1`

// follow records the results of rows, and releases those that were held for a region.
func (s *service) follow(ctx context.Context) error {
	const batch = 500
	now, last := s.Now(), row{}
	ctx = store.WithSnapshot(ctx) // it writes the rows that it decides on, and results do not change
	for {
		read, err := store.Run(ctx, s.DB, "mass.follow", func(ctx context.Context, tx store.Tx) ([]row, error) {
			rows, err := db.Rows[row](ctx, tx, "read awaited rows", `SELECT `+rowColumns+` FROM mass_rows WHERE `+awaited+`
				AND (due_at, mass_change, unit) > ($2::TIMESTAMPTZ, $3::TEXT, $4::TEXT)
				ORDER BY due_at, mass_change, unit LIMIT $5`, now, last.DueAt, last.MassChange, last.Unit, batch)
			if len(rows) == 0 {
				return nil, err
			}
			return rows, s.followRows(ctx, tx, rows)
		})
		if err != nil {
			return err
		}
		if len(read) < batch {
			return s.followRouters(ctx)
		}
		last = read[batch-1]
	}
}

// results is what has become of the things that rows wait for.
type results struct {
	commands map[string]orders.Order
	orders   map[string]changes.Order
	moved    map[string]accounts.Subscription
	silent   []string
}

func (s *service) readResults(ctx context.Context, tx store.Tx, rows []row) (results, error) {
	x := results{commands: map[string]orders.Order{}, orders: map[string]changes.Order{}}
	commands, err := s.DB.Orders(tx).Get(ctx, db.Column(rows, func(r row) string { return r.Command }))
	if err != nil {
		return x, err
	}
	for i := range commands {
		x.commands[commands[i].ID] = commands[i]
	}
	if x.moved, err = s.readMoved(ctx, tx, commands); err != nil {
		return x, err
	}
	scheduled, err := s.Flows.Orders(ctx, tx, db.Column(rows, func(r row) string { return r.SalesOrder }))
	if err != nil {
		return x, err
	}
	for i := range scheduled {
		x.orders[scheduled[i].ID] = scheduled[i]
	}
	x.silent, err = live.Silent(ctx, tx)
	return x, err
}

// update gives a row its result, if it has one.
func (x results) update(r *row) {
	command, order := x.commands[r.Command], x.orders[r.SalesOrder]
	moved, moves := x.moved[command.Subscription]
	moves = moves && command.Action == feed.ActionMove && moved.ClosedAt == 0
	switch {
	case moves && moved.MovingTo != "":
		r.State = Sent
	case moves && moved.Home != command.To:
		r.State, r.Note = Failed, web.Mark("the account has stayed in its region")
	case r.State == Held:
		if !slices.Contains(x.silent, r.Region) {
			r.State = Ready
		}
	case command.Status == orders.Refused:
		r.State, r.Note = Failed, care.OrderRefusal(command.Detail)
	case order.Problem != "":
		r.State, r.Note = Failed, order.Problem
	case order.State == changes.Cancelled:
		r.State, r.Note = Cancelled, ""
	case order.Reversible() && order.ScheduledAt == nil:
		r.State, r.Note = Failed, "the order was refused, and waits for a clerk"
	case order.Reversible():
		r.State, r.EffectiveAt = Scheduled, *order.ScheduledAt
	case command.Status == orders.Open, order.State == changes.Waiting:
		r.State = Sent
	default:
		r.State = Done
	}
}

// followPostponed withdraws a move that has missed its renewal, if its change was withdrawn while it was on its way.
func (s *service) followPostponed(ctx context.Context, tx store.Tx, r *row) error {
	c, err := lockChange(ctx, tx, r.MassChange)
	if err != nil {
		return err
	}
	if c.State != Cancelled && c.State != Cancelling {
		return nil
	}
	if r.Target == "" || s.DataKey.Err() != nil {
		r.State = Sent
		return nil //nolint:nilerr // without the data key the order cannot be cancelled, so it goes on
	}
	r.State, r.Note = Cancelled, ""
	return s.Door.Withdraw(ctx, tx, r.SalesOrder)
}

func (s *service) followRows(ctx context.Context, tx store.Tx, rows []row) error {
	x, err := s.readResults(ctx, tx, rows)
	if err != nil {
		return err
	}
	var changed []row
	released := map[string]bool{}
	for _, before := range rows {
		if before.ofNetwork() { // see followRouters
			continue
		}
		r := before
		if x.update(&r); r.State == Ready {
			released[r.MassChange] = true
		} else if s.Sandbox == nil { // its clock stands still, so a later look might never come
			r.DueAt = s.Now().Add(min(s.Now().Sub(r.EffectiveAt).Abs()/4, time.Minute))
		}
		if before.State == Sent && r.State == Scheduled {
			if err := s.followPostponed(ctx, tx, &r); err != nil {
				return err
			}
		}
		if r != before {
			changed = append(changed, r)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(released)) {
		c, err := lockChange(ctx, tx, id)
		if err == nil && c.State == Running {
			err = s.handOver(ctx, tx, &c, runJob, time.Time{})
		}
		if err != nil {
			return err
		}
	}
	if err := s.followUndoing(ctx, tx, changed); err != nil {
		return err
	}
	return saveRows(ctx, tx, changed)
}
