package timeline

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
)

// Overcharge is an amount to credit of a period, at the ledger's prices.
type Overcharge struct {
	Period *Period
	Amount money.Amount
	Days   uptime.Span
}

// Overcharges compares what an ended service stands charged with what an end in an earlier second would have left. It
// takes the difference from the newest periods first, and never charges more.
//
// Credits for particular days after that second have returned some of the difference already. They are for an outage,
// also as goodwill, or for an order that came late. Credits for whole lines are kept, so the caller must limit each amount
// to what is left of its line. surplus is what the service has got back beyond the difference.
func Overcharges(periods []*Period, lastSecond time.Time) (out []Overcharge, surplus money.Amount, _ error) {
	at := lastSecond.Unix()
	var total money.Amount
	for _, p := range slices.Backward(periods) {
		kept, err := p.keptAt(periods, at)
		if err != nil {
			return nil, 0, err
		}
		forfeit, err := p.forfeitAt(periods, at)
		if err != nil {
			return nil, 0, err
		}
		compensated, lost := p.compensatedFrom(at + 1)
		over := p.Paid - p.Reduced(Refunded) - compensated - kept - forfeit
		total += over
		if over > 0 {
			out = append(out, Overcharge{p, over, p.daysAfter(at, kept, lost)})
		}
	}
	for i := range out {
		out[i].Amount = min(out[i].Amount, max(total, 0))
		total -= out[i].Amount
	}
	return slices.DeleteFunc(out, func(o Overcharge) bool { return o.Amount == 0 }), max(-total, 0), nil
}

// keptAt returns the money that the period would have cost, had the contract been cancelled at an instant.
func (p *Period) keptAt(periods []*Period, at int64) (money.Amount, error) {
	e := &p.entry
	switch {
	case p.Origin != Charged || e.From > at:
		return 0, nil
	case p.Fee.Due == tariff.Arrears:
		return p.keptInArrears(periods, at)
	case e.Until <= at || e.Cut.At != 0 && e.Cut.At <= at:
		return p.Paid - p.Reduced(Refunded), nil
	}
	unused, err := p.returnedBy(at)
	return max(p.Paid-unused, 0), err
}

// forfeitAt returns what an end at an instant charges again of the period's refund. That happens while a fee that is not
// refundable is paused.
func (p *Period) forfeitAt(periods []*Period, at int64) (money.Amount, error) {
	e := &p.entry
	if contract.Refundable(p.Fee) || e.Cut.Refunded == 0 || at < e.Cut.At || at <= e.From || at >= e.Until {
		return 0, nil
	}
	resumed := func(later *Period) bool { // or, below feature level 8, the refund was for a change of plan
		follows := later.Component == p.Component || later.Plan.ID != p.Plan.ID
		return follows && later.entry.From >= e.Cut.At && later.entry.From <= at
	}
	if slices.ContainsFunc(periods[slices.Index(periods, p)+1:], resumed) {
		return 0, nil
	}
	refundedDays := max(p.days.Count(e.Cut.At, e.Until), 1)
	value, err := p.Plan.Refund(e.Cut.Refunded+e.Cut.Carried, p.days.Count(at, e.Until), refundedDays)
	return max(value-e.Cut.Carried, 0), err
}

// Forfeit returns how much of their refunds an account's services would be charged again if they ended now.
func Forfeit(ctx context.Context, tx store.Tx, env *feature.Env, account string) (sum money.Amount, _ error) {
	running, err := db.Values[string](ctx, tx, "list an account's running services",
		`SELECT id FROM published.subscriptions WHERE account = $1 AND NOT terminated`, account)
	if len(running) == 0 {
		return 0, err
	}
	past, err := Past(ctx, tx, env, running)
	if err != nil {
		return 0, err
	}
	for _, periods := range past {
		now := env.Now().Unix()
		for _, p := range periods { // the region's clock may be ahead
			now = max(now, p.entry.From+1, p.entry.Cut.BookedAt)
		}
		for _, p := range periods {
			amount, err := p.forfeitAt(periods, now)
			if err != nil {
				return 0, err
			}
			sum += amount
		}
	}
	return sum, nil
}

// compensatedFrom returns the credits for particular days from an instant on, and their time.
func (p *Period) compensatedFrom(from int64) (sum money.Amount, lost []uptime.Span) {
	given := slices.Concat(p.Reductions, p.Goodwill)
	for i := range given {
		r := &given[i]
		all := p.timeOf(r)
		later := all.Within(from, math.MaxInt64)
		sum += p.Plan.Currency.Round(fractionOf(r.Amount, later.Seconds(), all.Seconds()))
		lost = append(lost, later...)
	}
	return sum, lost
}

// timeOf returns the time that a credit is for, unless that is all of its line's.
func (p *Period) timeOf(r *Reduction) uptime.Spans {
	if r.Lost != nil || r.line == nil {
		return r.Lost
	}
	line := p.spanOf(r.line.First, r.line.Last)
	if r.From.Unix() <= max(line.From, p.From.Unix()) && r.Until.Unix() >= min(line.To, p.Until.Unix()) {
		return nil
	}
	return uptime.Spans{{From: r.From.Unix(), To: r.Until.Unix()}}
}

// daysAfter returns the time that an earlier end gives back, without outages at its start and its end.
func (p *Period) daysAfter(at int64, kept money.Amount, lost []uptime.Span) uptime.Span {
	days := uptime.Span{From: p.From.Unix(), To: p.Stop.Unix()}
	if kept > 0 || p.Fee.Cancel != tariff.FullCredit {
		days.From = max(days.From, p.days.Ceil(at))
	}
	if days.From >= days.To {
		return uptime.Span{From: p.From.Unix(), To: p.Until.Unix()}
	}
	return cmp.Or(uptime.Spans{days}.Without(lost...).Hull(), days)
}
