package termination

import (
	"context"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/jobs"
)

// addOnDebtJob credits an add-on that has ended without a termination: by a plain order, or with a change of its plan.
// It gets its spent refunds and, if the operator changed the plan, its unused days.
// The job waits for the same things as a termination, and looks again after longestWait.
const addOnDebtJob = "termination.add-on-debt"

type plainEnd struct {
	Subscription string    `json:"subscription"`
	At           time.Time `json:"at"`
	Order        string    `json:"order,omitempty"`
}

// watchPlainEnd enqueues addOnDebtJob for a service that may be an add-on, because its account has another one.
func (s *Service) watchPlainEnd(ctx context.Context, tx store.Tx, c *observe.Change) error {
	due, err := db.Value[bool](ctx, tx, "look for an end without a termination", `SELECT
		EXISTS (SELECT 1 FROM published.subscriptions WHERE account = $1 AND id <> $2)
		AND NOT EXISTS (SELECT 1 FROM terminated_services WHERE subscription = $2)`, c.Account, c.Subscription)
	if !due {
		return err
	}
	end := plainEnd{c.Subscription, time.UnixMicro(c.At), c.Order}
	_, err = s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: addOnDebtJob, Args: end})
	return err
}

func (s *Service) waiveAddOnDebt(ctx context.Context, job *jobs.Run) error {
	var end plainEnd
	if err := job.Decode(&end); err != nil {
		return err
	}
	var sub accounts.Subscription
	var ending charged.End
	owed, err := store.Read(ctx, s.env.DB, "termination.add_on", func(ctx context.Context, tx store.Tx) (_ bool, err error) {
		if sub, err = s.env.Core.Accounts.Subscription(ctx, tx, "subscription", end.Subscription); err != nil {
			return false, err
		}
		order, _, err := s.env.Core.Orders.FindTx(ctx, tx, end.Order)
		if ending = EndAt(end.At, end.At, order.Cause); err != nil || ending.Credits() {
			return err == nil, err
		}
		return s.billing.HasSpentRefunds(ctx, tx, &sub, end.At)
	})
	if !owed {
		return err
	}
	collected, err := s.billing.CollectUsage(ctx, sub.Account)
	if err != nil {
		return err
	}
	return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		progress.Finished = true
		standing, err := runs.StandingWithout(ctx, tx, sub.Account, nil)
		if err != nil {
			return err
		}
		confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote)
		if err != nil {
			return err
		}
		if collected && confirmed && !standing.Held {
			return s.creditAfterExitFees(ctx, tx, &sub, ending)
		}
		_, err = s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: addOnDebtJob, Args: end, RunAt: s.env.Now().Add(longestWait)})
		return err
	})
}

// creditAfterExitFees keeps a termination's order, so that the debt does not depend on which loop comes first.
func (s *Service) creditAfterExitFees(ctx context.Context, tx store.Tx, addOn *accounts.Subscription, end charged.End) error {
	subs, err := s.env.DB.Accounts(tx).SubscriptionsOf(ctx, addOn.Account)
	if err != nil {
		return err
	}
	for i := range subs {
		if err := s.chargeAfterRefund(ctx, tx, subs[i].ID, true); err != nil {
			return err
		}
	}
	if end.Credits() {
		if err := s.billing.CreditPastDays(ctx, tx, addOn, end); err != nil {
			return err
		}
	}
	return s.billing.CreditSpentRefunds(ctx, tx, addOn, end.At)
}
