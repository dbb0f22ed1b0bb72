package trial

import (
	"maps"
	"slices"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/why"
)

// Events of usage that depend on what the balances have. Usage itself has happened,
// and what nothing can pay is overrun.
const (
	eventDebit     = "debit"     // all of it is paid, or nothing
	eventDebitMax  = "debit-max" // as much as the balances pay for
	eventAuthorize = "authorize" // how much that would be; nothing changes
)

// ofUsage tells whether the event is rated by a usage component.
func (e *Event) ofUsage() bool {
	switch e.Event {
	case "", eventUsage, eventDebit, eventDebitMax, eventAuthorize:
		return true
	}
	return false
}

func (e *Event) mode() charging.Mode {
	switch e.Event {
	case eventDebit:
		return charging.Whole
	case eventDebitMax, eventAuthorize:
		return charging.Part
	}
	return charging.Owe
}

// probe is a copy of the person whose sessions, periods and balances can be tried on.
func (p *person) probe() *person {
	c := *p
	c.sessions, c.periods = maps.Clone(p.sessions), maps.Clone(p.periods)
	for k, x := range c.periods {
		y := *x
		y.session, y.begun, y.beside = x.session.Clone(), maps.Clone(x.begun), x.beside.Clone()
		c.periods[k] = &y
	}
	for k, x := range c.sessions {
		c.sessions[k] = &sitting{Session: x.Session.Clone(), version: x.version, plan: x.plan}
	}
	c.watches, c.wallet = slices.Clone(p.watches), p.wallet.Clone()
	for i, w := range p.watches {
		copied := *w
		c.watches[i] = &copied
	}
	return &c
}

// authorized tells how much of the usage the balances would pay for, and at what
// cost. Its cost is not the subscription's.
func (t *Trial) authorized(e *Event, p *person, component, zone int, u rating.Use, lang why.Language, r *Rated) error {
	probe := p.probe()
	s := probe.session(e, component, &u)
	s.Context.Zone = zone
	if u.New {
		s.Anew(p.v.plan)
	}
	probe.wallet.Promotions = t.paying(e, p, s, u.From, nil)
	var result charging.Result
	before := s.State
	if err := t.byHours(e, p, s, probe.wallet, u, &result); err != nil {
		return err
	}
	atOnce(probe.v.plan, s, before, u, &result)
	result.Cost -= result.Gave()
	r.tell(&result, p, probe.v, component, lang)
	r.Payable = payable(probe.v.plan, component, s)
	r.Event, r.Cost, r.Paid = e.Event, 0, sheet.Quantity(result.Paid, r.Unit)
	return nil
}

// atOnce tells usage whose price may fall in one piece: what it was debited by runs
// from tier to tier, up and down, and nobody is told of that.
func atOnce(p *rating.Plan, s *charging.Session, before rating.Tally, u rating.Use, r *charging.Result) {
	u.Quantity = s.State.Quantity - before.Quantity
	if !p.Falls(s.Context.Component) || u.Quantity == 0 && r.Cost == 0 {
		return
	}
	if list, after, err := p.Rate(nil, s.Context, before, u); err == nil && after.Charged == s.State.Charged {
		r.Slices = list
	}
}

// nothing is the result of an event that is not served.
func (r *Rated) nothing(why string) Rated {
	r.Barred, r.CostText, r.Payable = why, money.Amount(0).String(), money.Amount(0).String()
	return *r
}
