package postpaid

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// withdrawalJob debits the cashback of a payment that was reversed before its region had confirmed the cashback.
const withdrawalJob = "cashback.withdraw"

type withdrawal struct {
	Payment  string       `json:"payment"`
	Reversed money.Amount `json:"reversed"`
}

func (s service) watchCashbacks(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderExecuted || c.Action != string(feed.ActionCashback) {
			continue
		}
		payment := strings.TrimPrefix(c.Order, feed.Cashback(""))
		reversed, err := s.DB.Buckets(tx).ClaimedOf(ctx, payment)
		if err == nil && reversed > 0 {
			args := withdrawal{payment, money.Amount(reversed)}
			_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: withdrawalJob, Args: args})
		}
		if err != nil {
			return fmt.Errorf("follow the cashback of payment %s: %w", payment, err)
		}
	}
	return nil
}

func (s service) withdrawCashback(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var args withdrawal
	if err := job.Decode(&args); err != nil {
		return err
	}
	p.Finished = true
	return s.Core.Payments.WithdrawCashbackTx(ctx, tx, args.Payment, 0, args.Reversed)
}

// cashbackOf returns an account's cashback in per cent, or "".
func (s service) cashbackOf(ctx context.Context, tx store.Tx, account string) (string, error) {
	shares, err := s.Core.Payments.CashbacksTx(ctx, tx, []string{account})
	if shares[account] == 0 {
		return "", err
	}
	return strings.TrimSuffix(shares[account].Text(), "%"), nil
}

func (s service) endCashback(ctx context.Context, tx store.Tx, c *api.Call, in accountRequest) (AccountCredit, error) {
	before, err := s.credit(ctx, tx, in.Account)
	if err != nil {
		return before, err
	}
	if before.CashbackPercent == "" {
		return before, fault.New(fault.Conflict, "", "", web.Mark("the account has no cashback"), "it may have ended already")
	}
	c.Object, c.Before = "account/"+in.Account, before
	if err := s.Core.Payments.EndCashbacksTx(ctx, tx, []string{in.Account}); err != nil {
		return before, err
	}
	return s.credit(ctx, tx, in.Account)
}

func (v view) cashbackFact() web.Fact {
	text := web.T(v, "{percent}% of each payment, as a bonus", v.credit.CashbackPercent)
	return web.Fact{Label: web.T(v, "Cashback"), Value: web.Text(text), Hide: v.credit.CashbackPercent == ""}
}

func endCashbackPage(v view) error {
	if v.Submitted() && v.Submit(v.route("cashback", "end"), struct{}{}, nil) {
		return v.Redirect(v.link("credit"), web.T(v, "The cashback was ended."))
	}
	title := web.T(v, "End cashback")
	return v.show(title, v.Form.Post(""),
		web.Notice(web.Warn, "", web.T(v, "Later payments earn no cashback, and it cannot be given again. Earlier bonuses stay.")),
		web.Submit(title, v.link("credit")))
}
