package payments

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// CreditLimit asks to set an account's credit limit. A limit above zero makes the account postpaid in any case.
type CreditLimit struct {
	Account  string
	Amount   money.Amount
	Postpaid bool

	UsageOnly bool // fees do not count against the limit: see buckets.Fees
}

// SetCreditLimitTx sets an account's limit, and whether it is postpaid. The books change at once. A region applies the
// change when it is reachable, and the account owes what it has used beyond a lower limit.
func (s *Service) SetCreditLimitTx(ctx context.Context, tx store.Tx, in CreditLimit) error {
	if err := checkLimit(in.Amount); err != nil {
		return err
	}
	return s.setCredit(ctx, tx, in.Account, func(c *buckets.Credit) {
		c.Limit, c.Postpaid = int64(in.Amount), in.Postpaid || in.Amount > 0
		c.UsageOnly = in.UsageOnly && c.Postpaid
	})
}

// SetPromisedTx sets an account's promised payment, which adds to its limit without making it postpaid. The caller
// sets it to zero when it ends.
func (s *Service) SetPromisedTx(ctx context.Context, tx store.Tx, account string, amount money.Amount) error {
	if err := checkLimit(amount); err != nil {
		return err
	}
	return s.setCredit(ctx, tx, account, func(c *buckets.Credit) { c.Promised = int64(amount) })
}

// SetOverdueTx sets whether an account with a usage limit is late with a payment.
func (s *Service) SetOverdueTx(ctx context.Context, tx store.Tx, account string, overdue bool) error {
	w, err := s.open(ctx, tx, []string{account})
	if err != nil {
		return err
	}
	state := w.cash(account)
	if state == nil {
		return missingAccount(account)
	}
	state.SetOverdue(overdue)
	return s.commit(ctx, tx, "overdue/"+account, w)
}

// WithdrawCreditTx withdraws the limit and the promised payment of an account whose subscriptions are all terminated.
// A postpaid account stays postpaid, for its final invoice.
func (s *Service) WithdrawCreditTx(ctx context.Context, tx store.Tx, account string) error {
	found, err := buckets.Read(ctx, s.Buckets(tx), []string{buckets.CashID(account)})
	if err != nil || len(found) == 0 || found[0].Terms.Total() == 0 {
		return err
	}
	subs, err := s.subscriptions(ctx, tx, []string{account})
	if err != nil || slices.ContainsFunc(subs, func(sub accounts.Subscription) bool { return !sub.Terminated }) {
		return err
	}
	return s.setCredit(ctx, tx, account, func(c *buckets.Credit) { c.Limit, c.Promised = 0, 0 })
}

func checkLimit(amount money.Amount) error {
	var c fault.Collector
	c.Need(amount >= 0, "amount", amount.String(), "a limit cannot be negative", `write e.g. "100.00"`)
	c.Need(amount <= tariff.MaxPrice, "amount", amount.String(), "the limit is too large", "give at most "+tariff.MaxPrice.String())
	return c.Err()
}

func (s *Service) setCredit(ctx context.Context, tx store.Tx, account string, change func(*buckets.Credit)) error {
	if _, ok := s.movements(tx); !ok {
		return errNoMovements
	}
	w, err := s.open(ctx, tx, []string{account})
	if err != nil {
		return err
	}
	state := w.cash(account)
	if state == nil {
		return missingAccount(account)
	}
	was, to := state.Terms, state.Terms
	if change(&to); to == was {
		return nil
	}
	id := s.NewID()
	journals, claims, err := state.SetCredit(to, id, w.now, "the credit limit was lowered")
	if err != nil {
		return fault.Bad("amount", money.Amount(to.Total()).String(), err.Error(), "give a lower limit")
	}
	w.journals, w.claims = append(w.journals, journals...), claims
	if err := s.commit(ctx, tx, id, w); err != nil {
		return fmt.Errorf("change the credit limit of account %s: %w", account, err)
	}
	return s.Changes.Notify(ctx, tx, func() (out []observe.Change) {
		c := observe.Change{At: w.now, Account: account, Movement: id, Currency: money.Currency(state.Unit), Action: "prepaid"}
		if to.Postpaid {
			c.Action = "postpaid"
		}
		if to.Limit != was.Limit || to.Postpaid != was.Postpaid || to.UsageOnly != was.UsageOnly {
			c.Kind, c.Amount, c.Before = observe.CreditLimitChanged, money.Amount(to.Limit), money.Amount(was.Limit)
			out = append(out, c)
		}
		if to.Promised != was.Promised {
			c.Kind, c.Amount, c.Before = observe.PromiseChanged, money.Amount(to.Promised), money.Amount(was.Promised)
			out = append(out, c)
		}
		return out
	})
}
