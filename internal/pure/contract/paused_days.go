package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A pause leaves a period that is paid in advance as it is. The paused days are given back once they have passed: when
// the pause ends, or shortly before the period does, so that the refund lies in the period.

// pauseDays notes that the paid days of a fee are paused from an instant on.
func (p *Plan) pauseDays(s *State, l term, at int64) []Charge {
	days := p.clock(l.fee, l.Anchor)
	noted := l.Interrupted.Since != 0 && s.Paused != 0
	if noted || p.WholePeriods || !l.paid(at) || days.day(at) >= days.begun(l.To) {
		return nil
	}
	l.Interrupted.Since = at
	return []Charge{{Kind: PauseBegins, Component: l.Component, From: at, To: at, Due: at}}
}

// PausedDaysDue returns when a pause that goes on has its next refund. It is not ok if no paid day is paused.
func (s *State) PausedDaysDue() (at int64, ok bool) {
	note := func(x *Part) {
		if x.Interrupted.Since != 0 && (!ok || x.To-EndMargin < at) {
			at, ok = x.To-EndMargin, true
		}
	}
	for i := range s.Parts {
		note(&s.Parts[i])
	}
	for i := range s.Former {
		note(&s.Former[i].Part)
	}
	return at, ok
}

// RefundPaused gives back the paused days of the periods that are about to end. If the pause has ended, it gives back
// those of all periods.
func (p *Plan) RefundPaused(s *State, f *Facts, now int64, ended bool) ([]Charge, error) {
	if _, ok := s.PausedDaysDue(); !ok || p.Before.RefundsPauseAhead {
		return nil, nil
	}
	charges, err := p.Finish(s, f)
	if err != nil {
		return nil, err
	}
	for _, l := range p.terms(s) {
		until := now
		switch {
		case l.Interrupted.Since == 0:
			continue
		case ended:
			l.Interrupted.ByDays = now >= l.To || l.fee.Due == tariff.Arrears
		case now >= l.To-EndMargin:
			until = l.To
		default:
			continue
		}
		back, err := p.endPausedDays(s, f, l, now, until)
		if err != nil {
			return nil, err
		}
		charges = append(charges, back...)
	}
	s.addCarried(charges)
	return charges, nil
}

func (p *Plan) endPausedDays(s *State, f *Facts, l term, now, until int64) ([]Charge, error) {
	if l.fee.Due == tariff.Arrears {
		return p.usedInPause(s, f, l, now, until)
	}
	return p.giveBack(f, l, now, until)
}

// closePaused gives back the paused days of the fees that a change or an end cuts short. A refundable fee also returns
// its later days. Periods that are not refundable and end by runsOn continue, and stay paused. The caller adds what
// is carried over.
func (p *Plan) closePaused(s *State, f *Facts, at, runsOn int64) (charges []Charge, _ error) {
	for _, l := range p.terms(s) {
		since := l.Interrupted.Since
		if since == 0 || s.Paused == 0 || p.Before.RefundsPauseAhead {
			continue
		}
		if l.paid(at) && !refundable(l.fee) && l.To <= runsOn {
			continue
		}
		back, err := p.closePausedFee(s, f, l, since, at)
		if err != nil {
			return nil, err
		}
		charges = append(charges, back...)
	}
	return charges, nil
}

func (p *Plan) closePausedFee(s *State, f *Facts, l term, since, at int64) ([]Charge, error) {
	if l.fee.Due == tariff.Arrears {
		return p.usedInPause(s, f, l, at, l.To)
	}
	if !refundable(l.fee) {
		return p.giveBack(f, l, at, at)
	}
	l.Interrupted.Since = 0
	c, err := p.credit(byDays(l.fee), l.Part, since, false)
	if err != nil || c.Kind == 0 {
		return nil, err
	}
	c, err = p.cutRefund(f, l, c, false)
	if err != nil {
		return nil, err
	}
	c.Due = at
	l.name(&c)
	return withhold(l.Part, c, true), nil
}

// giveBack ends the pause of a paid period, and returns its days before the day of until. Money is refunded as far as
// it has paid for the period, and the rest is carried over. The part then stands for the days that are left. Days whose
// volume has been used are not given back.
func (p *Plan) giveBack(f *Facts, l term, now, until int64) ([]Charge, error) {
	since := l.Interrupted.Since
	until = min(max(until, since), l.To)
	paused, left, whole := p.pausedDays(l.fee, l.Part, since, until)
	back, err := p.share(l.Paid, paused, whole)
	if err != nil {
		return nil, err
	}
	rest, err := p.share(l.Paid-back, left, whole-paused)
	if err != nil {
		return nil, err
	}
	paused = p.unusedDays(f, l, since, paused)
	back, err = p.share(l.Paid, paused, whole)
	if err != nil {
		return nil, err
	}
	cash := l.Paid - l.Counted
	refund := Charge{Kind: Credit, Component: l.Component, From: since, To: until, Due: now, Paused: true}
	refund.Days, refund.Of, refund.Price = paused, whole, l.Paid
	refund.Amount, refund.Withheld = min(back, cash), max(back-cash, 0)
	l.name(&refund)
	held := Charge{Kind: Carried, Component: l.Component, From: since, To: until, Due: now, Paused: true}
	held.Price, held.Amount = refund.Withheld, refund.Withheld

	if left == 0 {
		rest = 0
	}
	l.From, l.Paid, l.Counted = min(until, l.To-1), rest, max(rest-(cash-refund.Amount), 0)
	l.Interrupted.Since = 0
	note := Charge{Kind: PauseEnds, Component: l.Component, From: l.From, To: l.From, Due: now}
	note.Price, note.Counted = l.Paid, l.Counted
	empty := func(c Charge) bool { return c.Paused && c.Amount == 0 }
	return slices.DeleteFunc([]Charge{note, refund, held}, empty), nil
}

// pausedDays counts a paid period's days in a pause, those after it, and all of them.
func (p *Plan) pausedDays(fee *tariff.Recurring, x *Part, since, until int64) (paused, left, whole int64) {
	fee = byDays(fee)
	k := p.clock(fee, x.Anchor)
	from, to := k.day(x.From), k.begun(x.To)
	var w span
	w.begin, w.next = rating.Billing(fee, k.start, from)
	whole = max(w.days(fee, from, to), 1)
	daysFrom := func(at int64) int64 {
		if at >= x.To {
			return 0
		}
		return min(max(w.days(fee, max(k.day(at), from), to), 0), whole)
	}
	left = daysFrom(until)
	return max(daysFrom(since)-left, 0), left, whole
}

// PausedOf returns what the end of a contract at an instant gives back of a period that has been paused since another.
func PausedOf(p *Plan, fee *tariff.Recurring, paid money.Amount, from, to, since, at int64) (money.Amount, error) {
	if refundable(fee) {
		at = to
	}
	paused, _, whole := p.pausedDays(fee, &Part{Anchor: to, From: from, To: to}, since, at)
	return p.share(paid, paused, whole)
}
