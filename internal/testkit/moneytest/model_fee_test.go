package moneytest

import (
	"cmp"
	"time"
)

// runningFee is one recurring fee of a service.
type runningFee struct {
	*recurring
	plan   *plan
	origin instant // of its anniversaries
	next   instant // from which it is not charged
	byDays bool    // its next charge counts days, also without proration
	over   bool    // it has left the plan, and only its paid period runs on
	paid   *charge // in advance

	pausedSince instant // the first of its paid days that a pause has not given back yet, or zero
}

// period returns the start of the period around an instant, and of the next one.
func (f *runningFee) period(at instant) (first, next instant) {
	if f.daily() {
		return f.dayStart(at), f.dayStart(at) + oneDay
	}
	at, origin := f.dayStart(at), f.origin
	if f.firstDay > 0 {
		origin = dayOf(time.Date(2027, time.January, f.firstDay, 0, 0, 0, 0, time.UTC)).start()
	}
	months := 0
	for origin.plusMonths(months+f.months) <= at {
		months += f.months
	}
	return origin.plusMonths(months), origin.plusMonths(months + f.months)
}

// dayStart is the start of the fee's day that an instant counts for. By anniversary, that is the origin's time of day on
// the instant's date. Only a daily fee keeps its hours.
func (f *runningFee) dayStart(at instant) instant {
	if f.firstDay > 0 {
		return at.day().start()
	}
	if !f.daily() {
		return at.day().start() + f.origin - f.origin.day().start()
	}
	return at - (at-f.origin)%oneDay
}

// dayOn is the start of the fee's day that begins on a date.
func (f *runningFee) dayOn(d day) instant { return f.dayStart((d + 1).start() - 1) }

// days counts the days between the starts of two days.
func (f *runningFee) days(from, until instant) int64 {
	if f.proration != fixed30 {
		return int64((until - from) / oneDay)
	}
	first, next := f.period(from)
	position := func(i instant) int64 { // the 31st is the 30th
		year, month, date := i.day().time().Date()
		if (i.day() + 1).time().Day() == 1 { // a short month's last day stands for the day on which periods begin
			date = max(date, first.day().time().Day(), next.day().time().Day())
		}
		return int64(year*360 + int(month)*30 + min(date, 30))
	}
	return position(until) - position(from)
}

// worth is the value of a charge's days from an instant on.
func (f *runningFee) worth(c *charge, from instant) amount {
	left := c.unused()
	if left.value == 0 {
		return 0
	}
	return f.plan.currency.share(left.value, f.days(max(from, left.begin), c.end), f.days(left.begin, c.end), true)
}

// due is when the fee is charged next.
func (f *runningFee) due() instant {
	if _, next := f.period(f.next); f.arrears {
		return next
	}
	return f.next
}

// yearly is the list price of a year, by which plans are compared.
func (f *recurring) yearly() amount { return f.price * f.perYear() }

func (f *recurring) daily() bool { return f != nil && f.months == 0 }

func (f *recurring) perYear() amount {
	if f.shares {
		return 12
	}
	if f.daily() {
		return 365
	}
	return amount(12 / f.months)
}

// chargeFee charges a fee from where it stopped until the start of a day in the same period.
func (s *service) chargeFee(f *runningFee, until instant) *charge {
	first, next := f.period(f.next)
	price, begin := f.ofDay(f.price, f.next), f.dayStart(f.next)
	days, of := int64(1), int64(1)
	if f.proration != none || f.byDays || until < next {
		days, of = f.days(begin, until), f.days(first, next)
		price = f.plan.currency.share(price, days, of, true)
	}
	c := s.newFee(f, f.recurring, s.lessPersonal(f, s.discounted(f, price), days, of), begin, until)
	s.lastFees[f.plan.id()+f.name].price = price
	if f.arrears { // its line ends when it is charged
		c.accrued, c.from, c.until = true, f.next.day(), (min(until, s.owner.now)-1).day()+1
	}
	f.next, f.byDays = until, until < next
	return c
}

// newFee writes a fee. A carried amount pays it first.
func (s *service) newFee(f *runningFee, terms *recurring, value amount, begin, end instant) *charge {
	counted := min(s.carried, value)
	s.carried -= counted
	key, today := f.plan.id()+terms.name, s.owner.today
	twice := s.lastFees[key] != nil && today-s.lastFees[key].on <= 1
	if counted > 0 {
		s.countedOn = today
	}
	mixed := s.countedOn == today && (s.deal != nil || len(s.personal) > 0)
	c := &charge{kind: fee, plan: f.plan, terms: terms, part: terms.name, value: value, exact: value - counted, begin: begin, end: end,
		from: s.owner.today, until: (end - 1).day() + 1}
	s.lastFees[key] = &lastFee{value: value, on: today, blurred: twice || mixed, charge: c, previous: s.lastFees[key]}
	if value != 0 {
		s.write(c)
	}
	return c
}

// refundFee refunds the paid days from an instant on, as far as money paid for them. The rest is carried over.
func (s *service) refundFee(f *runningFee, from instant) *charge {
	paid := f.paid
	if f.paid, f.pausedSince = nil, 0; paid == nil || paid.end <= from {
		return nil
	}
	value := f.worth(paid, from)
	c := &charge{kind: refund, plan: f.plan, terms: paid.terms, part: paid.part, value: value, exact: -min(value, paid.unused().cash),
		begin: from, end: paid.end, from: s.owner.today, until: paid.until, reduces: paid}
	if s.withheld += value + c.exact; c.exact != 0 {
		s.write(c)
	}
	return c
}

// refundPaused gives back the days of a pause before the start of a day. The later days stay paid.
func (s *service) refundPaused(f *runningFee, until instant) {
	paid, since := f.paid, f.pausedSince
	if f.pausedSince = 0; since == 0 {
		return
	}
	until = min(until, paid.end)
	left := paid.unused()
	all, paused := f.days(left.begin, paid.end), f.days(since, until)
	value := f.plan.currency.share(left.value, paused, all, true)
	c := &charge{kind: refund, plan: f.plan, terms: paid.terms, part: paid.part, value: value, exact: -min(value, left.cash),
		begin: since, end: until, from: s.owner.today, until: paid.until, reduces: paid, paused: true}
	if s.withheld += value + c.exact; c.exact != 0 {
		s.write(c)
	}
	rest := f.plan.currency.share(left.value-value, f.days(until, paid.end), max(all-paused, 1), true)
	paid.rest = &paidDays{begin: until, value: rest, cash: min(rest, left.cash+c.exact)}
	c.rest = paid.rest
}

// paidDays are the days of a fee from an instant on, with their value and the part of it that money has paid.
type paidDays struct {
	begin       instant
	value, cash amount
}

// unused returns a fee's days since its last pause, or else all of them.
func (c *charge) unused() paidDays { return *cmp.Or(c.rest, &paidDays{c.begin, c.value, c.exact}) }

// chargeUsedDays charges a fee in arrears for the days before that of an instant.
func (s *service) chargeUsedDays(f *runningFee, at instant) *charge {
	if today := f.dayStart(at); f.arrears && !f.over && !s.paused && f.dayStart(f.next) < today {
		return s.chargeFee(f, today)
	}
	return nil
}

// accrues reports whether the fee is in arrears, and has begun days that are not charged.
func (s *service) accrues(f *runningFee) bool {
	return f.arrears && !f.over && !s.paused && f.next <= s.owner.now
}
