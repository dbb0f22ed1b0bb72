// Package contract decides what a subscription owes for having an offering, apart
// from usage: one-time and recurring charges, their parts when it begins, changes
// or ends within a period, what is given back, and what promotions take off.
//
// It owns the contract's state: where each component's periods stand, and which
// promotions were used. It pays nothing and knows no balances: Next says what
// falls due, Take notes that it was executed, so that whoever pays can decline.
// Each charge has a key (component, start) that never comes twice for one
// subscription. What usage costs is rating's, what pays is charging's.
package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Plan is an offering version with the plan that counts its days and windows.
type Plan struct {
	*tariff.Offering
	Rating *rating.Plan

	Before rating.Before // the old rules that apply

	Since  int64 // from when this version is in force; read only of Coming
	Coming *Plan // the version that will replace this one, for forecasts; nil = none is known

	previous  *Plan // see Follow
	successor *Plan // of a version that has been replaced
}

// State is what a contract has come to. Times are Unix seconds. The zero value is
// a contract that nobody has activated.
type State struct {
	Activated int64 // 0 = not yet
	Since     int64 // from when tenure counts; 0 = from the activation
	Bought    int64 // when the offering in force was activated: its one-time charges are of then
	Once      int   // how many of them were executed
	Paused    int64 // from when nothing is served and nothing more becomes due; 0 = it goes on
	Ended     int64 // 0 = not
	Rest      int64 // until when offerings before this one were paid for, without parts
	Parts     []Part
	Uses      []Use
	Promotion string // that was sold with the offering in force: see tariff.Offer

	// These are kept from feature level 8 on.
	Version uint32       // of the offering, whose fees Parts are; 0 = not known
	Carry   money.Amount // the value of unused days that counts towards the next fees
	Former  []Former
}

// Part is where a recurring component stands.
type Part struct {
	Component string
	Anchor    int64 // from where anniversaries are counted
	Next      int64 // begin of what is not charged yet

	// The newest charge in advance: what it was for, and what was paid. In arrears To is the
	// newest Next that a charge's end or Begun has told.
	From, To int64
	Paid     money.Amount
	Counted  money.Amount // the part of Paid that came from State.Carry, and so is never refunded
	Listed   money.Amount // the list price at which it was charged, if it is not refundable and a version has another

	Interrupted Interruption // see Suspend
}

// Use is how often a promotion was used for a component.
type Use struct {
	Promotion string
	Component string
	Periods   int64        // charges that it was there for
	Times     int64        // charges that it made less
	Given     money.Amount // off them, of a promotion with a budget for each customer
	Ends      int64        // the end of its last period; 0 = not known, so that Periods decides
}

// MaxUses bounds what is remembered of promotions; the oldest is forgotten first.
const MaxUses = 128

// Kind is what a charge is for.
type Kind uint8

// Kinds of charges.
const (
	OneTime Kind = iota + 1
	Fee          // of a recurring component
	Credit       // given back of a fee that was paid in advance
	Carried      // the value of a fee's unused days, which goes to State.Carry; no money moves

	PauseBegins // notes from when the paid days of a fee are paused
	PauseEnds   // notes from when they run again; Price is the value of the days that are left
)

// Charge is one thing that is due.
type Charge struct {
	Kind      Kind
	Component string
	From, To  int64 // what it is for; a one-time charge: the activation
	Due       int64
	Days, Of  int64        // From to To are Days of the Of days that the whole price is for
	Price     money.Amount // of the stretch
	Amount    money.Amount // after promotions; of a credit, what is given back
	Off       []rating.Reduction
	Dry       []string // promotions, as "name (id)", that would have been there: nothing is left of their budget or times
	Waived    bool     // the free rest of a whole period
	Resumed   bool     // for days that a suspension had refunded, at the rate of the refund
	Paused    bool     // of a credit or a carried amount: it is for the paused days From to To, and the period goes on

	Counted  money.Amount // of the price after promotions, what State.Carry pays; Amount is the rest
	Withheld money.Amount // of a credit, the value of its days that is not refunded, because State.Carry had paid it
	Tapered  money.Amount // what a personal discount that is bound to the plan has taken off
	Arrears  bool         // a fee for days that have been used

	// Offering and Version are set if the charge is not by the version in force.
	Offering string
	Version  uint32

	former  int      // 1 + the index in State.Former; 0 = none
	counted []period // promotions of a limited number of periods that were there
	limited []string // promotions with a budget for each customer

	midPeriod bool // a fee that begins after the first day of its period
}

// NotGiven follows a promotion of Dry in what the charge's entry says.
const NotGiven = " not given: nothing is left of it here"

// Part tells whether the charge is for less than a period.
func (c *Charge) Part() bool { return c.Days != c.Of }

// MarksPause reports whether the charge only notes the start or the end of paused days.
func (c *Charge) MarksPause() bool { return c.Kind == PauseBegins || c.Kind == PauseEnds }

// Facts are what promotions ask about a customer.
type Facts struct {
	BirthMonth, BirthDay int      // 0 = not known
	Holds                []string // ids of the customer's offerings
	// Left tells what is left of a promotion's budget and times; nil = all.
	Left func(id string) (budget money.Amount, times int64)
	// Others are the contracts of the account's other subscriptions of the offering: what a
	// person may have of a promotion is for all of them together.
	Others []*State
	// Discounts are the service's personal ones.
	Discounts []Discount
	// Volume is what is left of the plan's allowances that follow a fee. It can cut a refund.
	Volume []Volume
	// Imported is the plan's version at the cut-over, at whose prices another billing system has charged; nil = none has.
	Imported *tariff.Offering

	next *nextPlan // that the contract is changing to
	took []rating.Reduction
}

// Take has a charge that is not paid yet count against what is left of promotions for
// those that are worked out after it.
func (f *Facts) Take(c *Charge) {
	if f != nil && f.Left != nil {
		f.took = append(f.took, c.Off...)
	}
}

// left is what is left of a promotion's budget and times after the charges taken.
func (f *Facts) left(id string) (budget money.Amount, times int64) {
	budget, times = f.Left(id)
	for i := range f.took {
		if f.took[i].Promotion == id {
			budget, times = budget-f.took[i].Amount, times-1
		}
	}
	return budget, times
}

// dry tells whether nothing is left of a promotion that has a budget or a count. Less than unit is nothing.
func (f *Facts) dry(x *tariff.Promotion, unit money.Amount) bool {
	if f == nil || f.Left == nil || x.Budget == 0 && x.Count == 0 {
		return false
	}
	budget, times := f.left(x.ID)
	return x.Budget > 0 && budget < unit || x.Count > 0 && times <= 0
}

// Clone copies the state: what is tried on the copy leaves the original as it is.
func (s *State) Clone() *State {
	out := *s
	out.Parts = append([]Part(nil), s.Parts...)
	out.Uses = append([]Use(nil), s.Uses...)
	out.Former = append([]Former(nil), s.Former...)
	return &out
}

// PaidUntil is the end of what is paid in advance by all components that are paid
// so, 0 when none is.
func (s *State) PaidUntil(p *Plan) int64 {
	until := int64(0)
	p = p.current(s)
	for i := range p.Recurring {
		if p.Recurring[i].Due == tariff.Arrears {
			continue
		}
		x := s.part(p.Recurring[i].Name)
		if x == nil || x.Next == 0 || x.To < x.Next { // nothing was paid
			return 0
		}
		if until == 0 || x.Next < until {
			until = x.Next
		}
	}
	return until
}

// Over is the first end of a period that has begun: of what is paid in advance by all components
// that are paid so, or of what a fee in arrears is counted for; 0 when there is none.
func (s *State) Over(p *Plan) int64 {
	over := s.PaidUntil(p)
	p = p.current(s)
	for i := range p.Recurring {
		r := &p.Recurring[i]
		if x := s.part(r.Name); x != nil && r.Due == tariff.Arrears {
			if end := p.span(r, x).until; over == 0 || end < over {
				over = end
			}
		}
	}
	return over
}

func (s *State) part(component string) *Part {
	for i := range s.Parts {
		if s.Parts[i].Component == component {
			return &s.Parts[i]
		}
	}
	return nil
}

func (p *Plan) recurring(name string) *tariff.Recurring {
	for i := range p.Recurring {
		if p.Recurring[i].Name == name {
			return &p.Recurring[i]
		}
	}
	return nil
}

// clock counts a component's days. Its periods begin at midnight in the offering's zone or, by anniversary, at the
// time of day of the anchor.
type clock struct {
	p      zone
	second int64
	start  int64 // day number of the anchor
	dates  bool  // an instant belongs to the day that has its date, also before that time of day
}

func (p *Plan) clock(r *tariff.Recurring, anchor int64) clock {
	c := newClock(p.Rating, r.Anchor, anchor)
	c.dates = c.second != 0 && !p.Before.DaysByHour && !daily(r)
	return c
}

func daily(r *tariff.Recurring) bool { return r.Every == tariff.Period{Unit: tariff.Day, Count: 1} }

func newClock(z zone, kind tariff.Anchor, anchor int64) clock {
	day, second := z.Local(anchor)
	if kind == tariff.Calendar {
		second = 0
	}
	return clock{p: z, second: second, start: day}
}

// day is the number of the day that an instant lies in.
func (c clock) day(t int64) int64 {
	date, second := c.p.Local(t)
	day := date
	if second < c.second {
		day--
	}
	if c.instant(day+1) <= t { // the hour that comes twice
		day++
	}
	if c.dates && c.instant(day) != t {
		return max(day, date)
	}
	return day
}

// used is the day number after the last day that a service has used if it ends at t.
func (c clock) used(t int64) int64 {
	if !c.dates {
		return c.begun(t)
	}
	date, _ := c.p.Local(t - 1)
	return date + 1
}

// begun is the day number after the last day that has begun before t.
func (c clock) begun(t int64) int64 {
	day := c.day(t)
	if c.instant(day) < t {
		day++
	}
	return day
}

func (c clock) instant(day int64) int64 { return c.p.Instant(day, c.second) }

// span is a stretch of a component's period.
type span struct {
	from, to    int64 // day numbers
	begin, next int64 // of the period
	until       int64 // instant of the end
	split       bool  // a new version ends it early, so it is charged by days
}

// span is what comes next of a part: to the end of its period.
func (p *Plan) span(r *tariff.Recurring, x *Part) span {
	c := p.clock(r, x.Anchor)
	from := c.day(x.Next)
	begin, next := rating.Billing(r, c.start, from)
	return span{from: from, to: next, begin: begin, next: next, until: c.instant(next)}
}

// price is a span's part of a price, in micro-units. Parts of a period sum to the whole price.
func (w *span) price(r *tariff.Recurring) (amount money.Amount, part, of int64, err error) {
	of = w.days(r, w.begin, w.next)
	if !prorates(r) {
		return r.Price, of, of, nil
	}
	upTo := func(day int64) int64 {
		n := of
		if day < w.next {
			n = min(w.days(r, w.begin, day), of)
		}
		sum, e := money.MulDiv(int64(r.Price), n, of, money.HalfEven)
		if e != nil {
			err = e
		}
		return sum
	}
	amount = money.Amount(upTo(w.to) - upTo(w.from))
	part = of - min(w.days(r, w.begin, w.from), of)
	if w.to < w.next {
		part -= of - min(w.days(r, w.begin, w.to), of)
	}
	return amount, part, of, err
}

// days counts days by a component's rule. Months of thirty days are of periods of
// months and years.
func (w *span) days(r *tariff.Recurring, from, to int64) int64 {
	if r.Every.Unit == tariff.Day || r.Every.Unit == tariff.Week {
		return to - from
	}
	return rating.Days(r.Proration, w.begin, w.next, from, to)
}
