package moves

import (
	"context"
	"time"

	"meridian/central/accounts"
	"meridian/central/fault"
	"meridian/central/office/care"
	"meridian/central/office/internal/timeline"
	"meridian/central/office/projection"
	"meridian/central/office/warnings"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/feed"
	"meridian/internal/tariff"
	"meridian/internal/zones"
)

// Subject is the service that moves.
type Subject struct {
	accounts.Subscription
	Customer string
	Sold     string    // the promotion that comes with the new plan
	Sending  time.Time // a move up to this instant is sent now, so the present balance must cover it
	Quote    bool
}

// Check finds when a move happens, gives its discounts for that time, and refuses a move that breaks a rule. It runs
// for the preview, when the order is placed, and again when it is due.
func (p *Planner) Check(ctx context.Context, tx store.Tx, x *Subject, m *Move) (out Result, _ error) {
	line, err := timeline.LoadOne(ctx, tx, p.Env, &x.Subscription)
	if err != nil {
		return out, err
	}
	if err := line.Catalog.Read(ctx, tx, m.Target); err != nil {
		return out, err
	}
	position, err := line.Staying().Position()
	if err != nil {
		return out, err
	}
	zone, err := zones.Load(zones.Latest, position.Plan.Zone)
	if err != nil {
		return out, err
	}
	if out.At, out.Renewal, err = m.when(position, p.Now().In(zone)); err != nil {
		return out, err
	}
	joined, err := p.joinedPlan(ctx, tx, line, m, &out)
	if err != nil {
		return out, err
	}
	target := joined.At(out.At.Unix()).Offering
	if err := p.checkAnnounced(ctx, tx, x, m, target); err != nil {
		return out, err
	}
	if m.Notice {
		out.Rise = m.Rise + listBill(target) - m.Bill
	} else if out.Rise, err = p.rise(ctx, tx, x, position, joined, out.At); err != nil {
		return out, err
	}
	setUp := len(target.OneTime)+len(joined.OneTime) > 0
	if err := p.giveDiscounts(ctx, tx, &x.Subscription, m, out.At, setUp); err != nil {
		return out, err
	}
	if !out.Renewal && (!out.At.After(p.Now()) || !out.At.After(x.Sending)) {
		if err := p.checkPaidDays(ctx, tx, x, position, m.Target); err != nil {
			return out, err
		}
	}
	if x.Quote {
		out.Cost, err = p.estimate(ctx, tx, x, feed.ActionChange, m.Target, out.At)
	}
	return out, err
}

// joinedPlan returns the target as the service will get it. A move that comes just before a renewal would keep a
// grandfathered version that is replaced at the renewal. So it comes on time instead, if the old fee is refunded.
func (p *Planner) joinedPlan(ctx context.Context, tx store.Tx, line *timeline.Line, m *Move, planned *Result) (*contract.Plan, error) {
	at := planned.At.Unix()
	onTime, err := line.Catalog.Sold(m.Target, at)
	if err != nil {
		return nil, err
	}
	if !planned.Renewal {
		return onTime, nil
	}
	early, err := line.Catalog.Sold(m.Target, at-1)
	if err != nil {
		return nil, err
	}
	if early.At(at).Version == onTime.Version {
		return early, nil
	}
	kept, err := care.NotRefundedUntil(ctx, tx, p.Env, &line.Subscription, p.Now())
	if !kept.IsZero() {
		return early, err
	}
	m.AtRenewal, planned.Renewal = false, false
	return onTime, err
}

func (p *Planner) estimate(ctx context.Context, tx store.Tx, x *Subject, action feed.Action, target string, at time.Time) (care.OrderPreview, error) {
	return care.EstimateOrder(ctx, tx, p.Env, feed.QuoteRequest{Subscription: x.ID, Action: action, Offering: target}, at)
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
	if now.Unpaid || now.State.Paused != 0 || now.State.PaidUntil(now.Plan) <= now.Now {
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
