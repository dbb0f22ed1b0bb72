package suite_test

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

func (f cardsWorld) topUps() {
	account, own := f.Subscriber("Anna", "anna", "north", "").Account, gateways.NewSelfCare(f.Env, f.Server.Office().Customers)
	l, err := store.Run(f.T.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (gateways.PaymentLink, error) {
		return own.Start(ctx, tx, gateways.OwnPayment{Account: account, Amount: "10", SaveCard: true, TopUpBelow: 100 * money.Micro})
	})
	testkit.Must(f.T, err)
	back := "https://my.example.com/" + l.ID
	hosted, err := own.Checkout(f.T.Context(), account, l.ID, back, true)
	testkit.Must(f.T, err)
	f.api.with(func() {
		if got := f.api.sessions[len(f.api.sessions)-1].Get("success_url"); got != back {
			f.T.Errorf("the payer returns to %s", got)
		}
	})
	f.stripe(succeeded, intent("pi_top", hosted, 1000, "eur"))

	for _, step := range []struct {
		days          int
		fate, balance string
	}{
		{0, "", "10.00"}, {1, "", "20.00"}, {0, "", "20.00"},
		{1, "decline", "20.00"}, {1, "", "20.00"}, {2, "", "30.00"},
		{1, "decline", "30.00"}, {3, "decline", "30.00"}, {3, "decline", "30.00"}, {9, "", "30.00"},
	} {
		f.api.with(func() { f.api.next = step.fate })
		f.Pass(time.Duration(step.days) * 24 * time.Hour)
		f.Post("/v1/card-payment-runs", body{}, nil)
		f.Await("the run is done", func() bool {
			return f.Number(`SELECT count(*) FROM jobs WHERE kind LIKE 'cards.%' AND state <> 'done'`) == 0
		})
		f.want(account, step.balance)
	}
}
