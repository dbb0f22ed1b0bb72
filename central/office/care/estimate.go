package care

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/accounts"
	"meridian/central/buckets"
	"meridian/central/office/db"
	"meridian/central/orders"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/feed"
	"meridian/internal/journal"
	"meridian/internal/money"
	"meridian/internal/tariff"
)

// funds is an account's money as the centre knows it.
type funds struct {
	currency money.Currency
	buckets  []buckets.State
	// available can pay a fee. Debts are taken from a new payment before anything else.
	available, debts money.Amount
}

func (s *service) funds(ctx context.Context, tx store.Tx, account string, currency money.Currency) (funds, error) {
	out := funds{currency: currency}
	if account == "" {
		return out, nil
	}
	var err error
	if out.buckets, err = s.DB.Buckets(tx).OfAccount(ctx, account); err != nil {
		return out, fmt.Errorf("read the balances of account %s: %w", account, err)
	}
	for i := range out.buckets {
		b := &out.buckets[i]
		if b.Unit != journal.Unit(currency) || b.ExpiresAt != 0 && b.ExpiresAt <= s.Now().Unix() {
			continue
		}
		free, err := b.Unleased()
		if err != nil {
			return out, err
		}
		for _, l := range b.Leases {
			if !l.Ended {
				free += l.Totals.Out() - (l.Totals.B - l.Totals.P)
			}
		}
		free -= b.OpenClaims()
		out.available += money.Amount(max(free, 0))
		out.debts += money.Amount(max(-free, 0))
	}
	return out, nil
}

// toPay is the payment that makes up for a shortfall, in whole minor units.
func (f funds) toPay(short money.Amount) money.Amount {
	if short <= 0 {
		return 0
	}
	step := f.currency.MinorUnit()
	return (short + f.debts + step - 1) / step * step
}

// estimate is a contract as the centre knows it.
type estimate struct {
	contract.Position
	discounts []contract.Running // of the fees that are paid for now
}

// position rebuilds a subscription's contract from the fees that the centre has received, as a region does after
// a recovery. It lacks recent usage, and what is left of promotions' budgets.
func (s *service) position(ctx context.Context, tx store.Tx, sub *accounts.Subscription, o *tariff.Offering, available money.Amount) (out estimate, err error) {
	entries, err := s.DB.Ledger(tx).ServiceOf(ctx, []string{sub.ID})
	if err != nil {
		return out, fmt.Errorf("read the fees of subscription %s: %w", sub.ID, err)
	}
	x := contract.Position{Barred: sub.Barred, Money: available, Now: s.Now().Unix()}
	from := recoveryOf(entries, x.Now)
	if x.Pauses, from.Paused, err = s.pausesOf(ctx, tx, sub.ID); err != nil {
		return out, err
	}
	if x.Plan, from.Find, err = s.versionsOf(ctx, tx, o, from.History.Periods); err != nil {
		return out, err
	}
	state := x.Plan.Recover(&from)
	if state.Activated == 0 && sub.CutOver != 0 { // its only fees were charged by another billing system
		x.Plan.Activate(&state, x.Now)
		x.Plan.TakeOver(&state, sub.PaidUntil)
	}
	state.Since, state.Promotion = sub.Since, sub.Promotion
	if over := state.Over(x.Plan); sub.Barred && over != 0 {
		state.Pause(min(over, x.Now))
	}
	if from.Paused != 0 {
		state.Interrupt(from.Paused)
	}
	month, day, _ := tariff.MonthDay(sub.Birthday)
	holds, err := s.held(ctx, tx, sub, o)
	if err != nil {
		return out, err
	}
	given, err := readDiscounts(ctx, tx, sub.Home, sub.ID)
	if err != nil {
		return out, err
	}
	discounts := db.Column(given, func(d storedDiscount) contract.Discount { return d.Discount })
	x.State, x.Facts = &state, func(*contract.Plan) *contract.Facts {
		return &contract.Facts{BirthMonth: month, BirthDay: day, Holds: holds, Discounts: discounts}
	}
	out.discounts = runningDiscounts(entries, x.Plan.Offering, x.Now)
	out.Position, err = x.Renewed()
	return out, err
}

// recoveryOf sorts a subscription's entries by time, and reads its history from them.
func recoveryOf(entries []journal.Entry, now int64) contract.Recovery {
	slices.SortStableFunc(entries, func(a, b journal.Entry) int { return cmp.Compare(a.At, b.At) })
	from := contract.Recovery{History: feed.HistoryOf(entries), Now: now}
	for _, fee := range feed.FeesOf(entries) {
		from.Charged = append(from.Charged, contract.Charged(fee))
	}
	return from
}

// pausesOf returns a subscription's running and scheduled pauses, and since when it is paused, or 0.
func (s *service) pausesOf(ctx context.Context, tx store.Tx, id string) (live []contract.Pause, since int64, _ error) {
	all, err := orders.Pauses(ctx, s.DB.Orders(tx), []string{id})
	for _, p := range all {
		if started := micros(p.StartedAt).Unix(); p.State == orders.PauseActive {
			live, since = append(live, contract.Pause{From: started, Until: p.Until}), min(cmp.Or(since, started), started)
		} else if p.Live() && !p.Ending {
			live = append(live, contract.Pause{From: max(p.From, s.Now().Unix()+1), Until: p.Until})
		}
	}
	return live, since, err
}
