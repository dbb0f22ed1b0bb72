package changes

import (
	"context"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/sales/termination"
	"meridian/central/office/support/notify"
	"meridian/internal/pure/feed"
)

// ActivationRequest confirms an order.
type ActivationRequest struct {
	Ref
	Date string `doc:"As in POST /v1/service-changes. A relocation takes none." json:"date,omitempty" maxLength:"20"`
}

// activate carries the order out, or schedules it. A scheduled order can be activated again with another date.
func (s *service) activate(ctx context.Context, tx store.Tx, c *api.Call, o *record, in ActivationRequest) error {
	if o.move != nil {
		return s.redateMove(ctx, tx, o, in.Date)
	}
	at, err := s.instant(ctx, tx, o, in.Date)
	if err != nil {
		return err
	}
	if o.Date = in.Date; !at.IsZero() {
		s.schedule(ctx, o, at)
		return s.recheck(ctx, tx, o)
	}
	if o.Process == Relocation {
		if err := s.checkOrigin(ctx, tx, c, o); err != nil {
			return err
		}
	}
	o.Assignee = c.User.Login
	return s.send(ctx, tx, o)
}

// send carries out a saved order. See follow for what happens next.
func (s *service) send(ctx context.Context, tx store.Tx, o *record) error {
	if o.Process == NewConnection && !o.past.IsZero() {
		o.TermFrom = o.past
	}
	if err := s.ensureContract(ctx, tx, o); err != nil {
		return err
	}
	if err := s.carryOut(ctx, tx, o, o.ID); err != nil {
		return err
	}
	if o.ScheduledAt = nil; o.Process == Relocation && o.FromRegion == "" {
		return s.activated(ctx, tx, o)
	}
	o.State = Waiting
	s.note(ctx, o, LogSent, "")
	if o.notBefore == 0 {
		tx.AfterCommit(s.wake.Poke)
	}
	return nil
}

// carryOut is the one place that changes a service. saved is the order's id, or empty if it needed no order.
func (s *service) carryOut(ctx context.Context, tx store.Tx, o *record, saved string) error {
	if err := s.recheck(ctx, tx, o); err != nil {
		return err
	}
	switch {
	case o.Process == NewConnection:
		return s.connect(ctx, tx, o)
	case o.Process == PlanChange:
		return s.command(ctx, tx, o, feed.Order{ID: o.commandID, Action: feed.ActionChange, Offering: o.Offering,
			Bucket: buckets.CashID(o.Account), NotBefore: o.notBefore, Expires: o.expires})
	case o.Process == Termination:
		t, err := s.Termination.Start(ctx, tx, termination.Request{Order: saved, Subscriptions: []string{o.Subscription},
			Reason: o.Reason, Note: o.Note, AsOf: o.past, Cause: o.Cause, Command: o.commandID})
		o.Termination = t.ID
		return err
	case o.FromRegion != "":
		return s.command(ctx, tx, o, feed.Order{Action: feed.ActionMove, To: o.Region})
	}
	return nil
}

// checkOrigin refuses a move that the application did not ask for, as when the account has moved since.
func (s *service) checkOrigin(ctx context.Context, tx store.Tx, c *api.Call, o *record) error {
	planned := o.FromRegion
	err := s.setRegion(ctx, tx, c, o, o.Region)
	if err == nil && o.FromRegion != "" && o.FromRegion != planned {
		return conflict("the account is in another region", "send the order back to the application")
	}
	return err
}

func (s *service) command(ctx context.Context, tx store.Tx, o *record, command feed.Order) error {
	command.Subscription, command.Reason = o.Subscription, o.CommandNote
	placed, err := s.Core.Orders.SellTx(ctx, tx, command, orders.Terms{Channel: o.channel(), Sale: o.ID, Cause: o.Cause})
	o.Command = placed.ID
	return err
}

// connect creates the subscription, which a region cannot refuse.
func (s *service) connect(ctx context.Context, tx store.Tx, o *record) (err error) {
	if err := release(ctx, tx, o.ID); err != nil {
		return err
	}
	sub := o.newSubscription()
	if sub.ReferredBy, err = dealers.Referrer(ctx, tx, o.Code, o.Account); err != nil {
		return err
	}
	if err := s.setFirstDay(ctx, tx, o, &sub); err != nil {
		return err
	}
	made, err := s.Core.Accounts.SubscribeTx(context.WithValue(ctx, selling{}, true), tx, []accounts.NewSubscription{sub})
	if err != nil {
		return err
	}
	o.Subscription = made[0].ID
	if err := s.chargePastDays(ctx, tx, o, &sub); err != nil {
		return err
	}
	if err := s.Dealers.Activated(ctx, tx, o.Code, o.ID, o.Subscription); err != nil {
		return err
	}
	if err := s.Leads.Win(ctx, tx, o.Lead, o.Customer); err != nil {
		return err
	}
	return s.deliver(ctx, tx, o)
}

// deliver applies what the steps have prepared: the credit class, the equipment with its deposits, and the address.
func (s *service) deliver(ctx context.Context, tx store.Tx, o *record) error {
	if err := s.Screening.ApplyClass(ctx, tx, o.ID, o.Account); err != nil {
		return err
	}
	if err := s.Equipment.Activate(ctx, tx, o.ID, o.Subscription); err != nil {
		return err
	}
	return s.fileAddress(ctx, tx, o)
}

// activated passes the step, once the change is in force.
func (s *service) activated(ctx context.Context, tx store.Tx, o *record) error {
	if o.Process == PlanChange || o.Process == Relocation { // only now, because the region could have refused
		if err := s.deliver(ctx, tx, o); err != nil {
			return err
		}
	}
	o.ActivatedAt = new(s.Now().UTC())
	if err := s.startTerm(ctx, tx, o); err != nil {
		return err
	}
	if err := s.emit(ctx, tx, o, EventActivated); err != nil {
		return err
	}
	return s.pass(ctx, tx, o, "")
}

func (s *service) welcome(ctx context.Context, tx store.Tx, _ *api.Call, o *record, _ Ref) error {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err == nil && !sub.Terminated {
		err = s.tell(ctx, tx, o, "order.welcome")
	}
	if err != nil {
		return err
	}
	return s.pass(ctx, tx, o, "")
}

func (s *service) tell(ctx context.Context, tx store.Tx, o *record, topic string) error {
	return s.Notify.Tell(ctx, tx, notify.Notice{
		Key: topic + ":" + o.ID, Topic: topic, Customer: o.Customer, Account: o.Account, Offering: o.Offering,
		Values: map[string]string{"login": o.Login, "link": s.portalURL()},
	})
}

// farewell tells the customer of a termination, whichever door it came through.
func (s *service) farewell(ctx context.Context, tx store.Tx, t termination.Termination) error {
	const topic = "order.terminated"
	if told, err := takesSaleBack(ctx, tx, t.Account, t.ID); told || err != nil {
		return err
	}
	logins, err := termination.Logins(ctx, tx, t.ID)
	if err != nil {
		return err
	}
	return s.Notify.Tell(ctx, tx, notify.Notice{
		Key: topic + ":" + t.ID, Topic: topic, Customer: t.Customer, Account: t.Account, Values: map[string]string{"login": strings.Join(logins, ", ")},
	})
}
