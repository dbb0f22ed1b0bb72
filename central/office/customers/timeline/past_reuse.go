package timeline

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// Reuse is the value that an order would carry over or refund, although credit notes have given it back already.
type Reuse struct {
	Amount money.Amount // the centre debits it again
	Until  time.Time    // the end of the last carried fee that is credited in full, or zero

	Credited bool // the service has had a credit note for a fee
}

// ReusedByOrder returns the Reuse of a change to an offering, or of an end if the offering is empty. The zero time means
// now. It takes one statement for a service without credit notes.
func ReusedByOrder(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription, offering string, at time.Time,
) (none Reuse, _ error) {
	if never, err := neverCredited(ctx, tx, subscription); never || err != nil {
		return none, err
	}
	credited, err := db.Value[bool](ctx, tx, "look for credited fees", `SELECT EXISTS (SELECT 1
		FROM published.subscriptions AS s JOIN published.fee_lines AS l ON l.account = s.account AND l.subscription = s.id
		WHERE s.id = $1 AND NOT s.terminated AND s.offering <> $2 AND l.corrects_line > 0)`, subscription, offering)
	if !credited {
		return none, err
	}
	sub, err := env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return none, err
	}
	line, err := LoadOne(ctx, tx, env, &sub)
	if err != nil {
		return none, err
	}
	x, err := line.Staying().At(env.Now().Unix())
	if err != nil {
		return none, err
	}
	closing, err := closingCharges(ctx, tx, &x, offering, cmp.Or(at, env.Now()))
	if err != nil {
		return none, err
	}
	var paused money.Amount
	for i := range closing {
		paused += creditedPart(line.credited, &closing[i])
	}
	periods, err := PastAfter(ctx, tx, env, subscription, x.Plan.At(x.Now), closing)
	return reuseOf(periods, paused), err
}

func closingCharges(
	ctx context.Context, tx store.Tx, x *contract.Position, offering string, at time.Time,
) ([]contract.Charge, error) {
	from, second := x.Plan.At(x.Now), max(at.Unix(), x.Now)
	if offering == "" {
		return from.Cancel(x.State.Clone(), x.Facts(from), second)
	}
	to, err := OnSale(ctx, tx, offering, at)
	if err != nil {
		return nil, err
	}
	next, err := new(Catalog).Compile(to)
	if err != nil {
		return nil, err
	}
	return contract.Change(from, next.Under(from.Before), x.State.Clone(), x.Facts(from), second)
}

// reuseOf takes the credited part of the refunds for paused days.
func reuseOf(periods []*Period, paused money.Amount) Reuse {
	out := Reuse{Amount: max(paused, excessRefunds(periods)), Credited: true}
	for _, p := range periods {
		for i := 0; i < len(p.Lines) && p.Pending(Carried) > 0; i++ {
			l := &p.Lines[i]
			out.Amount += p.Reused(l)
			if _, carried := p.creditable(l); carried && p.credited(l) >= l.Gross && p.Until.After(out.Until) {
				out.Until = p.Until
			}
		}
	}
	return out
}

// excessRefunds returns how far the pending refunds exceed what is left of their invoice lines, at the ledger's prices.
func excessRefunds(periods []*Period) (sum money.Amount) {
	type lineID struct {
		invoice string
		n       int
	}
	left, pending := map[lineID]money.Amount{}, map[lineID]money.Amount{}
	for _, p := range periods {
		refunds := map[string]money.Amount{}
		for _, part := range p.Plan.Split(p.Component, 0, p.Reduced(Refunded)) {
			refunds[part.Name] = part.Amount
		}
		for i := range p.Lines {
			l := &p.Lines[i]
			id, refund := lineID{l.Invoice, l.N}, min(refunds[l.Part], l.Amount)
			refunds[l.Part] -= refund
			left[id] += l.Amount - refund
			if p.Pending(Refunded) > 0 {
				pending[id] += refund
			}
		}
		for i := range p.Reductions {
			if r := &p.Reductions[i]; r.line != nil {
				left[lineID{r.line.Invoice, r.line.N}] -= r.Amount
			}
		}
	}
	for id, refund := range pending {
		sum += min(refund, max(-left[id], 0))
	}
	return sum
}
