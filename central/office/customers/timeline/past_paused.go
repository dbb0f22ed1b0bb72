package timeline

import (
	"cmp"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
)

// applyGaps takes the paused days out of the period. A running pause counts until the period's end.
func (p *Period) applyGaps() {
	for _, g := range p.entry.Gaps {
		days := uptime.Span{From: p.days.OnDate(g.At), To: p.days.OnDate(cmp.Or(g.Until, p.entry.Until))}
		if days.From >= days.To {
			continue
		}
		p.gaps = append(p.gaps, days)
		p.addReturned(g.Cut, Reduction{From: time.Unix(days.From, 0).UTC(), Until: time.Unix(days.To, 0).UTC(), Paused: true})
	}
}

// RunningOn returns the date from which the period had run without a pause by a day, and the value of the days from
// that date on. A pause counts once its days are given back.
func (p *Period) RunningOn(day time.Time) (first time.Time, value money.Amount) {
	first, value = p.Day, p.Value
	for _, g := range p.entry.Gaps {
		if g.Refunded+g.Carried > 0 && !p.Date(time.Unix(g.BookedAt, 0)).After(day) {
			first, value = p.Date(time.Unix(g.Until, 0)), g.Rest
		}
	}
	return first, value
}

// returnedBy returns all that the period would have refunded, had the contract been cancelled at an instant in it.
func (p *Period) returnedBy(at int64) (sum money.Amount, _ error) {
	value, from := p.Value, p.entry.From
	for _, g := range p.entry.Gaps {
		if g.At > at {
			break
		}
		if g.Until == 0 || at < g.Until {
			paused, err := contract.PausedOf(p.Plan, p.Fee, value, from, p.entry.Until, g.At, at)
			return sum + paused, err
		}
		sum, value, from = sum+g.Refunded, g.Rest, g.Until
	}
	unused, err := contract.UnusedOf(p.Plan, p.Fee, value, from, p.entry.Until, at)
	return sum + unused, err
}
