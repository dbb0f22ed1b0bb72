// Package postpaid is an account's credit: credit classes, the limit, promised payments, and the charges, credits
// and write-offs that staff book. The money is the core's (central/core/payments). See docs/office/postpaid.md.
package postpaid

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type service struct {
	*feature.Env
	payerOf func(ctx context.Context, tx store.Tx, account string) (string, error) // may be nil
}

// Register adds the routes, the pages and the job that ends promised payments. payerOf finds the account that takes
// an account's invoice.
func Register(env *feature.Env, payerOf func(context.Context, store.Tx, string) (string, error)) {
	s := service{Env: env, payerOf: payerOf}
	env.Jobs.Register(jobs.Kind{Name: expiryJob, Run: jobs.Steps(s.expire), Irrevocable: true})
	env.Jobs.Register(jobs.Kind{Name: withdrawalJob, Run: jobs.Steps(s.withdrawCashback), Irrevocable: true})
	env.Core.Changes.Subscribe(s.watchCashbacks)

	const tag = "Credit and adjustments"
	readtx.Get(env, api.Op{Path: "/v1/credit-classes", ID: "list-credit-classes", Summary: "List the credit classes", Tag: tag,
		Permission: access.MoneyRead, Or: []access.Permission{access.BillingConfigure}, Scope: api.Shared}, s.listClasses)
	api.Post(env.API, api.Op{Path: "/v1/credit-classes", ID: "set-credit-class", Summary: "Create or replace a credit class", Tag: tag,
		Description: "Accounts keep the limits that they have.", Permission: access.BillingConfigure, Scope: api.National, MayWait: true}, s.setClass)

	op := func(path, id, summary string, need access.Permission, amount string) api.Op {
		return api.Op{Path: "/v1/accounts/{id}/" + path, ID: id, Summary: summary, Tag: tag, Permission: need, Amount: amount,
			Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef}}
	}
	readtx.Get(env, op("credit", "get-account-credit", "Get an account's balance, credit limit and promised payment", access.MoneyRead, ""), s.getCredit)
	api.Post(env.API, op("credit-limit", "set-credit-limit", "Set an account's credit limit, and make it postpaid", access.CreditWrite, "amount"), s.setLimit)
	api.Post(env.API, op("prepaid", "set-prepaid", "Make an account prepaid, and withdraw its credit limit", access.CreditWrite, ""), s.setPrepaid)
	api.Post(env.API, op("promised-payment", "grant-promised-payment", "Grant a promised payment", access.PaymentsTake, "amount"), s.promise)
	api.Post(env.API, op("promised-payment/cancel", "cancel-promised-payment", "End a promised payment now", access.CreditWrite, ""), s.cancelPromise)
	api.Post(env.API, op("cashback/end", "end-cashback", "End an account's cashback", access.CreditWrite, ""), s.endCashback)
	readtx.Get(env, op("adjustments", "list-adjustments", "List an account's manual adjustments, newest first", access.MoneyRead, ""), s.listAdjustments)
	api.Post(env.API, op("adjustments", "add-adjustment", "Charge, credit or write off an amount", access.BalancesAdjust, "amount"), s.adjust)

	registerPages(env.Console)
}

// parseAmount reads an amount of zero or more that can be paid in a currency.
func parseAmount(field, text string, currency money.Currency) (money.Amount, error) {
	amount, err := money.Parse(strings.TrimSpace(text))
	switch {
	case err != nil || amount < 0:
		return 0, fault.Bad(field, text, "not a valid amount", "write a decimal such as 25.00")
	case amount > tariff.MaxPrice:
		return 0, fault.Bad(field, text, "the amount is too large", "give at most "+tariff.MaxPrice.String())
	case amount%currency.MinorUnit() != 0:
		return 0, fault.Bad(field, text, "the amount has too many decimals", fmt.Sprintf("%s has %d", currency, currency.Places()))
	}
	return amount, nil
}

// parsePositive is parseAmount for the field amount, which must be above zero.
func parsePositive(text string, currency money.Currency) (money.Amount, error) {
	amount, err := parseAmount("amount", text, currency)
	if err == nil && amount == 0 {
		err = fault.Bad("amount", text, "the amount must be more than zero", "write a decimal such as 25.00")
	}
	return amount, err
}
