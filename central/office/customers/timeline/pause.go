package timeline

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// EstimatePause returns the charges less refunds of one more pause: at its start, and from then up to its end. From is 0
// for now.
func (l *Line) EstimatePause(
	ctx context.Context, tx store.Tx, env *feature.Env, p contract.Pause,
) (atStart, atEnd money.Amount, _ error) {
	staysPaid, err := regionlevel.Reached(ctx, tx, env, l.Home, regionlevel.PaidPause)
	if err != nil {
		return 0, 0, err
	}
	credited, err := creditedPeriods(ctx, tx, env, l.ID)
	if err != nil {
		return 0, 0, err
	}
	p.From = max(p.From, l.now+1)
	paused := l.WithPause(p)
	if !staysPaid {
		paused.present.Plan = l.present.Plan.Under(rating.Before{RefundsPauseAhead: true, DaysByHour: true})
	}
	bills, err := paused.Walk(max(p.From, p.Until))
	for _, b := range bills {
		if b.At == p.From {
			atStart = b.Total
		} else if b.At > p.From {
			atEnd += b.Total + creditedPart(credited, b.Steps)
		}
	}
	return atStart, atEnd, err
}

// creditedPeriods returns a service's periods, unless it has never had a credit note.
func creditedPeriods(ctx context.Context, tx store.Tx, env *feature.Env, subscription string) ([]*Period, error) {
	if never, err := neverCredited(ctx, tx, subscription); never || err != nil {
		return nil, err
	}
	past, err := Past(ctx, tx, env, []string{subscription})
	return past[subscription], err
}

// creditedPart returns how much of the refunds of paused days has been given back by credit notes for whole periods.
func creditedPart(periods []*Period, steps []contract.Step) (sum money.Amount) {
	for i := range steps {
		refund := &steps[i]
		if refund.Kind != contract.Credit || !refund.Paused {
			continue
		}
		for _, p := range periods {
			if p.Component == refund.Component && p.entry.From <= refund.From && refund.From < p.Stop.Unix() {
				sum += p.Plan.Currency.Round(fractionOf(refund.Amount, int64(p.creditedForAllDays()), int64(p.Paid)))
			}
		}
	}
	return sum
}

func (p *Period) creditedForAllDays() (sum money.Amount) {
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.line != nil && !r.From.After(p.From) && !r.Until.Before(p.Until) {
			sum += r.Amount
		}
	}
	return sum
}
