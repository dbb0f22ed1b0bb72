package contract

import (
	"fmt"
	"slices"

	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Activate begins a contract. One-time charges and the first periods are then due.
func (p *Plan) Activate(s *State, at int64) {
	s.Activated, s.Bought, s.Once, s.Ended, s.Paused = at, at, 0, 0, 0
	p.Sync(s, at)
}

// Sync gives the state the components that the plan has: those that a newer version
// of the offering added begin at an instant, those that it left out end with what
// was charged.
func (p *Plan) Sync(s *State, at int64) {
	if s.Activated == 0 || s.Ended != 0 {
		return
	}
	if p.succeed(s); p.current(s) != p {
		return
	}
	if !p.Before.Unversioned {
		s.Version = p.Version
	}
	same := len(s.Parts) == len(p.Recurring)
	for i := range p.Recurring {
		same = same && s.Parts[i].Component == p.Recurring[i].Name
	}
	if same {
		return
	}
	parts := make([]Part, 0, len(p.Recurring))
	for i := range p.Recurring {
		r := &p.Recurring[i]
		if x := s.part(r.Name); x != nil {
			parts = append(parts, *x)
			continue
		}
		parts = append(parts, begin(s, r, at))
	}
	s.Parts = parts
}

// begin is a component that is charged from an instant on. Where parts of periods
// cost a part, anniversaries are the contract's, else the component's own.
func begin(s *State, r *tariff.Recurring, at int64) Part {
	x := Part{Component: r.Name, Anchor: at, Next: at}
	if prorates(r) && s.Activated < at {
		x.Anchor = s.Activated
	}
	return x
}

func prorates(r *tariff.Recurring) bool {
	return r.Proration == tariff.ActualDays || r.Proration == tariff.Fixed30
}

// Begun tells from when fees in arrears are counted that have begun, or gone on after a pause,
// since it was called last. Of them nothing is charged for a while, so whoever has nothing but
// the charges would not know.
func (p *Plan) Begun(s *State, tell func(component string, at int64)) {
	p = p.current(s)
	for i := range p.Recurring {
		r := &p.Recurring[i]
		if x := s.part(r.Name); x != nil && r.Due == tariff.Arrears && r.Price != 0 && x.To != x.Next {
			x.To = x.Next
			tell(r.Name, x.Next)
		}
	}
}

// Pause stops a contract that is not served: because its charges could not be paid,
// or by order. What is paid in arrears falls due for the time before.
func (s *State) Pause(at int64) {
	if s.Paused == 0 {
		s.Paused = at
	}
}

// Resume goes on with a paused contract: the time between is not owed. What fell due
// for the time before the pause has to be taken first.
func (p *Plan) Resume(s *State, at int64) {
	p.dropEndedRefunds(s, at)
	for i := range p.Recurring {
		r := &p.Recurring[i]
		x := s.part(r.Name)
		if x != nil && x.Next > at {
			x.Interrupted.Waived = false
		}
		if x == nil || x.Next >= at {
			continue
		}
		x.Next = at
		if !prorates(x.rule(r)) && !x.Interrupted.Waived {
			x.Anchor = at
		}
	}
	for i := range s.Former {
		if x := &s.Former[i]; x.Interrupted.Refunded > 0 {
			x.Next = max(x.Next, at)
		}
	}
	s.Paused = 0
}

// Cancel ends a contract at an instant: the charges for a begun period in arrears, and what is
// given back of periods paid in advance. A day that has begun counts as used.
func (p *Plan) Cancel(s *State, f *Facts, at int64) ([]Charge, error) {
	out, err := p.Finish(s, f)
	if err != nil {
		return nil, err
	}
	paused, err := p.closePaused(s, f, at, 0)
	if err != nil {
		return nil, err
	}
	closing, err := p.close(s, f, at, byCancel)
	if err != nil {
		return nil, err
	}
	forfeited, err := p.forfeit(s, at)
	if err != nil {
		return nil, err
	}
	s.Ended, s.Parts, s.Former, s.Carry = at, nil, nil, 0
	return slices.Concat(out, paused, closing, forfeited), nil
}

// maxOwed bounds the periods in arrears that an end or a change charges; what is
// taken as it falls due leaves one.
const maxOwed = 400

// closedBy is why the running periods are settled early.
type closedBy uint8

const (
	byChange closedBy = iota
	byCancel
	bySuspension
)

// close is what ending or changing brings: charges in arrears and credits.
func (p *Plan) close(s *State, f *Facts, at int64, why closedBy) ([]Charge, error) {
	var out []Charge
	cancel := why == byCancel
	if s.Activated == 0 || s.Ended != 0 {
		return nil, nil
	}
	for _, l := range p.terms(s) {
		r, x := l.rule(l.fee), l.Part
		if why == bySuspension && r.Due != tariff.Arrears && !p.Before.RefundsPauseAhead {
			out = append(out, p.pauseDays(s, l, at)...)
			continue
		}
		for range maxOwed {
			var c Charge
			var err error
			if r.Due == tariff.Arrears {
				c, err = p.arrears(s, f, l, at, why)
			} else {
				c, err = p.credit(r, x, at, cancel)
			}
			if err == nil && why != bySuspension {
				c, err = p.cutRefund(f, l, c, cancel)
			}
			if err != nil {
				return nil, fmt.Errorf("end %s: %w", r.Name, err)
			}
			if c.Kind == 0 {
				break
			}
			l.name(&c)
			s.use(&c)
			f.Take(&c)
			out = append(out, withhold(x, c, !cancel)...)
		}
	}
	s.addCarried(out) // only now, so that it does not pay the old plan's own fees
	return out, nil
}

// arrears is the charge for what was used of a period that is paid afterwards. At an end or a change, days whose volume
// is used are charged too, and so are all days of a fee without proration.
func (p *Plan) arrears(s *State, f *Facts, l term, at int64, why closedBy) (c Charge, err error) {
	r, x, cancel := l.rule(l.fee), l.Part, why == byCancel
	leaves := why != bySuspension && s.Paused == 0
	toEnd := leaves && !p.Before.ArrearsByUsedDays && !prorates(l.fee)
	stoppedEarlier := false // the day of a bar was served, and does not belong to the plan of a later change
	if s.Paused != 0 {
		days := p.clock(r, x.Anchor)
		stoppedEarlier = why == byChange && !p.Before.DaysByHour && days.day(s.Paused) < days.day(at)
		at = min(at, s.Paused)
	}
	if x.Next >= at {
		return c, nil
	}
	w := p.span(r, x)
	if at < w.until {
		w = p.cut(r, x, w, at, cancel || stoppedEarlier)
		if cancel && s.Paused == 0 {
			w.to = max(min(p.clock(r, x.Anchor).used(at), w.next), w.from)
		}
		if leaves {
			w.to = w.next - p.unusedDays(f, l, at, w.next-w.to)
		}
	}
	if toEnd {
		w.to = w.next
	}
	if w.to == w.from && prorates(r) {
		return c, nil
	}
	c = Charge{Kind: Fee, Component: r.Name, From: x.Next, To: w.until, Due: min(at, w.until), midPeriod: w.from != w.begin}
	c.Arrears = true
	if c.Price, c.Days, c.Of, err = p.price(r, &w); err != nil {
		return c, err
	}
	// The day of a change is not charged here, so no invoice may print it.
	if !cancel && !toEnd && prorates(r) && !p.Before.ArrearsEndAtChange {
		c.To = min(p.clock(r, x.Anchor).instant(w.to), at)
	}
	x.Next = w.until
	err = p.promote(s, f, &c)
	s.count(&c)
	return c, err
}

// credit is what is given back of a period that was paid in advance.
func (p *Plan) credit(r *tariff.Recurring, x *Part, at int64, cancel bool) (c Charge, err error) {
	if x.To <= at || x.Paid == 0 || !cancel && !prorates(r) {
		return c, nil
	}
	k := p.clock(r, x.Anchor)
	from, to, day := k.day(x.From), k.begun(x.To), k.day(at)
	if cancel {
		day = k.used(at)
	}
	if at == x.From && at == k.instant(from) { // the period has only just begun
		day = from
	}
	day = max(min(day, to), from)
	var w span
	w.begin, w.next = rating.Billing(r, k.start, from)
	unused, whole := max(w.days(r, day, to), 0), max(w.days(r, from, to), 1)
	unused = min(unused, whole)
	switch {
	case day == to && !p.Before.RefundsUsedPeriod: // the period was used to its end
		return c, nil
	case cancel && r.Cancel == tariff.FullCredit:
		unused = whole
	case cancel && r.Cancel != tariff.PartCredit:
		return c, nil
	}
	back, err := p.Refund(x.Paid, unused, whole)
	if err != nil || back == 0 {
		return c, err
	}
	c = Charge{Kind: Credit, Component: r.Name, From: at, To: x.To, Due: at, Days: unused, Of: whole, Price: x.Paid, Amount: back}
	x.Paid, x.To = x.Paid-back, at
	return c, nil
}
