package orders

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Limits of what an account may send others, in its currency; with 0 nothing can be sent.
type Limits struct {
	Once money.Amount // by one transfer
	Day  money.Amount // in 24 hours
}

const day = 24 * 3600 * 1_000_000

// runs is when a transfer was carried out, or can be at the earliest.
func (o *Order) runs(now int64) int64 {
	if o.Status == Executed {
		return o.DoneAt
	}
	return max(now, o.NotBefore*1_000_000)
}

// busiest is the most that other transfers send in any 24 hours that have an instant in them.
func busiest(others []Order, at, now int64) (most money.Amount) {
	ends := []int64{at}
	for i := range others {
		ends = append(ends, others[i].runs(now))
	}
	for _, end := range ends {
		if end < at || end >= at+day {
			continue
		}
		sent := money.Amount(0)
		for i := range others {
			if t := others[i].runs(now); others[i].Status != Refused && t > end-day && t <= end {
				sent += others[i].Amount // each is within the limit
			}
		}
		most = max(most, sent)
	}
	return most
}

// checkTransfer tells why money may not go from a subscription's account to another. The home
// of who sends it takes it; the centre credits it, wherever the other is at home.
func (s *Service) checkTransfer(ctx context.Context, tx store.Tx, in *feedrow.Order, sub *accounts.Subscription) error {
	found, err := s.Accounts(tx).Accounts(ctx, []string{sub.Account, in.To})
	if err != nil {
		return fmt.Errorf("read accounts %s and %s: %w", sub.Account, in.To, err)
	}
	states, err := s.Buckets(tx).Load(ctx, []string{buckets.CashID(in.To)})
	if err != nil {
		return fmt.Errorf("read the money of account %s: %w", in.To, err)
	}
	if len(found) < 2 || len(states) == 0 {
		return fault.Missing("to", in.To, "the account", "check the recipient's account id")
	}
	now := s.Now().UnixMicro()
	others, err := s.Stores(tx).TransfersOf(ctx, sub.Account, now-day)
	if err != nil {
		return fmt.Errorf("list what account %s sent others: %w", sub.Account, err)
	}
	sent := busiest(others, max(now, in.NotBefore*1_000_000), now)
	var c fault.Collector
	c.Need(found[0].Currency == found[1].Currency, "to", in.To, fmt.Sprintf("the accounts have different currencies, %s and %s", found[0].Currency, found[1].Currency), "choose an account in the same currency")
	c.Need(in.Amount <= s.Transfers.Once, "amount", in.Amount.String(), "the amount exceeds the limit for one transfer (transfer_once)", "send at most "+s.Transfers.Once.String())
	c.Need(in.Amount <= s.Transfers.Day-sent, "amount", in.Amount.String(), "together with the "+sent.String()+" already sent within 24 hours, the amount exceeds the daily limit of "+s.Transfers.Day.String()+" (transfer_day)", "send less, or try again later")
	own, limited, err := s.ownMoney(ctx, tx, sub.Account)
	if err != nil {
		return err
	}
	c.Need(!limited || in.Amount <= own, "amount", in.Amount.String(), "credit cannot be transferred, and the account has "+own.String()+" of its own", "send at most that amount")
	c.Need(states[0].Credited <= buckets.MaxTotal/2, "to", in.To, "the recipient's account has reached the limit of its total credits", "choose another account")
	return c.Err()
}

// ownMoney is the cash of an account without its credit, and whether it has credit. A region checks this too, but only
// from feature level 6 on.
func (s *Service) ownMoney(ctx context.Context, tx store.Tx, account string) (own money.Amount, limited bool, err error) {
	states, err := s.Buckets(tx).OfAccount(ctx, account)
	if err != nil {
		return 0, false, fmt.Errorf("read the money of account %s: %w", account, err)
	}
	i := slices.IndexFunc(states, func(b buckets.State) bool { return b.Terms.Total()+b.UncountedFees() > 0 })
	if i < 0 {
		return 0, false, nil
	}
	b := &states[i]
	sum := b.Credited - b.Debited - b.Terms.Total() - b.OpenClaims() - b.UncountedFees()
	for _, l := range b.Leases {
		sum += l.Totals.T - l.Totals.S
	}
	return money.Amount(max(sum, 0)), true, nil
}

// Deliver does what executed orders bring elsewhere: it credits what transfers sent, and a
// newcomer who has left brings nothing any more. Repeated it does nothing. The caller holds no
// bucket that it still has to save.
func (s *Service) Deliver(ctx context.Context, tx store.Tx, answers []Answer) error {
	var ids []string
	untaken := map[string]money.Amount{}
	for _, a := range answers {
		if a.Status == Executed {
			ids = append(ids, a.Order)
			untaken[a.Order] = a.Untaken
		}
	}
	if len(ids) == 0 {
		return nil
	}
	found, err := s.Stores(tx).Get(ctx, ids)
	if err != nil {
		return fmt.Errorf("read %d orders: %w", len(ids), err)
	}
	for i := range found {
		o := &found[i]
		switch {
		case o.Status != Executed:
		case o.Action == feedrow.ActionTransfer:
			if o.Amount -= untaken[o.ID]; o.Amount <= 0 {
				continue
			}
			if err := s.Receive(ctx, tx, o); err != nil {
				return fmt.Errorf("credit account %s by transfer %s: %w", o.To, o.ID, err)
			}
		case o.Action == feedrow.ActionTerminate:
			if err := s.left(ctx, tx, o.Account); err != nil {
				return fmt.Errorf("end what account %s brings as a newcomer's: %w", o.Account, err)
			}
			if s.Withdraw == nil {
				continue
			}
			if err := s.Withdraw(ctx, tx, o.Account); err != nil {
				return fmt.Errorf("withdraw the credit of account %s: %w", o.Account, err)
			}
		}
	}
	return nil
}

// left has the home of who brought an account give nothing for it that still waits, when the
// account has no subscription any more.
func (s *Service) left(ctx context.Context, tx store.Tx, account string) error {
	of := feedrow.Newcomer(feedrow.ActionReferral, account)
	id := of + "/left"
	found, err := s.Stores(tx).Get(ctx, []string{of, id})
	if err != nil || len(found) != 1 || found[0].Status != Open {
		return err
	}
	subs, err := s.Accounts(tx).SubscriptionsOf(ctx, account)
	if err != nil || slices.ContainsFunc(subs, func(x accounts.Subscription) bool { return !x.Terminated }) {
		return err
	}
	_, err = s.PlaceTx(ctx, tx, feedrow.Order{ID: id, Subscription: found[0].Subscription, Action: feedrow.ActionForgo, Payment: of, Amount: found[0].Amount, Reason: "account " + account + " has left"})
	return err
}
