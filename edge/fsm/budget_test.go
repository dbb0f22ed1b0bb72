package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// dailyOff costs 10.00 a day, of which promotion p takes 4.00 as long as its limits let it.
func dailyOff(p tariff.Promotion) *tariff.Offering {
	o := flat()
	o.Recurring = tariff.EachDays(10*eur, 1)
	p.ID, p.Name, p.Kind, p.Amount = "spring", "Spring", tariff.Discount, 4*eur
	o.Promotions = []tariff.Promotion{p}
	return o
}

// slice grants this region a slice of a promotion's limit: totals.
func (r *region) slice(bucket string, unit journal.Unit, granted, reclaim, low int64) {
	r.t.Helper()
	account := feed.BudgetAccount("flat", "spring")
	r.feed(feed.KindLease, bucket, &feed.Lease{Bucket: bucket, Account: account, Unit: unit, Epoch: 1, Granted: granted, ReclaimTo: reclaim, LowWater: low})
}

// drawn writes what charges cost and what promotions' limits lost, in order.
func (r *region) drawn() string {
	var out []string
	for _, e := range r.entries {
		switch e.Kind {
		case journal.KindRecurring, journal.KindOwed:
			said := money.Amount(e.Amount).String()
			if strings.Contains(e.Detail, "not given") {
				said += " " + e.Detail
			}
			out = append(out, said)
		case journal.KindPromoted:
			out = append(out, fmt.Sprintf("%s -%d %s", e.Bucket[len("promotion/flat/spring/"):], e.Amount, e.Unit))
		case journal.KindReturned:
			out = append(out, fmt.Sprintf("returned %d", e.Amount))
		}
	}
	r.entries = nil
	return strings.Join(out, ", ")
}

// By hand: a slice of 9.00 pays 4.00 twice and 1.00 once; then the fee is whole and says
// so, until more is granted. Nothing of this asks whether the centre can be reached.
func TestABudgetIsGivenAsFarAsTheSliceGoes(t *testing.T) {
	budget := feed.BudgetBucket("flat", "spring")
	r := newRegion(t, 0, dailyOff(tariff.Promotion{Budget: 100 * eur}))
	r.slice(budget, "EUR", int64(9*eur), 0, int64(5*eur))
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.grant(100*eur, 0, 0)
	r.want("first day", r.drawn(), "6.00, budget -4000000 EUR")
	r.want("5.00 are left: not below the mark", len(r.wanted()), 0)
	r.days(1)
	r.want("second", r.drawn(), "6.00, budget -4000000 EUR")
	r.want("asked for twice the mark", r.wanted()[0], Wanted{Bucket: budget, Total: int64(18 * eur)})
	r.reloaded()
	r.days(3)
	dry := "10.00 Spring (spring) not given: nothing is left of it here"
	r.want("then", r.drawn(), "9.00, budget -1000000 EUR, "+dry+", "+dry)
	r.want("asked once", r.wanted()[0].Total, int64(18*eur))
	r.slice(budget, "EUR", int64(12*eur), 0, int64(5*eur))
	r.days(1)
	r.want("3.00 more", r.drawn(), "7.00, budget -3000000 EUR")
	r.want("asked anew, for more than before", r.wanted()[0].Total, int64(22*eur))
	r.slice(budget, "EUR", int64(20*eur), int64(5*eur), int64(5*eur))
	r.want("what is asked back comes at once", r.drawn(), "returned 5000000")
	r.want("nothing of it is the subscribers' to spend", r.s.Headroom()[0].Amount, int64(r.available()))
	r.reloaded()
}

// A count of three is three times, of whatever amount; charges of one bill share what is
// left.
func TestACountIsGivenThatOften(t *testing.T) {
	o := dailyOff(tariff.Promotion{Count: 100})
	second := o.Recurring[0]
	second.Name = "second"
	o.Recurring = append(o.Recurring, second)
	r := newRegion(t, 0, o)
	r.slice(feed.CountBucket("flat", "spring"), "events", 3, 0, 1)
	r.grant(100*eur, 0, 0)
	r.want("two fees of one day", r.drawn(), "6.00, count -1 events, 6.00, count -1 events")
	r.days(1)
	r.want("the third time, and no fourth", r.drawn(), "6.00, count -1 events, 10.00 Spring (spring) not given: nothing is left of it here")
	r.want("asked", r.wanted()[0].Total, 5)
	r.reloaded()
}

// What cannot be paid takes nothing of a budget, and a region without a slice gives
// nothing.
func TestABudgetIsTakenWithTheCharge(t *testing.T) {
	r := newRegion(t, 5*eur, dailyOff(tariff.Promotion{Budget: 100 * eur, Count: 100}))
	r.want("10.00 are too much", r.drawn(), "")
	r.slice(feed.BudgetBucket("flat", "spring"), "EUR", int64(50*eur), 0, 0)
	r.grant(9*eur, 0, 0)
	r.want("no slice of the count", r.drawn(), "")
	r.slice(feed.CountBucket("flat", "spring"), "events", 50, 0, 0)
	r.grant(9*eur+1, 0, 0)
	r.want("both", r.drawn(), "6.00, budget -4000000 EUR, count -1 events")
}

// A bonus for a payment comes out of its promotion's budget: the last gets the rest, and
// who comes after it is told.
func TestABonusComesOutOfItsBudget(t *testing.T) {
	o := bonusTariff("")
	o.Promotions[0].Budget, o.Promotions[0].PerPerson = 1000*eur, 0
	r := newRegion(t, 100*eur, o)
	bucket := feed.BudgetBucket("minutes", "top-up")
	r.want("no slice", r.topUp("p0", 10*eur), "refused: nothing is left here of promotion Top-up bonus (top-up)")
	r.feed(feed.KindLease, bucket, &feed.Lease{Bucket: bucket, Account: feed.BudgetAccount("minutes", "top-up"), Unit: "EUR", Epoch: 1, Granted: int64(6 * eur)})
	r.want("5.00 of 25.00", r.topUp("p1", 25*eur), "executed")
	r.want("1.00 is left", r.topUp("p2", 25*eur), "executed")
	r.want("nothing is", r.topUp("p3", 25*eur), "refused: nothing is left here of promotion Top-up bonus (top-up)")
	r.want("given", r.sum(journal.KindBonus), 6*eur)
	r.want("of the budget", r.sum(journal.KindPromoted), 6*eur)
	r.reloaded()
}
