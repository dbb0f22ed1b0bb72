package gateways

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// topUpGap is the least time between two top-ups. A daily run may start a little earlier than the last.
const topUpGap = day - time.Hour

// needsTopUp says whether a prepaid account in service has less than the card holder's threshold. Nothing is taken
// while an invoice is on hold, because the money would pay it.
func (s *service) needsTopUp(ctx context.Context, tx store.Tx, c card) (bool, error) {
	if c.Threshold == 0 {
		return false, nil
	}
	b, err := s.Core.Payments.BalanceTx(ctx, tx, c.Account)
	if err != nil || b.Postpaid || b.Balance >= c.Threshold {
		return false, err
	}
	if disputed, err := s.disputed(ctx, tx, c.Account); err != nil || len(disputed) > 0 {
		return false, err
	}
	return db.Value[bool](ctx, tx, "find a service", `SELECT EXISTS (SELECT 1 FROM published.subscriptions WHERE account = $1 AND NOT terminated)`, c.Account)
}

// planTopUp stores an automatic payment without an invoice, if the account needs one.
func (s *service) planTopUp(ctx context.Context, tx store.Tx, c card) error {
	if needed, err := s.needsTopUp(ctx, tx, c); err != nil || !needed {
		return err
	}
	g, err := s.gateway(ctx, tx, c.Gateway)
	if err != nil || !s.usable(g) {
		return err
	}
	earlier, err := db.Rows[link](ctx, tx, "list automatic payments", selectLinks+`WHERE account = $1 AND automatic ORDER BY created_at`, c.Account)
	if err != nil || !mayTopUp(earlier, c, s.Now()) {
		return err
	}
	account, err := s.Core.Accounts.Account(ctx, tx, "account", c.Account)
	if err != nil {
		return err
	}
	return s.enqueue(ctx, tx, link{Gateway: g.ID, Account: c.Account, Amount: c.Refill, Currency: account.Currency, Automatic: true})
}

// mayTopUp takes the account's automatic payments, oldest first. It refuses while one is under way or unknown, soon
// after any, and after maxTries declines in a row.
func mayTopUp(earlier []link, c card, now time.Time) bool {
	declines, next := 0, c.SavedAt.Add(topUpGap)
	for _, l := range earlier {
		switch {
		case l.State == stateOpen:
			return false
		case l.CreatedAt.Before(c.SavedAt):
		case l.State == statePaid:
			declines, next = 0, l.CreatedAt.Add(topUpGap)
		case l.State == stateDeclined:
			declines, next = declines+1, l.CreatedAt.Add(retryAfter)
		}
	}
	return declines < maxTries && !now.Before(next)
}
