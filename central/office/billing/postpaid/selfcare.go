package postpaid

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

// CreditOf returns an account's credit, and whether it can take its class's largest promised payment now.
func CreditOf(ctx context.Context, tx store.Tx, env *feature.Env, account string) (_ AccountCredit, mayPromise bool, _ error) {
	a, err := service{Env: env}.account(ctx, tx, account)
	if err != nil {
		return AccountCredit{}, false, err
	}
	now := env.Now()
	return a.public(now), a.checkPromise(a.class.PromiseAmount, a.class.PromiseDays, now) == nil, nil
}

// Promise grants a promised payment for as long as the account's class allows.
func Promise(ctx context.Context, tx store.Tx, env *feature.Env, account, amount string) error {
	_, err := service{Env: env}.promise(ctx, tx, &api.Call{}, PromiseRequest{Account: account, Amount: amount})
	return err
}
