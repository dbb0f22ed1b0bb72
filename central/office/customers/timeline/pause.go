package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// EstimatePause returns the charges and refunds of one more pause: those of its start, and those from then up to its end.
// From is 0 for now.
func (l *Line) EstimatePause(
	ctx context.Context, tx store.Tx, env *feature.Env, p contract.Pause,
) (atStart, later []change.Line, _ error) {
	p.From = max(p.From, l.now+1)
	paused, err := l.WithPause(ctx, tx, env, p)
	if err != nil {
		return nil, nil, err
	}
	lines, err := paused.Charges(max(p.From, p.Until))
	for _, x := range lines {
		if due := x.Due.Unix(); due == p.From {
			atStart = append(atStart, x)
		} else if due > p.From {
			later = append(later, x)
		}
	}
	return atStart, later, err
}

// WithPause returns the line with one more pause. From is 0 for now.
func (l *Line) WithPause(ctx context.Context, tx store.Tx, env *feature.Env, p contract.Pause) (*Line, error) {
	p.From = max(p.From, l.now+1)
	out := *l
	out.pauses = append(slices.Clone(l.pauses), p)
	return &out, readCredits(ctx, tx, env, []*Line{&out})
}

// Resumed returns the line with a pause ended now, or cancelled if it has not begun. An empty id stands for all that run.
func (l *Line) Resumed(pause string) *Line {
	out := *l
	out.pauses = slices.Clone(l.pauses)
	for i := range l.LivePauses {
		p := &l.LivePauses[i]
		k := slices.Index(out.pauses, l.pauseOf(p))
		switch {
		case k < 0:
		case p.State == orders.PauseActive && (p.ID == pause || pause == ""):
			out.pauses[k].Until = l.now + 1
		case p.ID == pause:
			out.pauses = slices.Delete(out.pauses, k, k+1)
		}
	}
	return &out
}

// pauseOf returns the time of a pause that runs or is scheduled.
func (s *Schedule) pauseOf(p *orders.Pause) contract.Pause {
	if p.State == orders.PauseActive {
		return contract.Pause{From: min(time.UnixMicro(p.StartedAt).Unix(), s.now), Until: p.Until}
	}
	return contract.Pause{From: max(p.From, s.now+1), Until: p.Until}
}

// readCredits gives their past to those of some lines that have had a credit note.
func readCredits(ctx context.Context, tx store.Tx, env *feature.Env, lines []*Line) error {
	if len(lines) == 0 {
		return nil
	}
	if never, err := neverCredited(ctx, tx, lines[0].ID); never && len(lines) == 1 || err != nil {
		return err
	}
	ids, err := creditedAmong(ctx, tx, db.Column(lines, func(l *Line) string { return l.ID }))
	if len(ids) == 0 {
		return err
	}
	past, err := Past(ctx, tx, env, ids)
	for _, l := range lines {
		l.credited = past[l.ID]
	}
	return err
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
