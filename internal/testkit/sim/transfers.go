package sim

import (
	"context"
	"fmt"
	"math"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// What an account may send others: little, so that a run meets both limits.
const (
	sentOnce = 900_000
	sentDay  = 2_500_000
)

// Transfers is Homes with accounts that send each other money, customers who bring others,
// payments that bring a bonus, and packs that are sold. In every fourth run days pass, and a
// newcomer's payment has to stand for one.
func Transfers(seed uint64) Config {
	cfg := Homes(seed)
	cfg.Transfers = true
	if seed%4 == 1 {
		cfg.Days = 2
	}
	return cfg
}

// welcoming is an offering that doubles a newcomer's first payment, gives as much to who
// brought him, and a tenth of each payment.
func (w *World) welcoming(o tariff.Offering) tariff.Offering {
	if !w.cfg.Transfers {
		return o
	}
	for _, kind := range []tariff.PromotionKind{tariff.Referral, tariff.Welcome} {
		o.Promotions = append(o.Promotions, tariff.Promotion{ID: string(kind), Name: "Newcomers", Kind: kind, Days: min(w.cfg.Days, 1), Bonus: []tariff.BonusTier{{Percent: tariff.Hundred}}})
	}
	o.Promotions = append(o.Promotions, tariff.Promotion{ID: "top-up", Name: "A tenth", Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{Percent: tariff.Hundred / 10}}})
	return selling(o)
}

// customer is whose account a subscriber's new one is: where customers bring others, each has
// his own.
func (o *office) customer(p *subscriber) (string, error) {
	if !o.w.cfg.Transfers {
		return "cust", nil
	}
	c, err := o.services.Accounts.CreateCustomer(context.Background(), accounts.NewCustomer{ID: "cust-" + p.account, Kind: "individual", Name: "Customer"})
	return c.ID, err
}

// arrives pays in for a new subscriber: one who was brought pays at some time of the run.
func (o *office) arrives(p *subscriber, amount money.Amount) {
	if o.brought[p.account] == "" {
		o.deposit(p, amount)
		return
	}
	o.w.after(o.w.upTo(o.w.cfg.Duration), func() { o.deposit(p, amount) })
}

// bringer is the account of who brought the customer of a new account, "" for most.
func (o *office) bringer(account string) string {
	if !o.w.cfg.Transfers || len(o.w.people) < 2 || o.w.rng.IntN(3) == 0 {
		return ""
	}
	by := o.w.people[o.w.rng.IntN(len(o.w.people)-1)].account
	o.brought[account] = by
	return by
}

// transfer sends money from one account to another.
func (o *office) transfer() {
	w := o.w
	p, to := w.people[w.rng.IntN(len(w.people))], w.people[w.rng.IntN(len(w.people))]
	if w.calm || p.account == to.account {
		return
	}
	order := feed.Order{Subscription: p.id, Action: feed.ActionTransfer, To: to.account, Amount: 1 + money.Amount(w.rng.IntN(money.Micro))}
	if w.rng.IntN(4) == 0 {
		order.Expires = w.unix() + 1 + int64(w.rng.IntN(60))
	}
	o.place(p, order)
}

// transfers checks that nothing is on its way between accounts, and that no account sent
// others more than it may, at once and in any day.
func (a *auditor) transfers(b *books) error {
	o := a.w.office
	err := o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		sums, err := o.store.Ledger(tx).BalancesOf(ctx, []string{journal.Transfers}, "EUR")
		if err != nil || sums[journal.Transfers] != 0 {
			return fmt.Errorf("%d are on their way between accounts, %v", sums[journal.Transfers], err)
		}
		return nil
	})
	for id, x := range o.orders {
		if x.Action != feed.ActionTransfer || b.debited[id] == 0 {
			continue
		}
		if sum := o.sent(x.Bucket, x.PlacedAt-day*1_000_000+1, x.PlacedAt, func(id string) bool { return b.debited[id] > 0 }); err == nil && (x.Amount > sentOnce || sum > sentDay) {
			err = fmt.Errorf("transfer %s sent %s, with others of a day %s: at most %s and %s may be sent", id, x.Amount, sum, money.Amount(sentOnce), money.Amount(sentDay))
		}
	}
	return err
}

// sent is what transfers placed between two instants take of a bucket, as far as they count.
func (o *office) sent(bucket string, from, to int64, counts func(order string) bool) (sum money.Amount) {
	for id, x := range o.orders {
		if x.Action == feed.ActionTransfer && x.Bucket == bucket && x.PlacedAt >= from && x.PlacedAt <= to && counts(id) {
			sum += x.Amount
		}
	}
	return sum
}

// tooMuch tells whether a transfer may be refused for the limits, whatever became of those
// before it.
func (o *office) tooMuch(p *subscriber, x *feed.Order) bool {
	ever := o.sent(buckets.CashID(p.account), 0, math.MaxInt64, func(string) bool { return true }) // one of long ago may have run today
	return x.Action == feed.ActionTransfer && (x.Amount > sentOnce || x.Amount+ever > sentDay)
}

// exchanges has people send each other money, and buy, as long as the run goes on.
func (w *World) exchanges() {
	if w.cfg.Transfers {
		w.every(11*time.Second, time.Hour, w.office.transfer)
		w.every(13*time.Second, time.Hour, w.purchase)
	}
}
