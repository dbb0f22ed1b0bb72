package trial

import (
	"errors"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// maxRenewals bounds the renewals that one event lasts over; what comes after them is paid
// by what there is then.
const maxRenewals = 10_000

// debit charges usage, and tells from which quantity on thresholds have not been looked at.
// What has happened while allowances were given anew is paid by
// what they had at each time: it is cut there, time exactly, volume in proportion.
func (t *Trial) debit(e *Event, p *person, s *charging.Session, u rating.Use, r *Rated, result *charging.Result) (looked int64, err error) {
	c := s.Context.Component
	looked = s.State.Quantity
	if e.mode() != charging.Owe || u.Quantity <= 0 || p.v.plan.Falls(c) || p.v.plan.Weighted(c) {
		return looked, t.parted(e, p, s, u, r, result)
	}
	if p.v.plan.Unit(c) == tariff.Seconds {
		u.To = u.From + u.Quantity
	}
	var sum charging.Result
	for range maxRenewals {
		cut, ok := p.renews(u.From, u.To)
		if !ok {
			break
		}
		part := u
		part.To = cut
		part.Quantity, _ = money.MulDiv(u.Quantity, cut-u.From, u.To-u.From, money.Floor) // less than the whole
		if part.Quantity > 0 {
			if err := t.parted(e, p, s, part, r, result); err != nil {
				return looked, err
			}
			add(&sum, result)
		}
		p.keep()
		r.Raised = append(r.Raised, t.observe(p, c, s, looked, cut)...)
		looked = s.State.Quantity
		t.giveAnew(p, time.Unix(cut, 0).In(p.v.zone))
		p.wallet.Advance(cut)
		u.From, u.Quantity, u.New = cut, u.Quantity-part.Quantity, u.New && part.Quantity == 0
	}
	if err := t.parted(e, p, s, u, r, result); err != nil {
		return looked, err
	}
	add(&sum, result)
	*result = sum
	return looked, nil
}

// parted charges usage as its event says. What a debit that is all or nothing lacks is told by the
// quantity that is paid for.
func (t *Trial) parted(e *Event, p *person, s *charging.Session, u rating.Use, r *Rated, result *charging.Result) (err error) {
	if e.mode() == charging.Whole { // its first hours may be paid, and not the rest
		probe := s.Clone()
		err = t.byHours(e, p, &probe, p.wallet.Clone(), u, result)
	}
	if err == nil {
		err = t.byHours(e, p, s, p.wallet, u, result)
		t.took(e, p, s.Context.Component, result)
	}
	if errors.Is(err, charging.ErrInsufficient) || errors.Is(err, charging.ErrMaximum) {
		r.Refused, err = err.Error(), nil
	}
	if e.mode() != charging.Owe {
		r.Event, r.Paid = e.Event, sheet.Quantity(result.Paid, r.Unit)
	}
	return err
}

// byHours has a wallet pay for usage by the promotions of each time, where some have hours. It
// changes the session and the wallet alone.
func (t *Trial) byHours(e *Event, p *person, s *charging.Session, w *charging.Wallet, u rating.Use, result *charging.Result) error {
	hours := p.v.Hours(&p.v.Usage[s.Context.Component])
	if len(hours) == 0 {
		return charging.Debit(p.v.plan, s, w, u, e.mode(), result)
	}
	var sum charging.Result
	for rest := u; ; {
		u, rest = s.Hours(p.v.plan, hours, rest)
		w.Promotions = t.paying(e, p, s, s.Begins(p.v.plan, u), sum.Off)
		if err := charging.Debit(p.v.plan, s, w, u, e.mode(), result); err != nil {
			return err
		}
		if add(&sum, result); rest.Quantity == 0 || e.mode() != charging.Owe && result.Unpaid > 0 {
			*result = sum
			return nil
		}
	}
}

// add sums what parts of one usage came to.
func add(sum, r *charging.Result) {
	sum.Slices, sum.Asides = append(sum.Slices, r.Slices...), append(sum.Asides, r.Asides...)
	sum.Payments = append(sum.Payments, r.Payments...)
	sum.Lapsed = append(sum.Lapsed, r.Lapsed...)
	for _, x := range r.Off {
		sum.Took(x)
	}
	sum.Cost, sum.Overrun = sum.Cost+r.Cost, sum.Overrun+r.Overrun
	sum.Paid, sum.Unpaid = sum.Paid+r.Paid, sum.Unpaid+r.Unpaid
}

// renews is the first instant between two at which an allowance is given anew.
func (p *person) renews(from, to int64) (at int64, ok bool) {
	for i := range p.renewals {
		x := &p.renewals[i]
		next := x.until.Unix()
		if x.allowance.Every != nil && next > from && next < to && (x.ends == 0 || next < x.ends) && (!ok || next < at) {
			at, ok = next, true
		}
	}
	return at, ok
}
