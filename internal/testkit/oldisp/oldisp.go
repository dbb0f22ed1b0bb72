// Package oldisp is a small model of a prepaid ISP's old billing system, with invented customers. It shares no code with
// Meridian, so tests can compare a takeover with it. Amounts are in cents.
package oldisp

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// Way is how the system charges. In each, no fee is charged while a line is frozen, and none when it returns.
type Way string

// The ways of charging.
const (
	Calendar Way = "calendar" // the whole fee for each calendar month, as soon as the balance has it
	Daily    Way = "daily"    // each day's share of the fee, as soon as the balance has it
	Debt     Way = "debt"     // the whole fee on the 1st; the line is off while the balance is negative
)

// Plans. Customers change among the first three, and to Newest once that is offered.
const (
	Newest = "newest"
	AddOn  = "tv"
)

// Prices returns the monthly price of each plan.
func Prices() map[string]int64 {
	return map[string]int64{"basic": 25000, "home": 31000, "max": 44900, Newest: 50000, AddOn: 6000}
}

func oldPlans() []string { return []string{"basic", "home", "max"} }

// habit is how a customer pays.
type habit int

const (
	punctual habit = iota
	late
	scarce // pays small sums, and not in every month
	lapsing
	habits
)

// Account is a customer with one line.
type Account struct {
	Login   string
	Balance int64
	Plan    string
	Next    string // the plan from the next 1st on
	HasTV   bool
	Frozen  bool

	habit        habit
	paid, paidTV bool      // for the running month or day
	paidUntil    time.Time // of the line
	paidTVUntil  time.Time
}

// Branch is the system with its customers.
type Branch struct {
	Name     string
	Way      Way
	Accounts []*Account
	Today    time.Time // its midnight
	// SellsNewest says that plan changes go to the plan Newest.
	SellsNewest bool

	began time.Time
	dice  *rand.Rand
	rows  map[string][][]any // of the history, by table
}

// EventKind is what a customer does.
type EventKind int

// Kinds of events.
const (
	Pays EventKind = iota
	Freezes
	Returns
	Orders // another plan, from the next 1st on
)

// Event is something that a customer has done at noon.
type Event struct {
	Account *Account
	Kind    EventKind
	Amount  int64
}

// New returns a branch whose history begins at a midnight that is the 1st of a month. That day's fees are charged.
func New(name string, way Way, accounts int, seed uint64, first time.Time) *Branch {
	b := &Branch{Name: name, Way: way, Today: first.AddDate(0, 0, -1), began: first, rows: map[string][][]any{}}
	b.dice = rand.New(rand.NewPCG(seed, seed)) //nolint:gosec // the branch must repeat
	for n := range accounts {
		a := &Account{Login: fmt.Sprint(name, n+1), Plan: oldPlans()[n%3], HasTV: n%5 < 2, habit: habit(n) % habits}
		b.Accounts = append(b.Accounts, a)
		b.pay(a, first.Add(-time.Hour), a.monthly())
		b.record("service_history", a.Login, first.AddDate(-1, 0, 0), a.Plan, "active")
	}
	b.Midnight()
	return b
}

func (a *Account) monthly() int64 {
	if a.HasTV {
		return Prices()[a.Plan] + Prices()[AddOn]
	}
	return Prices()[a.Plan]
}

// Online reports whether a line is served now.
func (b *Branch) Online(a *Account) bool { return !a.Frozen && a.paid && a.Balance >= 0 }

// Midnight begins the next day.
func (b *Branch) Midnight() {
	b.Today = b.Today.AddDate(0, 0, 1)
	first := b.Today.Day() == 1
	for _, a := range b.Accounts {
		if first && a.Next != "" {
			a.Plan, a.Next = a.Next, ""
			b.record("service_history", a.Login, b.Today.Add(time.Minute), a.Plan, "")
		}
		if first || b.Way == Daily {
			a.paid, a.paidTV = false, false
			b.charge(a, b.Today)
		}
	}
}

func (b *Branch) periodEnd() time.Time {
	if b.Way == Daily {
		return b.Today.AddDate(0, 0, 1)
	}
	return b.Today.AddDate(0, 1, 1-b.Today.Day())
}

// fee is what a plan costs for the running month or day.
func (b *Branch) fee(plan string) int64 {
	price := Prices()[plan]
	if b.Way != Daily {
		return price
	}
	day, days := int64(b.Today.Day()), int64(b.Today.AddDate(0, 1, -b.Today.Day()).Day())
	upTo := func(day int64) int64 { return (2*price*day + days) / (2 * days) }
	return upTo(day) - upTo(day-1)
}

// charge takes the fees that the running period still lacks. Television is charged only with its line.
func (b *Branch) charge(a *Account, at time.Time) {
	take := func(service, plan string) bool {
		fee := b.fee(plan)
		if a.Frozen || b.Way != Debt && a.Balance < fee {
			return false
		}
		a.Balance -= fee
		b.record("charges", len(b.rows["charges"])+1, a.Login, service, at, cents(fee))
		return true
	}
	if !a.paid && take(a.Login, a.Plan) {
		a.paid, a.paidUntil = true, b.periodEnd()
	}
	if a.HasTV && a.paid && !a.paidTV && take(a.Login+"-tv", AddOn) {
		a.paidTV, a.paidTVUntil = true, b.periodEnd()
	}
}

func (b *Branch) pay(a *Account, at time.Time, amount int64) {
	a.Balance += amount
	b.record("payments", len(b.rows["payments"])+1, a.Login, at, cents(amount), "cash")
}

// Noon lets the customers act, which they do on five days of a month. Those who are then online have a session.
func (b *Branch) Noon() (events []Event) {
	noon := b.Today.Add(12 * time.Hour)
	for _, a := range b.Accounts {
		if e, ok := b.decide(a); ok {
			b.do(e, noon)
			events = append(events, e)
		}
		if b.Online(a) && b.dice.IntN(3) == 0 {
			b.record("sessions", a.Login, noon.Add(time.Hour), noon.Add(9*time.Hour))
		}
	}
	return events
}

func (b *Branch) decide(a *Account) (e Event, ok bool) {
	day, last := b.Today.Day(), b.Today.AddDate(0, 0, 1).Day() == 1
	if day != 6 && day != 14 && day != 21 && day != 27 && !last {
		return e, false
	}
	e.Account = a
	running := b.Online(a) && a.paidTV == a.HasTV
	switch luck := b.dice.IntN(40); {
	case a.Frozen:
		e.Kind = Returns
		return e, luck < 12
	case luck == 0 && running:
		e.Kind = Freezes
		return e, true
	case luck < 8 && day == 21 && a.Plan != Newest:
		e.Kind = Orders
		return e, true
	}
	e.Amount = b.payment(a, day)
	return e, e.Amount > 0
}

func (b *Branch) payment(a *Account, day int) int64 {
	const margin = 20000 // covers a change to a dearer plan
	lacking := max(-a.Balance, 0)
	switch {
	case a.habit == punctual && day == 27:
		return max(2*a.monthly()+margin-a.Balance, 0)
	case a.habit == late && !b.Online(a) && (day == 6 || day == 14) && b.dice.IntN(4) > 0:
		return max(lacking, a.monthly())
	case a.habit == scarce && b.dice.IntN(3) == 0:
		return 10000 * (1 + b.dice.Int64N(3))
	case a.habit == lapsing && day == 14 && b.Today.Month()%4 == 0:
		return lacking + a.monthly()
	}
	return 0
}

func (b *Branch) do(e Event, at time.Time) {
	switch a := e.Account; e.Kind {
	case Pays:
		b.pay(a, at, e.Amount)
		b.charge(a, at)
	case Freezes:
		a.Frozen = true
		b.record("service_history", a.Login, at, "", "paused")
	case Returns:
		a.Frozen, a.paid, a.paidTV = false, true, a.HasTV
		a.paidUntil, a.paidTVUntil = b.periodEnd(), b.periodEnd()
		b.record("service_history", a.Login, at, "", "active")
	case Orders:
		for a.Next = Newest; !b.SellsNewest && (a.Next == Newest || a.Next == a.Plan); {
			a.Next = oldPlans()[b.dice.IntN(3)]
		}
	}
}
