package parallel

import (
	"cmp"
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// player takes an account's contracts through the period with one balance. It only keeps the time and the money: each
// decision is made by package contract, as in a region.
type player struct {
	*comparison
	out      outcome
	services []*service
	balance  money.Amount
	now      int64

	// The running services, apart from the one that is being looked at.
	plans    [len(planStates)]int // by their state
	ownStops int                  // plans and add-ons with a stop of their own
}

// planStates are the states of a plan that its add-ons can tell apart.
var planStates = [...]addon.Service{{ID: "served"}, {ID: "stopped", Stopped: true}, {ID: "unpaid", Stopped: true, Unpaid: true}}

// count adds a service to the player's counts, or takes it out if n is -1.
func (p *player) count(s *service, n int) {
	if !s.running() {
		return
	}
	if s.stop != nil {
		p.ownStops += n
	}
	for i, state := range planStates {
		if !s.addOn() && state.Stopped == (s.stopped || s.lapsed) && state.Unpaid == s.lapsed {
			p.plans[i] += n
		}
	}
}

// service is a span's contract.
type service struct {
	*span
	plan  *contract.Plan
	state *contract.State // nil before its start

	ended   bool
	stop    *stop // of its own, that is in force
	stopped bool  // by that, or with its plan
	waited  bool  // only for its plan's fee
	lapsed  bool  // its next fee waits for money
	retry   int64 // when the balance will pay for that without a payment; 0 = never

	refused   bool // the last try to pay has failed, at this balance:
	refusedAt money.Amount

	unpaid []interval // in which money kept it from being served
}

func (s *service) running() bool { return s.state != nil && !s.ended }

// play replays the account with a pricer for each span.
func (c *comparison) play(pricerOf func(*span) *pricer) outcome {
	p := player{comparison: c, out: outcome{ledger: c.newLedger()}, balance: c.account.balanceBefore(c.from), now: c.from}
	entries := slices.Clip(c.given)
	for _, s := range c.spans {
		x := pricerOf(s)
		if x.err != nil {
			p.out.err = x.err
			return p.out
		}
		used, err := x.usage(c.account, s)
		p.note(nil, err)
		for _, e := range used {
			c.book(&p.out.ledger, e.At, e.Amount, Usage)
		}
		entries = append(entries, used...)
		p.services, p.now = append(p.services, &service{span: s, plan: x.Plan.Plan}), min(p.now, s.from)
	}
	if len(entries) > len(c.given) {
		slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
	}
	for p.now < c.until && p.out.err == nil {
		for ; len(entries) > 0 && entries[0].At <= p.now; entries = entries[1:] {
			p.balance += entries[0].net()
		}
		next := p.step()
		if len(entries) > 0 {
			next = min(next, entries[0].At)
		}
		p.now = max(next, p.now+1)
	}
	p.out.close()
	c.measure(&p.out)
	for _, s := range p.services {
		c.countDays(&p.out, s.span, s.unpaid)
	}
	return p.out
}

// step looks at each service, the plans first. It returns when the next one needs a look.
func (p *player) step() (next int64) {
	for _, s := range p.services {
		p.count(s, -1)
		if s.terminated && s.running() && p.now >= s.until {
			p.note(s.plan.Cancel(s.state, nil, p.now))
		}
		if s.ended = p.now >= s.until; !s.ended && p.now >= s.from {
			p.follow(s)
		}
		p.count(s, 1)
	}
	next = never
	for _, s := range p.services {
		p.noteUnpaid(s)
		next = min(next, s.wake(p.now))
	}
	return next
}

func (p *player) note(charges []contract.Charge, err error) {
	p.out.err = cmp.Or(p.out.err, err)
	for i := range charges {
		if net := netOf(&charges[i]); net != 0 {
			p.balance -= net
			p.book(&p.out.ledger, p.now, net, Fee)
		}
	}
}

func netOf(c *contract.Charge) money.Amount {
	switch c.Kind {
	case contract.Fee, contract.OneTime:
		return c.Amount
	case contract.Credit:
		return -c.Amount
	default:
		return 0
	}
}

// follow stops or resumes a service, and charges what is due. A stop comes before a fee of the same instant.
func (p *player) follow(s *service) {
	if s.state == nil {
		s.state = &contract.State{}
		s.plan.Activate(s.state, p.now)
	}
	s.stop = s.stopAt(p.now)
	waits := p.waitsForPlan(s)
	stopped := s.stop != nil || waits
	switch {
	case stopped && !s.stopped && (waits || s.stop.pause):
		p.note(s.plan.Suspend(s.state, nil, p.now))
	case stopped && !s.stopped:
		s.state.Pause(p.now)
	}
	if s.waited && !stopped {
		s.plan.Lapse(s.state, p.now)
	}
	s.waited = waits && s.stop == nil && p.ownStops == 0
	if stopped || s.stopped {
		p.note(s.plan.RefundPaused(s.state, nil, p.now, !stopped))
		s.lapsed, s.refused = !stopped, false // until what begins then is paid
	}
	if s.stopped = stopped; !stopped {
		p.renew(s)
	}
}

func (s *service) stopAt(now int64) *stop {
	for i := range s.stops {
		x := &s.stops[i]
		if x.from > now || now >= x.until {
			continue
		}
		if due, ok := s.plan.Due(s.state); !x.atDue || x == s.stop || s.lapsed || ok && due <= now {
			return x
		}
	}
	return nil
}

// waitsForPlan reports whether a service is an add-on that is suspended with the account's plans.
func (p *player) waitsForPlan(s *service) bool {
	const kind = "plan"
	if !s.addOn() || slices.Max(p.plans[1:]) == 0 { // no plan is stopped
		return false
	}
	held := []addon.Service{{Offering: &tariff.Offering{RequiresService: kind, IntoDebt: s.plan.IntoDebt}}}
	for i, plan := range planStates {
		if p.plans[i] > 0 {
			plan.Offering = &tariff.Offering{Service: kind}
			held = append(held, plan)
		}
	}
	return len(addon.Suspended(held)) > 0
}

func (p *player) funds() money.Amount { return p.balance + p.account.credit() }

// needsFunds reports whether a service depends on the account's funds. A wave makes lasting credit a fixed limit only
// for a plan that charges into debt.
func (p *player) needsFunds(s *service) bool {
	return p.account.Prepaid || p.account.credit() > 0 && s.plan.IntoDebt != ""
}

// renew charges all that is due, or nothing.
func (p *player) renew(s *service) {
	due, ok := s.plan.Due(s.state)
	if !s.lapsed && (!ok || due > p.now) || s.refused && p.balance <= s.refusedAt && p.now != s.retry {
		return
	}
	next := s.state.Clone()
	var few [2]contract.Charge
	bill := p.take(s, next, few[:0])
	if s.lapsed {
		s.plan.Resume(next, p.now)
		bill = p.take(s, next, bill)
	}
	var price money.Amount
	for i := range bill {
		price += netOf(&bill[i])
	}
	s.lapsed = len(bill) > 0 && p.needsFunds(s) && !s.plan.Pays(p.funds(), price)
	s.refused, s.refusedAt = s.lapsed, p.balance
	if s.lapsed {
		s.plan.Lapse(s.state, p.now)
		s.retry, _ = s.plan.Affordable(s.state, nil, p.funds(), p.now)
		return
	}
	s.state = next
	p.note(bill, nil)
}

func (p *player) take(s *service, state *contract.State, bill []contract.Charge) []contract.Charge {
	for {
		c, due, err := s.plan.Next(state, nil, p.now)
		if p.note(nil, err); !due {
			return bill
		}
		s.plan.Take(state, &c)
		bill = append(bill, c)
	}
}

func (p *player) noteUnpaid(s *service) {
	unpaid := p.needsFunds(s) && s.running() && !s.stopped && (s.lapsed || s.plan.StopsAt(p.funds()))
	last := len(s.unpaid) - 1
	switch was := last >= 0 && s.unpaid[last].until > p.now; {
	case unpaid && !was:
		s.unpaid = append(s.unpaid, interval{p.now, s.until + slack})
	case was && !unpaid && !s.ended:
		s.unpaid[last].until = p.now
	}
}

// wake returns the next instant at which something happens to the service without a change of the balance.
func (s *service) wake(now int64) int64 {
	next := int64(never)
	later := func(at int64, ok bool) {
		if ok && at > now {
			next = min(next, at)
		}
	}
	later(s.from, true)
	later(s.until, true)
	if !s.running() {
		return next
	}
	for _, x := range s.stops {
		later(x.from, true)
		later(x.until, true)
	}
	switch {
	case s.stopped:
		later(s.state.PausedDaysDue())
	case s.lapsed:
		later(s.retry, true)
	default:
		later(s.plan.Due(s.state))
	}
	return next
}
