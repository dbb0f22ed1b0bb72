package changes

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/feed"
)

// expired is a region's reason for refusing a command that came too late.
const expired = "expired"

// otherChange is a change that is done, sent or scheduled, and to which an imposed one gives way.
type otherChange struct {
	ID       string // of a scheduled order
	Process  Process
	Offering string
}

func (s *service) otherChangeOf(ctx context.Context, tx store.Tx, o *record, sub *accounts.Subscription) (otherChange, error) {
	scheduled, err := db.Rows[otherChange](ctx, tx, "find a scheduled order", `SELECT o.id, o.process, o.offering
		FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order
		WHERE h.kind = $1 AND h.value = $2 AND o.scheduled_at IS NOT NULL AND o.id <> $3`, heldSubscription, sub.ID, o.ID)
	if err != nil {
		return otherChange{}, err
	}
	if len(scheduled) > 0 {
		return scheduled[0], nil
	}
	if sub.Offering != o.Replaces {
		return otherChange{Process: PlanChange, Offering: sub.Offering}, nil
	}
	open, err := s.DB.Orders(tx).OpenOf(ctx, []string{sub.ID})
	for i := range open {
		if open[i].Action == feed.ActionChange {
			return otherChange{Process: PlanChange, Offering: open[i].Offering}, nil
		}
	}
	return otherChange{}, err
}

// givesWay reports whether an order is imposed, and another change of its service is done, sent or scheduled.
func (s *service) givesWay(ctx context.Context, tx store.Tx, o *record) (bool, error) {
	if o.Replaces == "" {
		return false, nil
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil {
		return false, err
	}
	other, err := s.otherChangeOf(ctx, tx, o, &sub)
	return other.Process != "", err
}

// withdrawEffects removes the waivers and discounts of an order that is being cancelled. A customer who has chosen the
// move's plan by themselves keeps them.
func (s *service) withdrawEffects(ctx context.Context, tx store.Tx, o *record) error {
	if o.Replaces == "" { // a termination may have a move's waivers
		return termination.WithdrawWaivers(ctx, tx, o.ID, "")
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil {
		return err
	}
	other, err := s.otherChangeOf(ctx, tx, o, &sub)
	if err != nil {
		return err
	}
	if sub.Offering == o.Offering {
		return s.planner.Discounts.EndSetUp(ctx, tx, &sub, o.Offering, s.Now().Unix())
	}
	if other.Offering == o.Offering {
		return nil
	}
	if err := withdrawWaivers(ctx, tx, o, other); err != nil {
		return err
	}
	if o.move == nil {
		err = s.planner.Discounts.Set(ctx, tx, sub.ID, o.Offering, "", nil)
	} else {
		err = s.planner.Discounts.Replace(ctx, tx, &sub, "", o.move.Given, nil)
	}
	if err != nil {
		return err
	}
	told := hasNotice(o.move) || o.move.Told
	if !told || o.replaced || sub.Terminated || sub.Offering != o.Replaces {
		return nil
	}
	return s.Events.Emit(ctx, tx, events.Event{Kind: moves.EventKept, Customer: o.Customer, Account: o.Account,
		Subscription: sub.ID, Data: map[string]string{"offering": sub.Offering}})
}

func withdrawWaivers(ctx context.Context, tx store.Tx, o *record, other otherChange) error {
	switch {
	case o.replaced: // the provider has not taken the rise back
		return nil
	case other.Process == Termination:
		return termination.WithdrawWaivers(ctx, tx, o.ID, other.ID)
	}
	return termination.WithdrawWaivers(ctx, tx, o.ID, "")
}

// dropMove cancels a move that cannot be carried out. No clerk could finish it, and it would keep the next one out.
func (s *service) dropMove(ctx context.Context, tx store.Tx, o *record, problem string) error {
	o.Problem = problem
	return s.undo(ctx, tx, o)
}

// moveRefused handles a region's refusal. A move that has missed its renewal is due again, which finds the next one.
func (s *service) moveRefused(ctx context.Context, tx store.Tx, o *record, refusal string) error {
	if refusal != expired {
		return s.dropMove(ctx, tx, o, refusal)
	}
	s.schedule(ctx, o, s.Now().UTC())
	return nil
}

// watchMoves ends the free set-up of a move that its region has answered, so that it does not cover a later change.
func (s *service) watchMoves(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ids []string
	results := map[string]*observe.Change{}
	for i := range changes {
		c := &changes[i]
		if c.Action == string(feed.ActionChange) && (c.Kind == observe.OrderExecuted || c.Kind == observe.OrderRefused) {
			ids, results[c.Order] = append(ids, c.Order), c
		}
	}
	if len(ids) == 0 {
		return nil
	}
	commands, err := s.DB.Orders(tx).Get(ctx, ids)
	if err != nil {
		return fmt.Errorf("read %d plan changes: %w", len(ids), err)
	}
	var moved []*observe.Change
	for i := range commands {
		command, result := &commands[i], results[commands[i].ID]
		mayRepeat := result.Kind == observe.OrderRefused && command.Expires != 0
		if !command.Cause.Rules().SetUp && !mayRepeat {
			moved = append(moved, result)
		}
	}
	ctx, enter, err := s.readTogether(ctx, tx, db.Column(moved, func(c *observe.Change) string { return c.Subscription }))
	if err != nil {
		return err
	}
	for i, result := range moved {
		enter(i)
		if err := s.moveAnswered(ctx, tx, result); err != nil {
			return err
		}
	}
	return nil
}

func (s *service) moveAnswered(ctx context.Context, tx store.Tx, result *observe.Change) error {
	if result.Kind == observe.OrderRefused {
		if err := termination.WithdrawWaivers(ctx, tx, result.Order, ""); err != nil {
			return err
		}
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", result.Subscription)
	if err != nil {
		return err
	}
	return s.planner.Discounts.EndSetUp(ctx, tx, &sub, result.Offering, time.UnixMicro(result.At).Unix())
}
