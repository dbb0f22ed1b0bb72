package sales

import (
	"context"

	"meridian/central/accounts"
	"meridian/central/api"
	"meridian/central/office/calendar"
	"meridian/central/office/care"
	"meridian/central/office/db"
	"meridian/central/office/dealers"
	"meridian/central/office/notify"
	"meridian/central/office/termination"
	"meridian/central/store"
	"meridian/internal/feed"
)

// activate sends the order's change to the region. See follow for what happens next.
func (s *service) activate(ctx context.Context, tx store.Tx, c *api.Call, o *record, _ Ref) (err error) {
	if err := s.recheck(ctx, tx, c, o); err != nil {
		return err
	}
	switch o.Process {
	case NewConnection:
		err = s.connect(ctx, tx, o)
	case PlanChange:
		err = s.command(ctx, tx, o, feed.Order{Action: feed.ActionChange, Offering: o.Offering})
	case Relocation:
		if err := s.checkOrigin(ctx, tx, c, o); err != nil {
			return err
		}
		if o.FromRegion == "" {
			return s.activated(ctx, tx, o)
		}
		err = s.command(ctx, tx, o, feed.Order{Action: feed.ActionMove, To: o.Region})
	case Termination:
		var t termination.Termination
		t, err = s.Termination.Start(ctx, tx, termination.Request{Order: o.ID, Subscriptions: []string{o.Subscription}, Reason: o.Reason, Note: o.Note})
		o.Termination = t.ID
	}
	o.State, o.Assignee = Waiting, c.User.Login
	s.note(ctx, o, LogSent, "")
	tx.AfterCommit(s.wake.Poke)
	return err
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
	command.Subscription = o.Subscription
	placed, err := s.Core.Orders.PlaceInTx(ctx, tx, command, care.Channel)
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
	made, err := s.Core.Accounts.SubscribeTx(ctx, tx, []accounts.NewSubscription{sub})
	if err != nil {
		return err
	}
	o.Subscription = made[0].ID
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
func (s *service) activated(ctx context.Context, tx store.Tx, o *record) (err error) {
	switch o.Process {
	case PlanChange, Relocation: // only now, because the region could have refused
		err = s.deliver(ctx, tx, o)
	case Termination:
		err = s.tell(ctx, tx, o, "order.terminated")
	case NewConnection:
	}
	if err != nil {
		return err
	}
	o.ActivatedAt = new(s.Now().UTC())
	if o.TermMonths > 0 { // self-care allows no plan change until then
		if _, err := db.Exec(ctx, tx, "start a minimum term", `UPDATE sales_orders SET term_ends_at = $2 WHERE id = $1`,
			o.ID, calendar.AddMonths(*o.ActivatedAt, o.TermMonths)); err != nil {
			return err
		}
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
	plan, err := s.planName(ctx, tx, o)
	if err != nil {
		return err
	}
	return s.Notify.Tell(ctx, tx, notify.Notice{
		Key: topic + ":" + o.ID, Topic: topic, Customer: o.Customer, Account: o.Account,
		Values: map[string]string{"login": o.Login, "plan": plan, "link": s.portalURL()},
	})
}
