package postpaid

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

const (
	expiryJob = "promised_payment.expire"
	day       = 24 * time.Hour
)

// nextPromise is the earliest start of the account's next promised payment.
func (a *account) nextPromise() time.Time {
	return a.promisedAt.Add(time.Duration(a.class.PromiseIntervalDays) * day)
}

// checkPromise applies the limits of the account's class.
func (a *account) checkPromise(amount money.Amount, days int64, now time.Time) error {
	k := a.class
	switch {
	case k.PromiseAmount == 0:
		return fault.New(fault.Conflict, "", "", "the account's credit class allows no promised payments", "take a payment, or change the class")
	case a.sameCurrency() != nil:
		return a.sameCurrency()
	case a.Promised > 0:
		return fault.New(fault.Conflict, "", "", "the account already has a promised payment", "wait until it ends")
	case now.Before(a.nextPromise()):
		return fault.New(fault.Conflict, "", "", "it is too early for another promised payment",
			"the next is possible from "+a.nextPromise().Format(time.RFC3339))
	case amount > k.PromiseAmount:
		return fault.Bad("amount", amount.String(), "this is more than the credit class allows", "give at most "+k.PromiseAmount.String())
	case days > k.PromiseDays:
		return fault.Bad("days", fmt.Sprint(days), "this is more than the credit class allows", fmt.Sprintf("give at most %d", k.PromiseDays))
	case a.Balance.Balance+a.Limit+amount <= 0:
		return fault.New(fault.Conflict, "amount", amount.String(),
			"the debt would use up this amount, so it would not restore service", "promise more, or take a payment")
	}
	return nil
}

// PromiseRequest is the request for a promised payment.
type PromiseRequest struct {
	Account string `json:"-" path:"id"`
	Amount  string `doc:"A decimal." flag:",required" help:"the amount as a {decimal}" json:"amount"`
	Days    int64  `doc:"The default is the most that the credit class allows." help:"how many {days} it lasts (default: the most that the class allows)" json:"days,omitempty" minimum:"1"`
}

type expiry struct {
	Account string `json:"account"`
	Promise string `json:"promise"`
}

func (s service) promise(ctx context.Context, tx store.Tx, c *api.Call, in PromiseRequest) (AccountCredit, error) {
	a, err := s.begin(ctx, tx, c, in.Account, "")
	if err != nil {
		return AccountCredit{}, err
	}
	amount, err := parsePositive(in.Amount, a.Currency)
	if err != nil {
		return AccountCredit{}, err
	}
	now, days := s.Now(), cmp.Or(in.Days, a.class.PromiseDays)
	if err := a.checkPromise(amount, days, now); err != nil {
		return AccountCredit{}, err
	}
	if err := EndPromiseAt(ctx, tx, s.Env, in.Account, now, now.Add(time.Duration(days)*day)); err != nil {
		return AccountCredit{}, err
	}
	if err := s.Core.Payments.SetPromisedTx(ctx, tx, in.Account, amount); err != nil {
		return AccountCredit{}, err
	}
	return s.credit(ctx, tx, in.Account)
}

// EndPromiseAt records the time of a promised payment, and schedules its end. The caller grants the amount.
func EndPromiseAt(ctx context.Context, tx store.Tx, env *feature.Env, account string, from, until time.Time) error {
	id := env.NewID()
	if _, err := db.Exec(ctx, tx, "store a promised payment", `
		INSERT INTO account_credit (account, class, promise, promised_at, promised_until) VALUES ($1, '', $2, $3, $4)
		ON CONFLICT (account) DO UPDATE SET promise = excluded.promise, promised_at = excluded.promised_at, promised_until = excluded.promised_until`,
		account, id, from, until); err != nil {
		return err
	}
	_, err := env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: expiryJob, Args: expiry{account, id}, RunAt: until})
	return err
}

// cancelPromise still counts the promised payment for the class's interval, since it may have been used.
func (s service) cancelPromise(ctx context.Context, tx store.Tx, c *api.Call, in accountRequest) (AccountCredit, error) {
	a, err := s.begin(ctx, tx, c, in.Account, "")
	if err != nil {
		return AccountCredit{}, err
	}
	if a.Promised == 0 {
		return AccountCredit{}, fault.New(fault.Conflict, "", "", "the account has no promised payment", "it may have ended already")
	}
	if err := s.Core.Payments.SetPromisedTx(ctx, tx, in.Account, 0); err != nil {
		return AccountCredit{}, err
	}
	return s.credit(ctx, tx, in.Account)
}

// expire withdraws a promised payment, unless a newer one has taken its place.
func (s service) expire(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var args expiry
	if err := job.Decode(&args); err != nil {
		return err
	}
	p.Finished = true
	a, err := s.account(ctx, tx, args.Account)
	if err != nil || a.promise != args.Promise {
		return err
	}
	return s.Core.Payments.SetPromisedTx(ctx, tx, args.Account, 0)
}
