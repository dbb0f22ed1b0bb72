package changes

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/events"
)

// maxLog bounds an order's log. The audit log keeps older changes.
const maxLog = 200

// Ref names the order that a request changes.
type Ref struct {
	ID      string `json:"-" path:"id"`
	Version int64  `doc:"If given, the request is refused unless the order still has this version." json:"version,omitempty"`
}

func (r Ref) ref() Ref { return r }

type request interface{ ref() Ref }

// action changes a running order. Its caller saves the order.
type action[In request] func(ctx context.Context, tx store.Tx, c *api.Call, o *record, in In) error

// handler turns an action into a route's handler.
func handler[In request](s *service, do action[In]) api.Writer[In, Order] {
	return func(ctx context.Context, tx store.Tx, c *api.Call, in In) (Order, error) {
		ref := in.ref()
		o, err := s.load(ctx, tx, c.User, ref.ID)
		switch {
		case err != nil:
			return Order{}, err
		case o.ClosedAt != nil:
			return Order{}, conflict("the order is closed", "start a new order")
		case ref.Version != 0 && ref.Version != o.Version:
			return Order{}, conflict("the order was changed meanwhile", "check the order and try again")
		}
		c.Object, c.Before = "sales-order/"+o.ID, o.Order
		if err := s.adopt(ctx, tx, o); err != nil {
			return Order{}, err
		}
		due := o.ScheduledAt
		if err := do(ctx, tx, c, o, in); err != nil {
			return Order{}, err
		}
		if err := s.checkWithdrawal(ctx, tx, o, due); err != nil {
			return Order{}, err
		}
		err = s.save(ctx, tx, o)
		return o.Order, err
	}
}

// workableBy reports whether a user may do the current step. Whoever can change owners may stand in for them.
func (o *Order) workableBy(user access.Principal) bool {
	return !user.Revoked && user.InRegion(o.Region) && o.Step.permits(user) && ownedBy(o.Owner, user)
}

func ownedBy(owner string, user access.Principal) bool {
	return owner == "" || owner == string(user.Role) || user.Can(access.SalesConfigure)
}

// admit checks that a user may do a step now.
func (s *service) admit(ctx context.Context, tx store.Tx, user access.Principal, o *record, step Step) error {
	switch {
	case o.State != Open || o.Step != step:
		return fault.New(fault.Conflict, "step", string(o.Step), "the order is not at this step", "check the order and try again")
	case !o.workableBy(user):
		return fault.New(fault.Forbidden, "owner", o.Owner, "this step belongs to another role", "ask a colleague with that role")
	case step == Installation: // the new region's installer works for a customer who is still in the old one
		return nil
	}
	return s.API.CheckScope(ctx, tx, user, api.Ref{Field: "customer", Kind: api.CustomerRef, ID: o.Customer},
		api.Ref{Field: "account", Kind: api.AccountRef, ID: o.Account}, api.Ref{Field: "subscription", Kind: api.SubscriptionRef, ID: o.Subscription})
}

func (s *service) note(ctx context.Context, o *record, action, note string) {
	user, _ := access.PrincipalFrom(ctx)
	o.Log = append(o.Log[max(len(o.Log)-maxLog+1, 0):], LogEntry{At: s.Now().UTC(), By: user.Login, Action: action, Step: o.Step, Note: note})
}

func (s *service) emit(ctx context.Context, tx store.Tx, o *record, kind events.Kind) error {
	data := map[string]string{"sales_order": o.ID, "number": strconv.FormatInt(o.Number, 10), "process": string(o.Process), "region": o.Region}
	if o.Offering != "" {
		data["offering"] = o.Offering
	}
	return s.Events.Emit(ctx, tx, events.Event{Kind: kind, Customer: o.Customer, Account: o.Account, Subscription: o.Subscription, Data: data})
}

// pass ends the current step, and begins the next one or closes the order.
func (s *service) pass(ctx context.Context, tx store.Tx, o *record, note string) error {
	s.note(ctx, o, LogPassed, note)
	if user, ok := access.PrincipalFrom(ctx); ok {
		o.Assignee = user.Login
	}
	if next := len(o.Passed()) + 1; next < len(o.Steps) {
		return s.enter(ctx, tx, o, o.Steps[next])
	}
	return s.close(ctx, tx, o, Done)
}

// enter begins a step. The assignee keeps the order only if the step is their role's work.
func (s *service) enter(ctx context.Context, tx store.Tx, o *record, step Step) error {
	o.State, o.Step, o.ScheduledAt = Open, step, nil
	o.Owner, o.DueAt = o.rule().Owner, o.due(s.Now())
	if err := s.checkAssignee(ctx, tx, o); err != nil {
		return err
	}
	if step != Credit {
		return nil
	}
	_, err := s.Screening.CheckCredit(ctx, tx, o.ID, o.Customer)
	return err
}

func (s *service) checkAssignee(ctx context.Context, tx store.Tx, o *record) error {
	if o.Assignee == "" {
		return nil
	}
	staff, err := s.staff(ctx, tx, &o.Order)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(staff, func(m Member) bool { return m.Login == o.Assignee && (o.Owner == "" || o.Owner == m.Role) }) {
		o.Assignee = ""
	}
	return nil
}

func (o *record) due(from time.Time) time.Time {
	return from.Add(time.Duration(o.rule().DueHours) * time.Hour).UTC()
}

func (s *service) close(ctx context.Context, tx store.Tx, o *record, state string) error {
	o.State, o.ClosedAt, o.Owner, o.Assignee, o.Password = state, new(s.Now().UTC()), "", "", ""
	o.ScheduledAt = nil
	return release(ctx, tx, o.ID)
}

type cancelRequest struct {
	Ref
	Reason string `json:"reason" maxLength:"500"`
}

func mayReverse(o *record, reason string) error {
	if !o.Reversible() {
		return conflict("activation cannot be taken back", "finish this order, then start another one to change or terminate the service")
	}
	var faults fault.Collector
	require(&faults, "reason", strings.TrimSpace(reason) != "")
	return faults.Err()
}

func (s *service) cancel(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in cancelRequest) error {
	if err := mayReverse(o, in.Reason); err != nil {
		return err
	}
	s.note(ctx, o, LogCancelled, in.Reason)
	return s.undo(ctx, tx, o)
}

// undo cancels an order. There is no money to return: even deposits are taken only on activation.
func (s *service) undo(ctx context.Context, tx store.Tx, o *record) error {
	if err := s.withdrawEffects(ctx, tx, o); err != nil {
		return err
	}
	if err := s.Equipment.Cancel(ctx, tx, o.ID); err != nil {
		return err
	}
	if err := s.Core.Accounts.ReleasePromotionTx(ctx, tx, o.ID); err != nil {
		return err
	}
	if err := s.Contracts.Void(ctx, tx, o.ID); err != nil {
		return err
	}
	if err := s.Leads.OrderCancelled(ctx, tx, o.Lead); err != nil {
		return err
	}
	if err := s.emit(ctx, tx, o, EventCancelled); err != nil {
		return err
	}
	return s.close(ctx, tx, o, Cancelled)
}

type sendBackRequest struct {
	Ref
	Step   Step   `doc:"A step that the order has passed." json:"step"`
	Reason string `json:"reason" maxLength:"500"`
}

// sendBack returns the order to whoever passed a step. Data and reservations stay, and each step checks them again.
func (s *service) sendBack(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in sendBackRequest) error {
	if err := mayReverse(o, in.Reason); err != nil {
		return err
	}
	if o.move != nil {
		return conflict("the provider has decided this change, so it has no earlier step", "start a new order")
	}
	if !slices.Contains(o.Passed(), in.Step) {
		return fault.Bad("step", string(in.Step), "the order has not passed this step", "choose an earlier step")
	}
	for _, e := range o.Log {
		if e.Step == in.Step && e.Action == LogPassed {
			o.Assignee = e.By
		}
	}
	if err := s.enter(ctx, tx, o, in.Step); err != nil {
		return err
	}
	if !slices.Contains(o.Passed(), Contract) {
		o.Contract = ""
	}
	s.note(ctx, o, LogSentBack, in.Reason)
	return s.emit(ctx, tx, o, EventSentBack)
}
