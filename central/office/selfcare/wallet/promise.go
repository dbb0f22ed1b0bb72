package wallet

import (
	"context"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
)

// PromiseTerms is an account's promised payment: credit for a few days.
type PromiseTerms struct {
	Possible     bool      `doc:"One can be taken now." json:"possible"`
	Most         string    `json:"most,omitempty"`
	Days         int64     `json:"days,omitempty"`
	Running      string    `doc:"The amount of the one that is running." json:"running,omitempty"`
	RunningUntil time.Time `json:"running_until,omitzero"`
	NextAt       time.Time `doc:"The earliest time for another." json:"next_at,omitzero"`

	currency money.Currency
}

func (s *service) promiseTerms(ctx context.Context, tx store.Tx, c *portal.Call, in byAccount) (PromiseTerms, error) {
	a, err := readAccount(ctx, tx, c, in.Account)
	if err != nil {
		return PromiseTerms{}, err
	}
	credit, possible, err := postpaid.CreditOf(ctx, tx, s.Env, a.ID)
	out := PromiseTerms{Running: credit.Promised, RunningUntil: credit.PromisedUntil, NextAt: credit.NextPromiseAt, currency: a.Currency}
	if possible && a.Subscription != "" {
		out.Possible, out.Most, out.Days = true, credit.Class.PromiseAmount, credit.Class.PromiseDays
	}
	return out, err
}

type promiseRequest struct {
	Account string `json:"-" own:"account" path:"account"`
	Amount  string `example:"5.00" json:"amount" maxLength:"30"`
}

// promise checks the terms first, because the refusals of package postpaid name the credit class.
func (s *service) promise(ctx context.Context, tx store.Tx, c *portal.Call, in promiseRequest) (PromiseTerms, error) {
	terms, err := s.promiseTerms(ctx, tx, c, byAccount{in.Account})
	if err != nil {
		return terms, err
	}
	switch amount, err := parseAmount("amount", in.Amount, terms.currency); {
	case !terms.Possible:
		return terms, fault.New(fault.Conflict, "", "", "a promised payment is not available now", "choose another way to pay")
	case err != nil:
		return terms, err
	case amount > amountOf(terms.Most):
		return terms, fault.Bad("amount", in.Amount, "this is more than you can promise", "enter a smaller amount")
	}
	if err := postpaid.Promise(ctx, tx, s.Env, in.Account, in.Amount); fault.Is(err, fault.Conflict) {
		return terms, fault.Bad("amount", in.Amount, "this would not cover your debt", "enter a larger amount")
	} else if err != nil {
		return terms, err
	}
	c.Object, c.After = "account/"+in.Account, in
	return s.promiseTerms(ctx, tx, c, byAccount{in.Account})
}
