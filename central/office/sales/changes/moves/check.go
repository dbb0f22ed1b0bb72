package moves

import (
	"context"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Subject is the service that moves.
type Subject struct {
	accounts.Subscription
	Customer string
	Sold     string    // the promotion that comes with the new plan
	Sending  time.Time // a move up to this instant is sent now, so the present balance must cover it
	Quote    bool
	Trial    bool

	assumed []contract.Discount // those that a trial would have given
}

// Check finds when a move happens, gives its discounts for that time, and refuses a move that breaks a rule. It runs
// for the preview, when the order is placed, and again when it is due.
func (p *Planner) Check(ctx context.Context, tx store.Tx, x *Subject, m *Move) (out Result, _ error) {
	line, err := timeline.LoadOne(ctx, tx, p.Env, &x.Subscription)
	if err != nil {
		return out, err
	}
	a, err := Arrive(ctx, tx, p.Env, line, m)
	if err != nil {
		return out, err
	}
	out.At, out.Renewal, out.Effects = a.at, a.renewal, a.Effects()
	if x.Quote {
		if err := checkFit(ctx, tx, m, a); err != nil {
			return out, err
		}
	}
	if err := a.checkAddOns(m, out.Effects); err != nil {
		return out, err
	}
	if err := a.checkDiscounts(m); err != nil {
		return out, err
	}
	if err := p.checkAnnounced(ctx, tx, x, m, a.Target()); err != nil {
		return out, err
	}
	if out.Rise, out.Frees, err = p.judge(ctx, tx, x, m, a); err != nil {
		return out, err
	}
	out.Frees = out.Frees || m.Throttled || out.Effects.Slower() && m.Undoes == nil
	setUp := len(a.Target().OneTime)+len(a.joined.OneTime) > 0
	if err := p.giveDiscounts(ctx, tx, x, m, a.at, setUp); err != nil {
		return out, err
	}
	later := a.at.After(p.Now()) && a.at.After(x.Sending)
	if !a.renewal && !later {
		if err := p.checkPaidDays(ctx, tx, x, a.now, m.Target); err != nil {
			return out, err
		}
	}
	if !x.Quote {
		return out, nil
	}
	if out.Cost, err = p.quote(ctx, tx, x, a); err != nil {
		return out, err
	}
	if !a.renewal && later {
		out.Uncovered, err = p.uncovered(ctx, tx, a, &out.Cost)
	}
	return out, err
}

// quote returns the charges less the refunds of a move.
func (p *Planner) quote(ctx context.Context, tx store.Tx, x *Subject, a *Arrival) (care.OrderPreview, error) {
	if !a.replaced {
		return p.estimate(ctx, tx, x, feed.ActionChange, a.joined.ID, a.at)
	}
	// The order gets the version of the second before the renewal, and its first fee follows at the renewal.
	cost, err := p.estimate(ctx, tx, x, feed.ActionChange, a.joined.ID, a.at.Add(-time.Second))
	if cost.NextFeeAt.Equal(a.at) {
		cost.Total = (amountOf(cost.Total) + amountOf(cost.NextFee)).String()
	}
	return cost, err
}

// amountOf reads an amount of a preview, where zero may be absent.
func amountOf(text string) money.Amount {
	amount, _ := money.Parse(text)
	return amount
}

// uncovered reports whether checkPaidDays will refuse a move for a later day, unless money comes in until then.
func (p *Planner) uncovered(ctx context.Context, tx store.Tx, a *Arrival, cost *care.OrderPreview) (bool, error) {
	then, fees, err := a.now.Forward(a.at.Unix())
	if err != nil {
		return false, err
	}
	if !then.InPaidDays(then.Now) {
		return false, nil
	}
	b, err := p.balance(ctx, tx, a.line.Account)
	if err != nil {
		return false, err
	}
	left := max(b.Available-a.line.Unreported-fees, 0)
	return !b.UsageOnly && amountOf(cost.Total) > left, nil
}

func (p *Planner) balance(ctx context.Context, tx store.Tx, account string) (payments.Balance, error) {
	read := func(ids []string) (map[string]payments.Balance, error) {
		return p.Core.Payments.BalancesTx(ctx, tx, ids)
	}
	b, found, err := readahead.Get(ctx, tx, "balances", readahead.Account, account, read)
	if found || err != nil {
		return b, err
	}
	all, err := read([]string{account})
	return all[account], err
}

func (p *Planner) estimate(ctx context.Context, tx store.Tx, x *Subject, action feed.Action, target string, at time.Time) (care.OrderPreview, error) {
	return p.Discounts.Estimate(ctx, tx, feed.QuoteRequest{Subscription: x.ID, Action: action, Offering: target}, at, x.assumed)
}

// checkAnnounced records the target's prices the first time. Later it refuses higher ones that nobody has announced.
func (p *Planner) checkAnnounced(ctx context.Context, tx store.Tx, x *Subject, m *Move, target *tariff.Offering) error {
	if m.Version == 0 {
		m.AnnouncedAt, m.Version, m.Bill = p.Now().UTC().Truncate(time.Second), target.Version, listBill(target)
		return nil
	}
	told, err := warnings.Told(ctx, tx, p.Env, x.Customer, x.ID, m.Version, m.AnnouncedAt, target)
	if err != nil {
		return err
	}
	if !told {
		return fault.New(fault.Conflict, "offering", m.Target,
			"the new plan costs more than was announced, so announce the move again", "preview the change again")
	}
	return nil
}

// checkPaidDays refuses a move that would stop a service whose present period is paid.
func (p *Planner) checkPaidDays(ctx context.Context, tx store.Tx, x *Subject, now contract.Position, target string) error {
	if !now.InPaidDays(now.Now) {
		return nil
	}
	cost, err := p.estimate(ctx, tx, x, feed.ActionChange, target, time.Time{})
	if err != nil {
		return err
	}
	stops := cost.Short
	if !stops && cost.NoUsageMoney {
		staying, err := p.estimate(ctx, tx, x, feed.ActionUnbar, "", time.Time{})
		if err != nil {
			return err
		}
		stops = !staying.NoUsageMoney
	}
	if !stops {
		return nil
	}
	statuses, err := projection.Statuses(ctx, tx, []string{x.ID})
	if err != nil {
		return err
	}
	if !statuses[x.ID].Unpaid { // otherwise its credit limit has stopped it already
		return fault.New(fault.Conflict, "when", "",
			"the service would stop in paid days, so move it at the end of its period", "preview the change again")
	}
	return nil
}
