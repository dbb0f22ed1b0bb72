package termination

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/care"
	"meridian/internal/pure/money"
)

func (s *Service) creditsOf(
	ctx context.Context, sub *accounts.Subscription, end charged.End, closing []care.PreviewLine,
) (charged.EndCredits, error) {
	return store.Read(ctx, s.env.DB, "termination.past", func(ctx context.Context, tx store.Tx) (charged.EndCredits, error) {
		return s.billing.EndCredits(ctx, tx, sub, end, closing)
	})
}

// withCredits adds the services' credits to a change of their account's balance, and the late fees that they undo.
func (s *Service) withCredits(
	ctx context.Context, tx store.Tx, account string, end charged.End, change money.Amount, credits []charged.EndCredits,
) (money.Amount, error) {
	var spent money.Amount
	byInvoice := map[string]money.Amount{}
	for _, c := range credits {
		change += c.PastDays + c.Outages
		spent += c.Spent
		for id, amount := range c.ByInvoice {
			byInvoice[id] += amount
		}
	}
	if end.Backdated && len(byInvoice) > 0 && s.Collections != nil {
		fees, err := s.Collections.LateFeesEffect(ctx, tx, account, end.At, byInvoice)
		if err != nil {
			return 0, err
		}
		change += fees
	}
	b, err := s.env.Core.Payments.BalanceTx(ctx, tx, account)
	return change + min(spent, max(-b.Balance-change, 0)), err
}
