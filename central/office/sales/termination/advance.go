package termination

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/sales/equipment"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// advance takes a termination one step further, if it can. It asks the region outside the transaction.
func (s *Service) advance(ctx context.Context, seen *Termination) (err error) {
	var waiting string
	if seen.State == Invoicing {
		if waiting, err = s.awaitUsage(ctx, seen.Account); err != nil {
			return err
		}
	}
	return s.env.DB.Do(ctx, "termination.advance", func(ctx context.Context, tx store.Tx) error {
		before, err := load(ctx, tx, access.Principal{}, seen.ID)
		if err != nil || before.State != seen.State {
			return err
		}
		t := before
		t.Waiting, t.Problem = waiting, ""
		if err := s.step(ctx, tx, &t); err != nil || t == before {
			return err
		}
		if err := s.save(ctx, tx, &t); err != nil || before.Invoiced() == t.Invoiced() {
			return err
		}
		for _, fn := range s.invoiced {
			if err := fn(ctx, tx, t); err != nil {
				return err
			}
		}
		return nil
	})
}

// awaitUsage returns what the account's last usage waits for, or "" once all of it is at the centre.
func (s *Service) awaitUsage(ctx context.Context, account string) (string, error) {
	subs, err := store.Read(ctx, s.env.DB, "termination.services", func(ctx context.Context, tx store.Tx) ([]accounts.Subscription, error) {
		return s.env.DB.Accounts(tx).SubscriptionsOf(ctx, account)
	})
	if err != nil {
		return "", err
	}
	for i := range subs {
		if !subs[i].Terminated || subs[i].ClosedAt != 0 {
			continue
		}
		body, err := s.env.Core.Regions.Ask(ctx, subs[i].Home, feed.QueryLive, subs[i].ID)
		if err != nil && !errors.Is(err, regions.ErrNoAnswer) {
			return "", err
		}
		var live feed.Live
		if answered := json.Unmarshal(body, &live) == nil; !answered {
			return forRegion, nil
		}
		if len(live.Sessions) > 0 {
			return forSessions, nil
		}
	}
	if complete, err := s.billing.CollectUsage(ctx, account); !complete {
		return forRegion, err
	}
	return "", nil
}

// step decides the next state. It reads the account's standing each time, because the customer may come back, or
// end another service meanwhile.
func (s *Service) step(ctx context.Context, tx store.Tx, t *Termination) error {
	services, err := servicesOf(ctx, tx, t.ID)
	if err != nil {
		return err
	}
	for i := range services { // before the final invoice, whichever loop comes first
		if err := s.chargeAfterRefund(ctx, tx, services[i].Subscription, t.State != Ending); err != nil {
			return err
		}
	}
	standing, err := runs.StandingWithout(ctx, tx, t.Account, subscriptionsOf(services))
	if err != nil {
		return err
	}
	if t.State != Ending {
		t.Final = t.Final && standing.Final()
		return s.settle(ctx, tx, t, services, standing.Held)
	}
	if err := s.confirm(ctx, tx, t, services); err != nil || t.Waiting != "" {
		return err
	}
	if err := s.countFromRequest(ctx, tx, t, services); err != nil {
		return err
	}
	if standing.Ended { // the core has withdrawn the credit limit
		if err := gateways.EndAutomaticPayment(ctx, tx, s.env, t.Account); err != nil {
			return err
		}
	}
	credits, err := s.owesCredits(ctx, tx, t, services)
	if err != nil {
		return err
	}
	if t.Final = standing.Final(); !t.Final && !credits {
		return s.settle(ctx, tx, t, services, false)
	}
	t.State = Invoicing
	return s.wake(ctx, tx, []string{t.Account})
}

// confirm notes the services that have ended, and repeats a command that the region has refused.
func (s *Service) confirm(ctx context.Context, tx store.Tx, t *Termination, services []EndedService) error {
	for _, x := range services {
		switch {
		case x.EndedAt != nil:
			continue
		case x.Terminated && x.DoneAt > 0:
			x.EndedAt = new(time.UnixMicro(x.DoneAt))
		case x.Terminated: // by another command
			x.EndedAt = new(s.env.Now())
		case x.Refused:
			t.Waiting, t.Problem = forRegion, x.Detail
			refused, _, err := s.env.Core.Orders.FindTx(ctx, tx, x.Command)
			if err != nil {
				return err
			}
			if x.Command, err = s.command(ctx, tx, "", x.Subscription, refused.Cause); err != nil {
				return err
			}
		default:
			t.Waiting = forRegion
			continue
		}
		if _, err := db.Exec(ctx, tx, "update an ending service", `UPDATE terminated_services SET ended_at = $2, command = $3 WHERE subscription = $1`,
			x.Subscription, x.EndedAt, x.Command); err != nil {
			return err
		}
	}
	return nil
}

// settle invoices what is unbilled, which may later include damaged equipment, and finds what is left to do.
func (s *Service) settle(ctx context.Context, tx store.Tx, t *Termination, services []EndedService, held bool) (err error) {
	var refund money.Amount
	credits := false
	if t.State == Invoicing {
		if credits, err = s.owesCredits(ctx, tx, t, services); err != nil {
			return err
		}
	}
	switch {
	case !t.Final && !credits:
		t.Waiting = ""
	case t.Waiting != "":
		return nil
	case held:
		t.Waiting = forHeldInvoice
		return nil
	case !t.Final:
		if err := s.creditPastDays(ctx, tx, t, services); err != nil {
			return err
		}
	default:
		if err := s.invoice(ctx, tx, t); err != nil {
			return err
		}
		if credits {
			if err := s.creditPastDays(ctx, tx, t, services); err != nil {
				return err
			}
		}
		f, err := s.fundsOf(ctx, tx, t.Account, 0)
		if err != nil {
			return err
		}
		refund, _ = f.outcome()
	}
	rented, err := equipment.Rented(ctx, tx, subscriptionsOf(services))
	switch {
	case len(rented) > 0:
		t.State = Equipment
	case refund > 0:
		t.State = Refund
	default:
		t.State = Closed
	}
	return err
}

// invoice looks the final invoice up, because a billing run may have issued it first.
func (s *Service) invoice(ctx context.Context, tx store.Tx, t *Termination) error {
	if err := s.billing.InvoiceNow(ctx, tx, t.Account); err != nil || t.Invoice != "" {
		return err
	}
	issued, err := documentsOf(ctx, tx, t)
	if len(issued) > 0 {
		t.Invoice = issued[len(issued)-1].ID
	}
	return err
}

func (s *Service) save(ctx context.Context, tx store.Tx, t *Termination) error {
	if t.State == Closed {
		t.ClosedAt, t.Waiting, t.Problem = new(s.env.Now().UTC()), "", ""
		if err := s.env.Events.Emit(ctx, tx, t.event(Settled)); err != nil {
			return err
		}
	}
	_, err := db.Exec(ctx, tx, "save a termination", `UPDATE terminations SET state = $2, waiting = $3, problem = $4, final = $5, invoice = $6, closed_at = $7,
		next_at = CASE WHEN $8::BOOL THEN next_at END, as_of = $9 WHERE id = $1`,
		t.ID, t.State, t.Waiting, t.Problem, t.Final, t.Invoice, t.ClosedAt, t.State != Closed, t.AsOf)
	return err
}
