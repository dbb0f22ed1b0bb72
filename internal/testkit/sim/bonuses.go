package sim

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// payment is what somebody paid in, and what was taken back of it.
type payment struct {
	payments.Payment
	back money.Amount
}

// bonus is what the ledgers say of one that was given for a payment or a newcomer.
type bonus struct {
	times        int
	amount, back int64
	at           int64 // when it was given, Unix seconds
}

// brings follows what promotions gave for payments and newcomers, and took back.
func (b *books) brings(e *journal.Entry, amount int64) {
	if e.Kind != journal.KindBonus && e.Kind != journal.KindBonusBack {
		return
	}
	g := b.bonuses[e.Ref]
	if g == nil {
		g = &bonus{}
		b.bonuses[e.Ref] = g
	}
	if e.Kind == journal.KindBonusBack {
		g.back += amount
		return
	}
	g.times, g.amount, g.at = g.times+1, g.amount+amount, e.At/1_000_000
}

// promised checks that each bonus was given once, to whom it is due, by an order that the
// centre knows as carried out, and that no such order gave nothing.
func (a *auditor) promised(b *books) error {
	o := a.w.office
	return o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		find := func(of string) (*orders.Order, error) {
			list, err := o.store.Orders(tx).Get(ctx, []string{feed.BonusOrder(of)})
			if err != nil || len(list) == 0 {
				return nil, err
			}
			return &list[0], nil
		}
		for of, g := range b.bonuses {
			x, err := find(of)
			if err != nil || x == nil || g.times != 1 || x.Status != orders.Executed {
				return fmt.Errorf("bonus %s was given %d times, its order is %+v, %v", of, g.times, x, err)
			}
			if err := a.worth(b, of, g, x); err != nil {
				return fmt.Errorf("bonus %s: %w", of, err)
			}
		}
		due := map[string]string{} // to whom each is
		for newcomer, by := range o.brought {
			due[feed.Newcomer(feed.ActionReferral, newcomer)], due[feed.Newcomer(feed.ActionWelcome, newcomer)] = by, newcomer
		}
		for i := range o.paid {
			due[o.paid[i].ID] = o.paid[i].Account
		}
		for of, account := range due {
			x, err := find(of)
			if err != nil {
				return err
			}
			if x != nil && (x.Account != account || x.Status == orders.Open || x.Status == orders.Executed && b.bonuses[of] == nil) {
				return fmt.Errorf("bonus %s of account %s: its order of account %s is %s, and gave %+v", of, account, x.Account, x.Status, b.bonuses[of])
			}
		}
		return nil
	})
}

// worth holds a bonus against the payment that it is for, which somebody paid in and no other
// account sent: a tenth of it, or for a newcomer's first one all of it once it has stood for a
// while. Of that goes back the part that was taken back of the payment.
func (a *auditor) worth(b *books, of string, g *bonus, x *orders.Order) error {
	id, part, stands := of, int64(10), int64(0)
	if x.Action != feed.ActionTopUp {
		id, part, stands = x.First, 1, int64(min(a.w.cfg.Days, 1))*day
	}
	var p *payment
	for i := range a.w.office.paid {
		if a.w.office.paid[i].ID == id {
			p = &a.w.office.paid[i]
		}
	}
	switch {
	case p == nil:
		return fmt.Errorf("it is for %q, which nobody paid in", id)
	case g.amount != int64(p.Amount)/part:
		return fmt.Errorf("%d were given for %s", g.amount, p.Amount)
	case g.at < p.At/1_000_000+stands:
		return fmt.Errorf("it was given at %d, for a payment of %d that has to stand for %d s", g.at, p.At/1_000_000, stands)
	}
	left := g.amount * int64(p.Amount-p.back) / int64(p.Amount)
	stays, said := b.stays(of)
	known := a.w.cfg.Faults.Restore == 0 // else, and when a subscription is closed, the home may have forgotten it
	for _, s := range a.w.people {
		known = known && (s.account != x.Account || !b.closed[s.id])
	}
	if g.back+stays > g.amount-left || known && g.back+stays < g.amount-left {
		return fmt.Errorf("of %d for a payment of %s, %s of which were taken back, %d came back and %d stay: %s", g.amount, p.Amount, p.back, g.back, stays, said)
	}
	return nil
}

// stays is what homes said could not be taken back of a bonus, and why one took nothing back.
func (b *books) stays(of string) (sum int64, refused string) {
	for id, said := range b.answer {
		switch text, some := strings.CutSuffix(said, " of the bonus is spent or held and stays"); {
		case !strings.HasPrefix(id, feed.BonusOrder(of)+"/"):
		case strings.HasPrefix(said, "refused"):
			refused = said
		case some:
			n, _ := money.Parse(strings.TrimPrefix(text, "executed: ")) // else it is missed
			sum += int64(n)
		}
	}
	return sum, refused
}
