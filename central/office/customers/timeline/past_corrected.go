package timeline

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
)

// Divergence says how the fees of an ended service should differ from those that it had before an instant.
type Divergence struct {
	Since   time.Time `json:"since"`   // what was charged and refunded from then on is wrong
	Mistake time.Time `json:"mistake"` // when the wrong action was carried out
	Owed    []Owed    `json:"owed"`    // what is right instead
}

// Owed is the sum of the right charges less refunds of one fee, at its plan's prices.
type Owed struct {
	Offering  string       `json:"offering"`
	Version   uint32       `json:"version"`
	Component string       `json:"component"`
	From      time.Time    `json:"from"`
	Until     time.Time    `json:"until"`
	Amount    money.Amount `json:"amount_micro"`
}

// Owe adds what a contract's steps charge and refund.
func (d *Divergence) Owe(steps []contract.Step) {
	for i := range steps {
		s := &steps[i]
		x := d.of(cmp.Or(s.Offering, s.Plan.ID), cmp.Or(s.Version, s.Plan.Version), s.Component)
		if x.Amount += s.Net(); s.Kind == contract.Credit {
			x.Until = time.Unix(s.From, 0)
		} else if s.Net() > 0 {
			x.From, x.Until = cmp.Or(x.From, time.Unix(s.From, 0)), time.Unix(s.To, 0)
		}
	}
}

func (d *Divergence) of(offering string, version uint32, component string) *Owed {
	i := slices.IndexFunc(d.Owed, func(x Owed) bool { return x.Offering == offering && x.Component == component })
	if i < 0 {
		i, d.Owed = len(d.Owed), append(d.Owed, Owed{Offering: offering, Version: version, Component: component})
	}
	return &d.Owed[i]
}

// Settle returns what is to be credited of a service's periods, and what is to be charged. A wrong fee that has a credit
// note is credited whole, so the caller must limit each amount to what is left of its line.
func (d Divergence) Settle(periods []*Period) (credits []Overcharge, charges []Owed) {
	d.Owed = slices.Clone(d.Owed)
	periods = slices.DeleteFunc(slices.Clone(periods), func(p *Period) bool { return p.Origin != Charged })
	wrong := func(p *Period) bool { return p.entry.BookedAt >= d.Since.Unix() }
	owed := func(p *Period) *Owed { return d.of(p.Plan.ID, p.Plan.Version, p.Component) }
	for _, p := range periods {
		if !wrong(p) {
			owed(p).Amount += p.returnedSince(d.Since, d.Mistake)
		}
	}
	for _, p := range periods {
		if !wrong(p) {
			continue
		}
		x, left := owed(p), p.Paid-p.Reduced(Refunded)
		if p.Reduced(Credited) == 0 { // it stands for a right fee
			kept := min(max(x.Amount, 0), left)
			x.Amount, left = x.Amount-kept, left-kept
		}
		if left > 0 {
			credits = append(credits, Overcharge{p, left, p.lastDays(left)})
		}
	}
	for _, p := range slices.Backward(periods) {
		x := owed(p)
		amount := min(-x.Amount, p.Paid-p.Reduced(Refunded))
		if !wrong(p) && amount > 0 {
			x.Amount += amount
			credits = append(credits, Overcharge{p, amount, uptime.Span{From: x.Until.Unix(), To: p.Until.Unix()}})
		}
	}
	for _, x := range d.Owed {
		if x.Amount > 0 {
			x.From = cmp.Or(x.From, d.Since)
			if x.Until.Before(x.From) {
				x.Until = x.From
			}
			charges = append(charges, x)
		}
	}
	return credits, charges
}

// lastDays returns the days at the end of the period for which an amount has paid.
func (p *Period) lastDays(amount money.Amount) uptime.Span {
	from, until := p.From.Unix(), p.Stop.Unix()
	if until <= from {
		until = p.Until.Unix()
	}
	seconds := fractionOf(money.Amount(until-from), int64(amount), int64(p.Paid-p.Reduced(Refunded)))
	return uptime.Span{From: max(p.days.Floor(until-int64(seconds)+1), from), To: until}
}

// returnedSince returns what the account has got back for the period's days because of a mistake.
func (p *Period) returnedSince(since, mistake time.Time) (sum money.Amount) {
	if cut := &p.entry.Cut; cut.BookedAt >= since.Unix() {
		sum = min(cut.Refunded, p.leftBefore(mistake))
	}
	for i := range p.Reductions {
		r := &p.Reductions[i]
		if r.Kind == Credited && r.Lost == nil && p.timeOf(r) != nil && !r.issued.Before(mistake) {
			sum += r.Amount
		}
	}
	return sum
}

// leftBefore returns what the credit notes for all days have left of the fee before an instant. No refund exceeds it.
func (p *Period) leftBefore(at time.Time) money.Amount {
	left := p.Paid
	for i := range p.Reductions {
		r := &p.Reductions[i]
		if r.Kind == Credited && !r.Pending && p.timeOf(r) == nil && r.issued.Before(at) {
			left -= r.Amount
		}
	}
	return max(left, 0)
}

// CompensatedSince reports whether the period has a credit for an outage after an instant.
func (p *Period) CompensatedSince(at time.Time) bool {
	return slices.ContainsFunc(p.Reductions, func(r Reduction) bool { return r.Lost != nil && r.Until.After(at) })
}
