package sim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"meridian/central/core/rerating"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// night is an offering with windows and another component.
func night(o tariff.Offering) tariff.Offering {
	o.Usage = append(slices.Clone(o.Usage), tariff.Usage{Name: "time", Unit: tariff.Seconds, Rates: []tariff.Rate{{Price: tariff.Price{Per: 60}}}})
	return windows(o)
}

func windows(o tariff.Offering) tariff.Offering {
	o.Windows = []tariff.Window{{Name: "night", From: 20 * 3600, To: 7*3600 + 13}, {Name: "noon", From: 11 * 3600, To: 14 * 3600}}
	return o
}

// less is an offering with promotions.
func less(o tariff.Offering, list ...tariff.Promotion) tariff.Offering {
	o.Promotions = list
	return o
}

func percent(id string, n tariff.Percent) tariff.Promotion {
	return tariff.Promotion{ID: id, Name: id, Kind: tariff.Discount, Percent: n * tariff.Hundred / 100}
}

func amount(id string, n money.Amount) tariff.Promotion {
	return tariff.Promotion{ID: id, Name: id, Kind: tariff.Discount, Amount: n}
}

// but is a promotion that is another one in something.
func but(p tariff.Promotion, edit func(p *tariff.Promotion)) tariff.Promotion {
	edit(&p)
	return p
}

func hours(id, window string, n tariff.Percent) tariff.Promotion {
	return but(percent(id, n), func(p *tariff.Promotion) { p.Kind, p.Window = tariff.HappyHours, window })
}

// What a promotion would have taken off usage that only the right version has, or has otherwise, is
// given; what the wrong one gave too much is owed.
func TestRerateGivesThePromotionsOfTheRightVersion(t *testing.T) {
	t.Parallel()
	session, day := with(perDay(2_000_003), bySession), perDay(2_000_003)
	timed := with(session, func(u *tariff.Usage) { // volume is cut at a window's edge in proportion, once more where money ends
		u.Unit, u.Rates[0].Price = tariff.Seconds, tariff.Price{Amount: 20_003, Per: 600}
	})
	timed.Reservation.Quota = 3600
	cheap := with(perDay(1_000_000), bySession)
	later := epochStart.Unix() + 20*3600 + 17
	tenure := tariff.Promotion{ID: "old", Name: "Old", Kind: tariff.Loyalty, Order: 1, Tenure: []tariff.TenureTier{{Months: 6, Percent: 100_000}, {Months: 14, Percent: 250_000}}}
	birthday := but(percent("birth", 30), func(p *tariff.Promotion) { p.Kind, p.Days = tariff.Birthday, 1 })
	trial := tariff.Promotion{ID: "try", Name: "Try", Kind: tariff.Trial, Periods: 1, Until: later}
	most := but(percent("most", 50), func(p *tariff.Promotion) { p.Most = 700_000 })
	times := but(amount("times", 90_001), func(p *tariff.Promotion) { p.PerPerson = 3 })
	sold := func(o tariff.Offering) tariff.Offering {
		o.OneTime = []tariff.OneTime{{Name: "setup", Price: 100_000}}
		return o
	}
	for n, c := range []struct {
		name         string
		wrong, right tariff.Offering
	}{
		{"a percentage that lacked", session, less(session, percent("p", 20))},
		{"a percentage too much, by day", less(day, percent("p", 20)), day},
		{"another percentage, and price", less(session, percent("p", 20)), less(cheap, percent("p", 35))},
		{"an amount off each session that lacked", session, less(session, amount("a", 90_001))},
		{"another amount, by day", less(day, amount("a", 90_001)), less(day, amount("a", 40_000))},
		{"an amount instead of a percentage", less(session, percent("p", 20)), less(session, amount("a", 40_000))},
		{"happy hours that lacked", night(timed), less(night(timed), hours("h", "night", 50))},
		{"until an instant, and then another", night(session), less(night(session), but(percent("p", 20), func(p *tariff.Promotion) { p.Until = later }), but(amount("a", 90_001), func(p *tariff.Promotion) { p.From = later }))},
		{"another window beside a percentage", less(night(session), hours("h", "night", 50), percent("p", 10)), less(night(session), hours("h", "noon", 50), percent("p", 10))},
		{"the first time free, that lacked", night(day), less(night(day), trial)},
		{"the longer with us the less, and less on a birthday", night(session), less(night(session), tenure, birthday)},
		{"a lesser budget for each, by day", less(day, most), less(day, but(most, func(p *tariff.Promotion) { p.Most = 300_000 }))},
		{"a budget for each that lacked", session, less(session, most)},
		{"a budget for each, of which a fee has taken", less(sold(cheap), most), less(sold(session), most)},
		{"so many times for each", less(session, but(times, func(p *tariff.Promotion) { p.PerPerson = 5 })), less(session, times)},
		{"a budget for all, at a lower price", less(session, but(percent("p", 20), func(p *tariff.Promotion) { p.Budget = 100 * money.Micro })), less(cheap, but(percent("p", 20), func(p *tariff.Promotion) { p.Budget = 100 * money.Micro }))},
		{"a budget for all, and a number of sessions, that lacked", session, less(session, but(times, func(p *tariff.Promotion) { p.PerPerson, p.Budget, p.Count = 0, 100*money.Micro, 1000 }))},
		{"a budget for all, at a higher price, by day", less(with(day, func(u *tariff.Usage) { u.Rates[0].Price.Amount /= 2 }), but(percent("p", 20), func(p *tariff.Promotion) { p.Budget = 100 * money.Micro })), less(day, but(percent("p", 20), func(p *tariff.Promotion) { p.Budget = 100 * money.Micro }))},
		{"several, in groups and in an order", night(session), less(night(session), but(percent("g1", 10), func(p *tariff.Promotion) { p.Group = "g" }), but(hours("g2", "night", 20), func(p *tariff.Promotion) { p.Group = "g" }), but(amount("a", 50_000), func(p *tariff.Promotion) { p.Order = -1 }), most)},
		{"an exclusive one on a birthday", less(night(session), percent("p", 10)), less(night(session), percent("p", 10), but(birthday, func(p *tariff.Promotion) { p.Exclusive = true }))},
		{"with an allowance that lacked", session, less(allowing(perGB/5), percent("p", 20), times)},
		{"volume tiers", with(with(perDay(0), bySession), falls), less(with(with(perDay(0), bySession), falls), percent("p", 20))},
		{"a minimum, by day", with(perDay(1_000_000), func(u *tariff.Usage) { u.MinPeriod = 4_500_000 }), less(with(perDay(1_000_000), func(u *tariff.Usage) { u.MinPeriod = 4_500_000 }), amount("a", 200_000))},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !comesToTheSame(t, n, c.wrong, c.right) {
				t.Error("nothing was corrected")
			}
		})
	}
}

// What a promotion may give to all customers together corrections give as long as there is some; what
// they cannot is counted.
func TestRerateGivesNoMoreThanABudget(t *testing.T) {
	t.Parallel()
	budget := money.Amount(3 * money.Micro)
	wrong := with(perDay(2_000_003), bySession)
	w := livedThrough(t, days{}, wrong, less(wrong, but(percent("p", 20), func(p *tariff.Promotion) { p.Budget = budget })))
	done := w.rerate(t, rerating.Request{Version: 1, Corrected: 2})
	gave := done.Refunded - done.Owed
	if left := done.Skipped["a promotion of the corrected version has too little budget left at the centre"]; gave <= 0 || gave > budget || left == 0 || left+done.Records < 500 {
		t.Errorf("%s was given of %s, %+v", gave, budget, done)
	}
	w.holds(t)
}

// Any promotions, by any two versions.
func TestRerateGivesAnyPromotions(t *testing.T) {
	t.Parallel()
	for _, seed := range someSeeds(3, 228, 1071, 1122) {
		rng := rand.New(rand.NewPCG(seed, 17))
		next := func() tariff.Offering {
			for {
				o := night(anyPrices(rng))
				for i := range rng.IntN(4) {
					o.Promotions = append(o.Promotions, anyPromotion(rng, i))
				}
				if o.Version = 1; errors.Join(o.Validate(), o.Publishable()) == nil {
					return o
				}
			}
		}
		wrong, right := next(), next()
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			if comesToTheSame(t, int(seed), wrong, right); t.Failed() {
				t.Logf("%+v\nright %+v", wrong, right)
			}
		})
	}
}

// anyPrices prices data by some model.
func anyPrices(rng *rand.Rand) tariff.Offering {
	price := func() money.Amount { return money.Amount(200_000 + rng.Int64N(2_000_000)) }
	bases := []func() tariff.Offering{
		func() tariff.Offering { return with(perDay(price()), bySession) },
		func() tariff.Offering { return perDay(price()) },
		func() tariff.Offering { return allowing(rng.Int64N(perGB / 2)) },
		func() tariff.Offering { return with(with(perDay(price()), bySession), dearest) },
		func() tariff.Offering { return with(perDay(price()), bounded(rng.Int64N(perGB))) },
		func() tariff.Offering { return with(with(perDay(0), bySession), falls) },
		func() tariff.Offering { return kept(allowing(rng.Int64N(perGB/2)), late) },
		func() tariff.Offering { return with(perDay(price()), func(u *tariff.Usage) { u.MinPeriod = price() }) },
	}
	return bases[rng.IntN(len(bases))]()
}

// anyPromotion takes something off data for some.
func anyPromotion(rng *rand.Rand, i int) tariff.Promotion {
	p := tariff.Promotion{ID: fmt.Sprint("p", i), Name: "P", Kind: tariff.Discount, Applies: []string{"data"}, Order: rng.IntN(3)}
	maybe := func(n int) bool { return rng.IntN(n) == 0 }
	if p.Percent = tariff.Percent(1+rng.IntN(9)) * 100_000; maybe(3) {
		p.Percent, p.Amount = 0, money.Amount(rng.Int64N(200_000)+1)
	}
	switch rng.IntN(6) {
	case 0:
		p.Kind, p.Window = tariff.HappyHours, []string{"night", "noon"}[rng.IntN(2)]
	case 1:
		p.Kind, p.Days = tariff.Birthday, 1+rng.IntN(2)
	case 2:
		p.Kind, p.Percent, p.Amount = tariff.Loyalty, 0, 0
		p.Tenure = []tariff.TenureTier{{Months: 6, Percent: 100_000}, {Months: 14, Percent: 250_000}}
	}
	if maybe(4) {
		p.Until = epochStart.Unix() + rng.Int64N(40*3600)
	}
	if maybe(4) {
		p.Most = money.Amount(rng.Int64N(900_000) + 1)
	}
	if maybe(5) {
		p.PerPerson = 1 + rng.Int64N(5)
	}
	if maybe(5) {
		p.Budget = 1000 * money.Micro
	}
	if maybe(6) {
		p.Count = 1000
	}
	if maybe(4) {
		p.Group = "g"
	}
	p.Exclusive = maybe(8)
	return p
}
