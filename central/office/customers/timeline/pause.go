package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// EstimatePause returns the charges and refunds of one more pause: those of its start, and those from then up to its end.
// From is 0 for now.
func (l *Line) EstimatePause(
	ctx context.Context, tx store.Tx, env *feature.Env, p contract.Pause,
) (atStart, later []change.Line, _ error) {
	staysPaid, err := regionlevel.Reached(ctx, tx, env, l.Home, regionlevel.PaidPause)
	if err != nil {
		return nil, nil, err
	}
	p.From = max(p.From, l.now+1)
	paused := l.WithPause(p)
	if !staysPaid {
		paused.present.Plan = l.present.Plan.Under(rating.Before{RefundsPauseAhead: true, DaysByHour: true})
	}
	lines, err := paused.chargesAfterCredits(ctx, tx, env, max(p.From, p.Until))
	for _, x := range lines {
		if due := x.Due.Unix(); due == p.From {
			atStart = append(atStart, x)
		} else if due > p.From {
			later = append(later, x)
		}
	}
	return atStart, later, err
}

// EstimateResume returns the charges and refunds of ending a running pause now.
func (l *Line) EstimateResume(ctx context.Context, tx store.Tx, env *feature.Env, p *orders.Pause) ([]change.Line, error) {
	resumed := *l
	resumed.pauses = slices.Clone(l.pauses)
	if i := slices.Index(l.pauses, runningPause(p, l.now)); i >= 0 {
		resumed.pauses[i].Until = l.now + 1
	}
	return resumed.chargesAfterCredits(ctx, tx, env, l.now+1)
}

func runningPause(p *orders.Pause, now int64) contract.Pause {
	return contract.Pause{From: min(time.UnixMicro(p.StartedAt).Unix(), now), Until: p.Until}
}

// chargesAfterCredits is as Charges, but refunds paused days at the price that credit notes have left of them.
func (l *Line) chargesAfterCredits(ctx context.Context, tx store.Tx, env *feature.Env, until int64) ([]change.Line, error) {
	credited, err := creditedPeriods(ctx, tx, env, l.ID)
	if err != nil {
		return nil, err
	}
	bills, err := l.Walk(until)
	for _, b := range bills {
		for i := range b.Steps {
			b.Steps[i].Amount -= creditedPart(credited, &b.Steps[i].Charge)
		}
	}
	return l.linesOf(bills), err
}

// CreditedPauses returns how much of the refunds of paused days up to an instant credit notes have given back already.
func (l *Line) CreditedPauses(ctx context.Context, tx store.Tx, env *feature.Env, until int64) (sum money.Amount, _ error) {
	credited, err := creditedPeriods(ctx, tx, env, l.ID)
	if len(credited) == 0 {
		return 0, err
	}
	bills, err := l.Walk(until)
	for _, b := range bills {
		for i := range b.Steps {
			sum += creditedPart(credited, &b.Steps[i].Charge)
		}
	}
	return sum, err
}

// creditedPeriods returns a service's periods, unless it has never had a credit note.
func creditedPeriods(ctx context.Context, tx store.Tx, env *feature.Env, subscription string) ([]*Period, error) {
	if never, err := neverCredited(ctx, tx, subscription); never || err != nil {
		return nil, err
	}
	past, err := Past(ctx, tx, env, []string{subscription})
	return past[subscription], err
}

// creditedPart returns how much of a refund of paused days has been given back by credit notes for whole periods.
func creditedPart(periods []*Period, refund *contract.Charge) (sum money.Amount) {
	if refund.Kind != contract.Credit || !refund.Paused {
		return 0
	}
	for _, p := range periods {
		if p.Component == refund.Component && p.entry.From <= refund.From && refund.From < p.Stop.Unix() {
			var credited, paid money.Amount
			for _, x := range periods { // a credit note reduces all periods of its line alike
				if x == p || x.sharesLine(p) {
					credited, paid = credited+x.creditedForAllDays(), paid+x.Paid
				}
			}
			sum += p.Plan.Currency.Round(fractionOf(refund.Amount, int64(credited), int64(paid)))
		}
	}
	return sum
}

func (p *Period) sharesLine(other *Period) bool {
	return slices.ContainsFunc(p.Lines, func(a PeriodLine) bool {
		same := func(b PeriodLine) bool { return a.Invoice == b.Invoice && a.N == b.N }
		return a.Invoice != "" && slices.ContainsFunc(other.Lines, same)
	})
}

func (p *Period) creditedForAllDays() (sum money.Amount) {
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.line != nil && !r.From.After(p.From) && !r.Until.Before(p.Until) {
			sum += r.Amount
		}
	}
	return sum
}
