package changes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
)

// The region gets a copy of a scheduled termination or plan change, and carries it out if it is offline on the date: see
// feed.Standby. What the operator has decided has none, because it can be withdrawn while the region is offline.

const (
	reviewJob = "sales.review"

	// lastCall is how long before its date the rules check a copy.
	lastCall = 24 * time.Hour
)

// standbyID returns the id of the command for the order's present date, or "" if the order needs no copy.
func (o *record) standbyID() string {
	imposed := o.move != nil || o.Cause == orders.ByOperator
	if o.ScheduledAt == nil || imposed || o.Process != PlanChange && o.Process != Termination {
		return ""
	}
	return feed.StandbyID(o.ID, o.ScheduledAt.Unix())
}

func (o *record) owns(command string) bool {
	order, _ := feed.ParseStandbyID(command)
	return order == o.ID
}

func standbyRef(region, subscription string) regionsettings.Ref {
	return regionsettings.Ref{Kind: feed.StandbySetting, Region: region, Key: subscription}
}

// tellRegion sends, replaces or withdraws the copy of an order that is being saved.
func (s *service) tellRegion(ctx context.Context, tx store.Tx, o *record) error {
	id, had := o.standbyID(), o.standby
	if id == had {
		return nil
	}
	o.standby = id
	if had != "" {
		if err := s.withdrawStandby(ctx, tx, o); err != nil {
			return err
		}
	}
	if id == "" || o.Replaces != "" {
		return nil
	}
	return s.sendStandby(ctx, tx, o)
}

func (s *service) sendStandby(ctx context.Context, tx store.Tx, o *record) error {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil {
		return err
	}
	standby := feed.Standby{ID: o.standby, At: o.ScheduledAt.Unix(), Cause: string(o.Cause)}
	if o.Process == PlanChange {
		standby.Offering, standby.Promotion, standby.Bucket = o.Offering, o.Promotion, buckets.CashID(o.Account)
	}
	for _, region := range []string{sub.Home, sub.MovingTo} {
		if region == "" {
			continue
		}
		if err := regionsettings.Put(ctx, s.Env, tx, standbyRef(region, sub.ID), standby); err != nil {
			return err
		}
	}
	review := o.ScheduledAt.Add(-lastCall)
	if o.Process == Termination || !review.After(s.Now()) { // no rule refuses a termination
		return nil
	}
	_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: reviewJob, Args: standby.ID, RunAt: review})
	return err
}

func (s *service) withdrawStandby(ctx context.Context, tx store.Tx, o *record) error {
	copies, err := regionsettings.Everywhere[feed.Standby](ctx, tx, feed.StandbySetting, o.Subscription)
	if err != nil {
		return err
	}
	for i := range copies {
		if !o.owns(copies[i].Value.ID) {
			continue
		}
		if err := regionsettings.Delete(ctx, s.Env, tx, copies[i].Ref); err != nil {
			return err
		}
	}
	return nil
}

// reviewStandby withdraws the copy of an order that breaks a rule. The order stays, because the cause may go away.
func (s *service) reviewStandby(ctx context.Context, job *jobs.Run) error {
	var command string
	if err := job.Decode(&command); err != nil {
		return err
	}
	id, _ := feed.ParseStandbyID(command)
	return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		progress.Finished = true
		o, err := s.load(ctx, tx, access.Principal{}, id)
		if fault.Is(err, fault.NotFound) {
			return nil
		}
		if err != nil || o.standby != command {
			return err
		}
		err = s.recheck(ctx, tx, o)
		if faults := fault.List(err); len(faults) > 0 && faults[0].Code != fault.Unavailable {
			return s.withdrawStandby(ctx, tx, o)
		}
		return err
	})
}

// checkWithdrawal refuses to cancel or postpone an order whose copy an offline region might still carry out.
func (s *service) checkWithdrawal(ctx context.Context, tx store.Tx, o *record, due *time.Time) error {
	if due == nil || o.standby == "" || o.State == Waiting || due.Sub(s.Now()) > feed.StandbyTrust*time.Second {
		return nil
	}
	if o.ScheduledAt != nil && !o.ScheduledAt.After(*due) {
		return nil
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil {
		return err
	}
	held, err := regionsettings.Get[feed.Standby](ctx, tx, standbyRef(sub.Home, sub.ID))
	if held == nil {
		return err
	}
	known, err := db.Value[bool](ctx, tx, "find a region's last contact",
		`SELECT EXISTS (SELECT 1 FROM published.region_contacts WHERE region = $1)`, sub.Home)
	if !known {
		return err
	}
	if offline := s.planner.Discounts.CheckRegion(ctx, sub.Home) != nil; offline {
		return conflict("the region is offline, and will carry this order out by itself", "try again when it is online")
	}
	return nil
}

// watchStandbys sends copies after an account that moves, and makes the orders due that a region has carried out itself.
func (s *service) watchStandbys(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderExecuted {
			continue
		}
		var err error
		if id, _ := feed.ParseStandbyID(c.Order); id != "" {
			err = s.standbyRan(ctx, tx, id, c)
		} else if c.Action == string(feed.ActionMove) {
			err = s.moveStandbys(ctx, tx, c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *service) moveStandbys(ctx context.Context, tx store.Tx, move *observe.Change) error {
	subs, err := s.DB.Accounts(tx).SubscriptionsOf(ctx, move.Account)
	if err != nil {
		return fmt.Errorf("list the services of account %s: %w", move.Account, err)
	}
	for i := range subs {
		standby, err := regionsettings.Get[feed.Standby](ctx, tx, standbyRef(move.Region, subs[i].ID))
		if err == nil && standby != nil {
			err = regionsettings.Put(ctx, s.Env, tx, standbyRef(move.To, subs[i].ID), standby)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// standbyRan makes an order due that the centre has not sent. One that was withdrawn just as the region went offline is
// opened again, and costs no exit fee.
func (s *service) standbyRan(ctx context.Context, tx store.Tx, id string, result *observe.Change) error {
	states, err := db.Values[string](ctx, tx, "find an order that was not sent", `SELECT state FROM sales_orders
		WHERE id = $1 AND state IN ('open', 'cancelled') AND activated_at IS NULL AND sealed IS NOT NULL`, id)
	if len(states) == 0 {
		return err
	}
	_, err = db.Exec(ctx, tx, "make an order due",
		`UPDATE sales_orders SET state = 'open', closed_at = NULL, scheduled_at = $2 WHERE id = $1`, id, s.Now())
	if err != nil || states[0] != Cancelled {
		return err
	}
	ended := addon.EndedIn(result.Detail)
	if result.Action == string(feed.ActionTerminate) {
		ended = append(ended, result.Subscription)
	}
	return termination.Forgive(ctx, tx, ended)
}

// catchUp continues a due order whose copy its region has carried out. Otherwise it chooses the id of the order's command.
func (s *service) catchUp(ctx context.Context, tx store.Tx, o *record) (done bool, _ error) {
	if o.standby == "" {
		return false, nil
	}
	executed, err := s.DB.Orders(tx).ChangesOf(ctx, []string{o.Subscription})
	if err != nil {
		return false, fmt.Errorf("read the orders of service %s: %w", o.Subscription, err)
	}
	i := slices.IndexFunc(executed, func(x orders.Order) bool { return o.owns(x.ID) && x.Cause != orders.ByRestore })
	if i >= 0 {
		return true, s.followStandby(ctx, tx, o, &executed[i])
	}
	_, taken, err := s.Core.Orders.FindTx(ctx, tx, o.standby)
	if !taken {
		o.commandID = o.standby
	}
	return false, err
}

// followStandby does what send would have done, apart from the command. An order that was withdrawn begins no term.
func (s *service) followStandby(ctx context.Context, tx store.Tx, o *record, command *orders.Order) error {
	note := "the region was offline, and carried it out by itself"
	if last := len(o.Log) - 1; last >= 0 && o.Log[last].Action != LogScheduled && o.Log[last].Action != LogAssigned {
		note = "the region was offline, and carried it out before it heard of the withdrawal"
		o.Offered, o.TermMonths, o.ExitFee, o.Declining, o.Contract = false, 0, "", false, ""
		if err := s.Contracts.Void(ctx, tx, o.ID); err != nil {
			return err
		}
	}
	o.State, o.Step, o.ScheduledAt, o.Region = Waiting, Activation, nil, command.Region
	s.note(ctx, o, LogSent, note)
	tx.AfterCommit(s.wake.Poke)
	if o.Process == Termination {
		request := termination.Request{Order: o.ID, Reason: o.Reason, Note: o.Note}
		t, err := s.Termination.Adopt(ctx, tx, request, command)
		if err == nil && t.ID == "" { // another termination settles the account
			return s.close(ctx, tx, o, Done)
		}
		o.Termination = t.ID
		return err
	}
	o.Command, o.Offering, o.TermFrom = command.ID, command.Offering, time.UnixMicro(command.DoneAt).UTC()
	if command.To == "" {
		return nil
	}
	plan, err := s.Core.Catalog.Latest(ctx, tx, "offering", o.Offering)
	if err != nil {
		return err
	}
	sale := accounts.Sale{ID: o.ID, Offering: &plan, Account: o.Account, Subscription: o.Subscription, Home: o.Region}
	_, err = s.Core.Accounts.SellPromotionTx(ctx, tx, sale, o.Subscription, command.ID)
	return err
}
