package mass

import (
	"cmp"
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// CreditLimit is the action that sets the amount or the kind of accounts' credit limits.
const CreditLimit = "credit_limit"

func (t *MassTerms) checkLimit() error {
	if t.Amount == "" && t.Kind == "" {
		return fault.Bad("kind", "", web.Mark("nothing would change"), web.Mark("give an amount, a kind of limit, or both"))
	}
	if amount, err := money.Parse(cmp.Or(t.Amount, "0")); err == nil && amount == 0 {
		return nil
	}
	_, err := discounts.ParseAmount(t.Amount, money.Currency(t.Currency))
	return err
}

// setLimit keeps the account's own amount or kind if the terms leave it out.
func (w *worker) setLimit(ctx context.Context, tx store.Tx, r *row) error {
	before, err := w.Core.Payments.BalanceTx(ctx, tx, r.Account)
	if err != nil {
		return err
	}
	amount, err := money.Parse(cmp.Or(w.Terms.Amount, before.Limit.String()))
	if err != nil {
		return err
	}
	sameKind := w.Terms.Kind == "" || (w.Terms.Kind == "usage") == before.UsageOnly
	if !before.Postpaid {
		if err := w.warn(r, web.Mark("the account is prepaid, and would become postpaid")); err != nil {
			return err
		}
	} else if amount == before.Limit && sameKind {
		return refuse(web.Mark("the account already has this limit"))
	}
	if err := w.spend(ctx, tx, r, access.PaymentsTake, amount-before.Limit); err != nil {
		return err
	}
	var after postpaid.AccountCredit
	in := fields{"amount": amount.String()}
	if w.Terms.Kind != "" {
		in["kind"] = w.Terms.Kind
	}
	if err := w.call(ctx, tx, "/v1/accounts/{id}/credit-limit", r.Account, in, &after); err != nil {
		return err
	}
	if after.Warning != "" && after.Kind == "fixed" {
		return w.warn(r, web.Mark("the fixed limit is too small for the account's fees"))
	}
	r.Note = cmp.Or(r.Note, after.Warning)
	return nil
}

// spend counts what a row gives away against one of the user's amount limits, as the single action does.
func (w *worker) spend(ctx context.Context, tx store.Tx, r *row, limit access.Permission, amount money.Amount) error {
	if amount <= 0 {
		return nil
	}
	allowance := w.API.AllowanceOf(w.user)
	_, within, err := allowance.Take(ctx, tx, []api.Value{{Limit: limit, Account: r.Account, Amount: amount, Given: true}})
	if err != nil {
		return err
	}
	if !within {
		return refuse(web.Mark("it is above your amount limit, so ask a colleague"))
	}
	return allowance.Save(ctx, tx)
}

// gift describes what a row gives away, if no single action passes it through the gate.
func (w *worker) gift(r *row, kind giveaway.Kind, amount money.Amount) giveaway.Gift {
	return giveaway.Gift{Kind: kind, Account: r.Account, Subscription: r.Subscription, Amount: amount,
		Currency: money.Currency(r.Currency), Reason: w.Terms.Reason}
}
