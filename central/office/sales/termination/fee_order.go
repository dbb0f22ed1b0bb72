package termination

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
)

// A region refunds a net price without its tax, which follows with the credit note. That note is issued before the exit
// fee, because their order decides how much of an overdue account's debt counts against its usage limit.

// awaitsRefund returns the account of an ended service that has net prices and an exit fee to charge, or else "".
func (s *Service) awaitsRefund(ctx context.Context, tx store.Tx, subscription string) (string, error) {
	due, err := db.Value[bool](ctx, tx, "look for a fee to charge",
		`SELECT EXISTS (SELECT 1 FROM exit_fees WHERE subscription = $1 AND ended_at IS NOT NULL)`, subscription)
	if err != nil {
		return "", err
	}
	if !due {
		return "", nil
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return "", err
	}
	net, err := runs.HasNetPrices(ctx, tx, sub.Offering)
	if err != nil {
		return "", err
	}
	if !net {
		return "", nil
	}
	return sub.Account, nil
}

// collectAndCharge waits a few seconds at most for a service's refund, and then charges its exit fee.
func (s *Service) collectAndCharge(ctx context.Context, subscription string) error {
	account, err := store.Read(ctx, s.env.DB, "termination.refund", func(ctx context.Context, tx store.Tx) (string, error) {
		return s.awaitsRefund(ctx, tx, subscription)
	})
	if err != nil {
		return err
	}
	if account != "" {
		if _, err := s.billing.CollectUsage(ctx, account); err != nil {
			return err
		}
	}
	return s.env.DB.Do(ctx, "termination.fee", func(ctx context.Context, tx store.Tx) error {
		return s.chargeAfterRefund(ctx, tx, subscription, true)
	})
}

// chargeAfterRefund leaves a fee that awaits a refund for later, unless the account's charges have been collected.
func (s *Service) chargeAfterRefund(ctx context.Context, tx store.Tx, subscription string, collected bool) error {
	account, err := s.awaitsRefund(ctx, tx, subscription)
	if err != nil {
		return err
	}
	if account != "" {
		if !collected {
			return nil
		}
		if err := s.billing.IssueRefundNotes(ctx, tx, account); err != nil {
			return err
		}
	}
	return s.chargeFee(ctx, tx, subscription)
}
