package contract_test

import (
	"testing"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

const day = 86400

var t0 = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Unix()

// every is a fee in advance, by the day, of which the rest is given back; with whole
// periods only it is neither.
func every(name string, price money.Amount, days int, whole bool) tariff.Recurring {
	r := tariff.Recurring{Name: name, Price: price * money.Micro, Every: tariff.Period{Unit: tariff.Day, Count: days},
		Anchor: tariff.Anniversary, Proration: tariff.ActualDays, Cancel: tariff.PartCredit}
	if whole {
		r.Proration, r.Cancel = tariff.NoProrate, ""
	}
	return r
}

func planOf(t *testing.T, id string, fee tariff.Recurring) *contract.Plan {
	t.Helper()
	o := &tariff.Offering{ID: id, Version: 1, Name: "Offering", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
		Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Recurring: []tariff.Recurring{fee}}
	p, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	return &contract.Plan{Offering: o, Rating: p, Before: contract.BeforeLevel8}
}

// books takes what is due and keeps what the ledger has of it: nothing of what costs
// nothing.
type ledger struct{ feed.Fees }

func (b *ledger) run(t *testing.T, p *contract.Plan, s *contract.State, now int64) (sum money.Amount) {
	t.Helper()
	for {
		c, due, err := p.Next(s, &contract.Facts{}, now)
		if err != nil {
			t.Fatal(err)
		}
		if !due {
			return sum
		}
		p.Take(s, &c)
		sum += c.Amount
		if c.Amount != 0 {
			b.Charge(c.Component, c.From, c.To-c.From, c.Amount)
		}
	}
}

func (b *ledger) change(t *testing.T, from, to *contract.Plan, s *contract.State, at int64) {
	t.Helper()
	back, err := contract.Change(from, to, s, &contract.Facts{}, at)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range back {
		b.Credit(c.Component, c.From, c.Amount)
	}
}

func (b *ledger) restore(from, p *contract.Plan) contract.State {
	list, rest := make([]contract.Charged, len(b.Fees)), int64(0)
	for i, c := range b.Fees {
		list[i] = contract.Charged(c)
		if c.Component != p.Recurring[0].Name {
			rest = max(rest, from.PaidTo(list[i]))
		}
	}
	return p.Restore(list, rest)
}

// What the ledger says of a contract is enough to go on with it: the next fee falls due
// when it did, for as much, and an end gives back as much.
//
//	30.00 for 30 days from day 0, changed on day 20: 10.00 back, paid to day 20
//	60.00 for 30 days: days 20–30 cost 20.00; an end on day 25 gives 10.00 back
//	120.00 for a year of 360 days goes on to its end, whatever comes in its place
func TestRestoreAfterAChange(t *testing.T) {
	for _, c := range []struct {
		name     string
		from, to tariff.Recurring
		unpaid   bool // the new fee could not be paid
		due      int64
		back     money.Amount // by an end on day 25
		year     money.Amount // charged by day 360
	}{
		{"another name", every("fee", 30, 30, false), every("fee-b", 60, 30, false), false, 30, 10, 660},
		{"the same name", every("fee", 30, 30, false), every("fee", 60, 30, false), false, 30, 10, 660},
		{"the same name, not paid", every("fee", 30, 30, false), every("fee", 60, 30, false), true, 20, 0, 680},
		{"another name, not paid", every("fee", 30, 30, false), every("fee-b", 60, 30, false), true, 0, 0, 0},
		{"a year's fee, then a month's", every("fee", 120, 360, true), every("fee", 12, 30, true), false, 360, 0, 0},
		{"a year's fee, then a month's of another name", every("fee", 120, 360, true), every("month", 12, 30, true), false, 360, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			a, b := planOf(t, "a", c.from), planOf(t, "b", c.to)
			var books ledger
			var s contract.State
			a.Activate(&s, t0)
			books.run(t, a, &s, t0)
			books.change(t, a, b, &s, t0+20*day)
			if !c.unpaid {
				books.run(t, b, &s, t0+20*day)
			}
			r := books.restore(a, b)
			if c.unpaid && c.due == 0 {
				if _, due := b.Due(&r); due {
					t.Errorf("a contract of which nothing was charged has begun: %+v", r)
				}
				return
			}
			kept, _ := b.Due(&s)
			if due, _ := b.Due(&r); due != kept || (due-t0)/day != c.due {
				t.Errorf("due on day %d, kept %d, want %d", (due-t0)/day, (kept-t0)/day, c.due)
			}
			var other ledger
			for what, state := range map[string]contract.State{"kept": s, "restored": r} {
				end := state.Clone()
				list, err := b.Cancel(end, &contract.Facts{}, t0+25*day)
				sum := money.Amount(0)
				for _, x := range list {
					sum += x.Amount
				}
				if err != nil || sum != c.back*money.Micro {
					t.Errorf("%s: an end gives %s back, %v; want %s", what, sum, err, c.back*money.Micro)
				}
				if got := (&other).run(t, b, &state, t0+360*day-1); got != c.year*money.Micro {
					t.Errorf("%s: %s charged within the year, want %s", what, got, c.year*money.Micro)
				}
			}
		})
	}
}

// A fee by the day that changes to one that costs nothing: 10.00 are given back on day
// 20 and nothing stands in the ledger after that, so an end gives nothing back.
func TestRestoreAfterAChangeToNothing(t *testing.T) {
	a, b := planOf(t, "a", every("fee", 30, 30, false)), planOf(t, "b", every("fee", 0, 30, false))
	var books ledger
	var s contract.State
	a.Activate(&s, t0)
	books.run(t, a, &s, t0)
	books.change(t, a, b, &s, t0+20*day)
	books.run(t, b, &s, t0+20*day)
	r := books.restore(a, b)
	if list, err := b.Cancel(&r, &contract.Facts{}, t0+25*day); err != nil || len(list) != 0 {
		t.Errorf("given back: %+v, %v", list, err)
	}
}

// Two changes on one day: what is paid is the last offering's.
func TestRestoreAfterTwoChanges(t *testing.T) {
	a, b, c := planOf(t, "a", every("fee", 30, 30, false)), planOf(t, "b", every("fee", 60, 30, false)), planOf(t, "c", every("fee", 15, 30, false))
	var books ledger
	var s contract.State
	a.Activate(&s, t0)
	books.run(t, a, &s, t0)
	books.change(t, a, b, &s, t0+20*day)
	books.run(t, b, &s, t0+20*day)
	books.change(t, b, c, &s, t0+20*day)
	books.run(t, c, &s, t0+20*day) // 10 of 30 days: 5.00
	want := feed.Charged{Component: "fee", First: t0, Last: t0 + 20*day, Until: t0 + 30*day, Paid: 5 * money.Micro}
	if len(books.Fees) != 1 || books.Fees[0] != want {
		t.Errorf("charged %+v, want %+v", books.Fees, want)
	}
}

// Entries that do not say how long a fee is for: the period of the plan that is there.
func TestRestoreWithoutAnEnd(t *testing.T) {
	p := planOf(t, "a", every("fee", 30, 30, true))
	r := p.Restore([]contract.Charged{{Component: "fee", First: t0, Last: t0 + 60*day}}, 0)
	if due, ok := p.Due(&r); !ok || due != t0+90*day {
		t.Errorf("due on day %d", (due-t0)/day)
	}
}

// A fee of 30.00 for 30 days that is paid afterwards: before the first is charged the ledger
// says no more than from when it is counted. Of days 40 to 50, when nobody was served, nothing
// is owed: the periods of a fee that is not split begin anew on day 50, others end on day 60.
func TestRestoreOfArrears(t *testing.T) {
	for _, whole := range []bool{false, true} {
		fee := every("fee", 30, 30, whole)
		fee.Due, fee.Cancel = tariff.Arrears, ""
		p := planOf(t, "a", fee)
		var books ledger
		var s contract.State
		p.Activate(&s, t0)
		p.Begun(&s, books.Begin)
		second, paused, third, last := money.Amount(30), money.Amount(10), int64(60), money.Amount(10)
		if whole {
			paused, third, last = 30, 80, 30
		}
		for _, c := range []struct {
			at, due int64
			charged money.Amount // of what is due then
		}{{1, 30, 30}, {29, 30, 30}, {30, 60, second}, {55, third, last}} {
			if c.at == 55 {
				s.Pause(t0 + 40*day)
				if got := books.run(t, p, &s, t0+40*day); got != paused*money.Micro {
					t.Errorf("whole %t: %s for days 30 to 40, want %s", whole, got, paused*money.Micro)
				}
				p.Resume(&s, t0+50*day)
				p.Begun(&s, books.Begin)
			}
			books.run(t, p, &s, t0+c.at*day)
			r := books.restore(p, p)
			if due, ok := p.Due(&r); !ok || due != t0+c.due*day {
				t.Errorf("whole %t, day %d: due on day %d, want %d", whole, c.at, (due-t0)/day, c.due)
			}
			if got := (&ledger{}).run(t, p, &r, t0+c.due*day); got != c.charged*money.Micro {
				t.Errorf("whole %t, day %d: %s are due, want %s", whole, c.at, got, c.charged*money.Micro)
			}
			p.Begun(&s, func(component string, at int64) {
				t.Errorf("day %d: %s is told twice to begin on day %d", c.at, component, (at-t0)/day)
			})
		}
	}
}
