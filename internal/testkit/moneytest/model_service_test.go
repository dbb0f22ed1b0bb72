package moneytest

import (
	"cmp"
	"fmt"
	"slices"
)

// service is the model of a subscription in its region. It knows nothing of invoices, and only writes charges.
type service struct {
	id, login string
	owner     *account
	sold      instant
	plan      *plan
	fees      []*runningFee
	carried   amount // from days that were paid under another plan
	withheld  amount // of refunds; it is carried over once all fees are settled
	paused    bool   // by a pause of its own, or with the plan that it requires
	lapsed    bool   // for lack of prepaid money
	inDebt    bool   // it is stopped, and its fees go on
	pause     *pause // running or scheduled
	waiting   *waitingChange
	setUpDue  bool
	terms     []term
	deal      *promotion              // of its present plan, or nil
	codes     []string                // of the promotions that it has had
	promoted  map[promotedFee]instant // when each promotion ends for each fee, also of earlier plans
	peak      peak
	personal  []personalDiscount
	countedOn day                 // when a carried amount last paid a fee
	lastFees  map[string]*lastFee // by plan and name
	planSince instant
	freeSetUp bool // the provider has decided its last plan change

	beforeMove  *service // as it was before that change
	unpaidSince instant  // of its present lapse
	disturbed   bool     // that lapse has had a pause
}

// term is a contract's minimum term, with its fee for leaving before the last day.
type term struct {
	fee           amount
	lastDay       day
	waivedThrough day
	signed        day
	steps         int // the months in which the fee falls to zero, if it does
}

// feeOn is the fee for the months whose last day has not come.
func (t term) feeOn(d day, money currency) amount {
	if t.steps == 0 {
		return t.fee
	}
	var left int64
	for month := 1; month <= t.steps; month++ {
		left += int64(count(d < t.signed.plusMonths(month)-1))
	}
	return money.floor(t.fee * amount(left) / amount(t.steps))
}

// exitFee is the highest fee of the terms that a termination cuts short.
func (s *service) exitFee(today day) (most amount) {
	for _, t := range s.terms {
		if today < t.lastDay && today > t.waivedThrough && !s.priceHasRisen(today) {
			most = max(most, t.feeOn(today, s.owner.currency))
		}
	}
	return most
}

// pause is without service from one day until another, which is zero if the pause has no end.
type pause struct {
	id          string
	from, until day
}

// onHold reports whether a pause of the service's own is running.
func (s *service) onHold() bool { return s.pause != nil && s.pause.from <= s.owner.today }

func (a *account) nextServiceID() string { return fmt.Sprintf("%s-%02d", a.id, a.sales+1) }

// sell starts a service. Without proration, the first part of a period costs the whole.
func (a *account) sell(p *plan, deal *promotion) *service {
	s := a.newService(a.nextServiceID(), p, deal)
	s.renew()
	return s
}

// newService adds a service that has not been charged yet.
func (a *account) newService(id string, p *plan, deal *promotion) *service {
	s := &service{id: id, login: a.nextServiceID(), owner: a, sold: a.now, peak: peak{since: a.today},
		promoted: map[promotedFee]instant{}, lastFees: map[string]*lastFee{}}
	a.hasRandomID = a.hasRandomID || id != s.login
	a.services, a.sales = append(a.services, s), a.sales+1
	s.take(p, deal)
	for _, terms := range p.feesOn(a.today) {
		s.fees = append(s.fees, &runningFee{recurring: terms, plan: p, origin: a.now, next: a.now})
	}
	return s
}

// take begins a plan. It ends the promotion of the plan before.
func (s *service) take(p *plan, deal *promotion) {
	s.plan, s.deal, s.setUpDue = p, cmp.Or(deal, p.discount), p.setUp > 0
	s.planSince = s.owner.now
}

// feesOn follows the plan's versions from the day of the purchase, until one is grandfathered.
func (s *service) feesOn(d day) []*recurring {
	bought := s.planSince.day()
	for _, v := range s.plan.versions {
		if held := max(v.from, bought); v.grandfathered && held <= d && s.plan.versionOn(held).from == v.from {
			return v.fees
		}
	}
	return s.plan.feesOn(d)
}

func (s *service) write(c *charge) {
	if c.service, c.code = s.id, c.plan.code; c.terms != nil {
		c.divide()
	}
	s.owner.written = append(s.owner.written, c)
}

// writeOnce writes a charge of today, and returns its amount.
func (s *service) writeOnce(kind chargeKind, component string, exact amount) amount {
	s.write(&charge{kind: kind, plan: s.plan, part: component, exact: exact, from: s.owner.today, until: s.owner.today + 1})
	return exact
}

// lastMinutes is how long before the end of a period its paused days are given back.
const lastMinutes = 30

// nextEvent is the first instant at which a fee falls due, unless that is after another one.
func (s *service) nextEvent(latest instant) instant {
	if s.waiting != nil {
		latest = min(latest, s.waiting.at)
	}
	for _, f := range s.fees {
		if !s.paused && !s.lapsed && !f.over {
			latest = min(latest, f.due())
		}
		if f.pausedSince != 0 {
			latest = min(latest, f.paid.end-lastMinutes)
		}
	}
	return latest
}

// serve does what is due in the region. A pause comes before a renewal, so a period that begins with one is not charged.
// An add-on ends with the last service that it requires, and is paused while all of those are.
func (a *account) serve() {
	for _, s := range slices.SortedStableFunc(slices.Values(a.services), func(x, y *service) int { return x.plan.depth() - y.plan.depth() }) {
		if s.pause != nil && s.pause.until == a.today {
			s.pause = nil
		}
		if w := s.waiting; w != nil && w.at == a.now {
			s.waiting = nil
			s.changeBy(w.imposed, w.plan, nil)
		}
		if s.chargeArrears(); a.now == a.today.start() {
			s.adoptVersion()
		}
		bases := slices.DeleteFunc(slices.Clone(a.services), func(x *service) bool { return x.plan != s.plan.requires })
		usable := s.plan.requires == nil || slices.ContainsFunc(bases, func(x *service) bool { return !x.paused })
		switch stopped := s.onHold() || !usable; {
		case s.plan.requires != nil && len(bases) == 0:
			s.end()
			continue
		case stopped && !s.paused:
			s.suspend()
		case !stopped && s.paused:
			s.resume()
		}
		s.refundEndingPeriods()
		if s.renew(); a.now == a.today.firstOfMonth().start() {
			a.written = append(a.written, s.endPeriod(a.today)...)
		}
	}
}

// depth is the length of the chain of plans that a plan requires.
func (p *plan) depth() int {
	if p.requires == nil {
		return 0
	}
	return 1 + p.requires.depth()
}

func (s *service) chargeArrears() {
	for _, f := range s.fees {
		if s.accrues(f) && f.due() <= s.owner.now {
			s.chargeFee(f, f.due())
		}
	}
}

// renew charges the set-up and the fees in advance that are due.
func (s *service) renew() {
	if s.lapses() {
		return
	}
	if s.setUpDue && !s.paused {
		s.setUpDue = false
		s.writeOnce(oneTime, "set-up", s.promotedSetUp()*amount(count(!s.freeSetUp)))
	}
	// A carried amount first pays the fees that are not refundable.
	unrefundableFirst := func(x, y *runningFee) int { return cmp.Compare(count(x.cancel != none), count(y.cancel != none)) }
	fees := slices.Clone(s.fees)
	if s.carried > 0 {
		slices.SortStableFunc(fees, unrefundableFirst)
	}
	for _, f := range fees {
		if _, next := f.period(f.next); !s.paused && !f.over && !f.arrears && f.next <= s.owner.now {
			f.paid = s.chargeFee(f, next)
		}
	}
	s.noteDebt()
}

// suspend settles each fee so that today is the first day that costs nothing.
func (s *service) suspend() {
	for _, f := range s.fees {
		s.chargeUsedDays(f, s.owner.now)
		if today := f.dayStart(s.owner.now); f.paid != nil && f.paid.end > today && f.paid.unused().value > 0 && !s.plan.whole {
			f.pausedSince = today
		}
	}
	s.disturbed = s.unpaidSince != 0
	if forDebt := s.pause != nil && s.pause.until == 0; forDebt && s.owner.prepaid && !s.disturbed {
		s.unpaidSince = s.owner.now
	}
	s.paused = true
}

// refundEndingPeriods gives back the paused days of the periods that end during a pause.
func (s *service) refundEndingPeriods() {
	for _, f := range s.fees {
		if f.pausedSince != 0 && s.owner.now >= f.paid.end-lastMinutes {
			s.refundPaused(f, f.paid.end)
		}
	}
	s.carried, s.withheld = s.carried+s.withheld, 0
}

func (s *service) resume() {
	for _, f := range s.fees {
		s.refundPaused(f, f.dayStart(s.owner.now))
	}
	s.carried, s.withheld = s.carried+s.withheld, 0
	s.paused, s.lapsed = false, false
	s.waiveRest()
	if !s.lapses() {
		s.restartFees()
	}
}

// restartFees charges the rest of each period by days.
func (s *service) restartFees() {
	for _, f := range s.fees {
		if f.next <= s.owner.now {
			f.next, f.byDays = s.owner.now, true
		}
	}
}

// end terminates the service. Its last day counts as used.
func (s *service) end() {
	a := s.owner
	for _, f := range s.fees {
		switch tomorrow := f.dayStart(a.now) + oneDay; {
		case f.pausedSince != 0 && f.paid.terms.cancel == none:
			s.refundPaused(f, f.dayStart(a.now))
		case f.pausedSince != 0:
			s.refundFee(f, f.pausedSince)
		case s.accrues(f) && f.proration == none:
			s.chargeFee(f, f.due())
		case s.accrues(f):
			s.chargeFee(f, tomorrow)
		case f.paid == nil || f.paid.end <= tomorrow:
		case f.paid.terms.cancel == unused:
			s.refundFee(f, tomorrow)
		case f.paid.terms.cancel == full:
			s.refundFee(f, f.paid.begin)
		}
	}
	a.written = append(a.written, s.endPeriod(a.today+1)...)
	a.services = slices.DeleteFunc(a.services, func(x *service) bool { return x == s })
}
