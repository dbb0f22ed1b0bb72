package termination

import (
	"context"
	"time"

	"meridian/central/accounts"
	"meridian/central/office/care"
	"meridian/central/store"
	"meridian/internal/money"
)

// expectedCredits are what the centre will credit after a service's end.
type expectedCredits struct {
	pastDays  money.Amount            // for the days after an earlier last day
	byInvoice map[string]money.Amount // the same with the end's refunds
	outages   money.Amount            // compensation that waits for an invoice
	spent     money.Amount            // an add-on's refund that has paid for its plan; it is only credited against a debt
}

func (s *Service) creditsOf(
	ctx context.Context, sub *accounts.Subscription, asOf time.Time, closing []care.PreviewLine,
) (expectedCredits, error) {
	read := func(ctx context.Context, tx store.Tx) (c expectedCredits, err error) {
		if c.pastDays, c.byInvoice, err = s.billing.PastDaysByInvoice(ctx, tx, sub, asOf, closing); err != nil {
			return c, err
		}
		if c.outages, err = s.billing.PendingCreditsEffect(ctx, tx, sub, closing); err != nil {
			return c, err
		}
		c.spent, err = s.billing.SpentRefunds(ctx, tx, sub, s.env.Now(), closing)
		return c, err
	}
	return store.Read(ctx, s.env.DB, "termination.past", read)
}

// withCredits adds the services' credits to a change of their account's balance, and the late fees that they undo.
func (s *Service) withCredits(
	ctx context.Context, tx store.Tx, account string, asOf time.Time, change money.Amount, credits []expectedCredits,
) (money.Amount, error) {
	var spent money.Amount
	byInvoice := map[string]money.Amount{}
	for _, c := range credits {
		change += c.pastDays + c.outages
		spent += c.spent
		for id, amount := range c.byInvoice {
			byInvoice[id] += amount
		}
	}
	if len(byInvoice) > 0 && s.Collections != nil {
		fees, err := s.Collections.LateFeesEffect(ctx, tx, account, asOf, byInvoice)
		if err != nil {
			return 0, err
		}
		change += fees
	}
	b, err := s.env.Core.Payments.BalanceTx(ctx, tx, account)
	return change + min(spent, max(-b.Balance-change, 0)), err
}
