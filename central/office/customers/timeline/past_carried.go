package timeline

import (
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
)

// creditable returns what is left of one of the period's invoiced lines after its credits and the money that was
// carried away, with tax. It is negative if those overlap, and not ok if none of the line's money was carried away.
func (p *Period) creditable(l *PeriodLine) (left money.Amount, ok bool) {
	carried := p.entry.Cut.Carried - p.entry.Counted
	if carried <= 0 || l.Invoice == "" {
		return 0, false
	}
	paid := p.Plan.Split(p.Component, 0, p.Paid)
	for i, part := range p.Plan.Split(p.Component, 0, carried) {
		if part.Name == l.Part {
			left = l.Gross - p.Plan.Currency.Round(fractionOf(l.Gross, int64(part.Amount), int64(paid[i].Amount)))
		}
	}
	return p.Plan.Currency.Round(left - p.credited(l)), true
}

// credited adds up the credits of one of the period's lines, with tax.
func (p *Period) credited(l *PeriodLine) (sum money.Amount) {
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.line == l {
			sum += r.gross
		}
	}
	return sum
}

// Reused returns how much of a line was carried away although credit notes had given it back, with tax. Rounding alone
// can make that one minor unit, which does not count. A line that was credited in full is never charged again.
func (p *Period) Reused(l *PeriodLine) money.Amount {
	if left, _ := p.creditable(l); -left > p.Plan.Currency.MinorUnit() && p.credited(l) < l.Gross {
		return -left
	}
	return 0
}

// CutAt returns when the region refunded the period's unused days or carried them away.
func (p *Period) CutAt() time.Time { return time.Unix(p.entry.Cut.BookedAt, 0) }

// stillPays reports whether money that was carried away from the period has yet to pay for days after an instant.
func (p *Period) stillPays(periods []*Period, at time.Time) bool {
	unspent := min(p.entry.Cut.Carried, p.Paid-p.entry.Cut.Refunded)
	for _, later := range periods {
		for _, s := range later.Sources {
			if s.Period == p && !later.Stop.After(at) {
				unspent -= s.Amount
			}
		}
	}
	return unspent > 0
}

// CreditLimit returns the most that can be credited of an invoice's line, with tax. There is such a limit only while
// money that was carried away from the line has yet to pay for later days.
func CreditLimit(periods []*Period, invoice string, line int, now time.Time) (most money.Amount, limited bool) {
	for _, p := range periods {
		for i := range p.Lines {
			l := &p.Lines[i]
			if l.Invoice != invoice || l.N != line {
				continue
			}
			if left, ok := p.creditable(l); ok && p.stillPays(periods, now) {
				most, limited = most+max(left, 0), true
			} else {
				most += l.Gross
			}
		}
	}
	return most, limited
}

// UnusedCarried returns the money that was carried away from each period, and that has paid for no day up to a second.
func UnusedCarried(periods []*Period, lastSecond time.Time) (out []Overcharge, _ error) {
	at := lastSecond.Unix()
	spent := map[*Period]money.Amount{}
	for _, p := range periods {
		used, err := p.valueUsedBy(at)
		if err != nil {
			return nil, err
		}
		for _, s := range p.Sources { // carried value pays for a period's first days
			spent[s.Period] += min(s.Amount, used)
			used = max(used-s.Amount, 0)
		}
	}
	for _, p := range periods {
		cut := &p.entry.Cut
		unused := min(cut.Carried, p.Paid-cut.Refunded) - spent[p]
		if unused > 0 && p.Origin == Charged && cut.At <= at {
			out = append(out, Overcharge{p, unused, uptime.Span{From: p.Stop.Unix(), To: p.Until.Unix()}})
		}
	}
	return out, nil
}

// valueUsedBy returns the part of the period's value that is for the days up to a second.
func (p *Period) valueUsedBy(at int64) (money.Amount, error) {
	switch {
	case p.entry.From > at:
		return 0, nil
	case p.Fee.Due == tariff.Arrears || p.entry.Until <= at:
		return p.Value, nil
	}
	unused, err := p.AsRefundable().returnedBy(at)
	return max(p.Value-unused, 0), err
}

// AsRefundable returns the period with the rule that refunds unused days, unless its fee has a refund rule.
func (p *Period) AsRefundable() *Period {
	if contract.Refundable(p.Fee) {
		return p
	}
	period, fee := *p, *p.Fee
	fee.Cancel, period.Fee = tariff.PartCredit, &fee
	return &period
}
