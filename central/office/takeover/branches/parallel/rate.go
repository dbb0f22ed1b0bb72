package parallel

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"meridian/central/office/customers/whatif"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// maxKept bounds the lists of fees that a rater keeps.
const maxKept = 500

// rater rates subscriptions by one offering.
type rater struct {
	run      *run
	offering tariff.Offering
	metered  []tariff.Usage

	plan *whatif.Plan       // nil until it is needed
	fees map[int64][]charge // of subscriptions without usage, by activation
}

type charge struct {
	at     int64
	amount money.Amount
	fee    bool
}

// cost is what a subscription is charged in the period.
type cost struct {
	total  money.Amount
	fees   money.Amount // part of total
	first  money.Amount // the first of the fees
	free   money.Amount // the fees that fell due in a free period
	lapsed money.Amount // fees that are not in total, because service had stopped
}

func (r *run) newRater(o tariff.Offering) *rater {
	o = trial.Standing([]tariff.Offering{o})[0]
	x := &rater{run: r, offering: o, fees: map[int64][]charge{}}
	for _, u := range o.Usage {
		if o.MetersFor(&u, o.Service) {
			x.metered = append(x.metered, u)
		}
	}
	return x
}

// meters reports whether usage at a time matters. Usage before the period may have used up an allowance.
func (x *rater) meters(s *subscription, at int64) bool {
	return x != nil && len(x.metered) > 0 && (at >= x.run.from || at >= x.activation(s))
}

// activation returns a start of a billing period before the run's period, on the day that paid_until implies. For a
// subscription that began later, it returns its start.
func (x *rater) activation(s *subscription) int64 {
	r := x.run
	if s.since >= r.from {
		return s.since
	}
	every := tariff.Period{Unit: tariff.Month, Count: 1}
	if len(x.offering.Recurring) > 0 {
		every = x.offering.Recurring[0].Every
	}
	zone := r.p.Location()
	day := func(t time.Time) int64 { _, offset := t.Zone(); return (t.Unix() + int64(offset)) / 86400 }
	anchor := time.Unix(cmp.Or(s.paidUntil, s.since, r.from), 0).In(zone)
	for begin := day(time.Unix(r.from, 0).In(zone)); ; {
		begin, _ = rating.Period(every, false, day(anchor), begin-1)
		at := anchor.AddDate(0, 0, int(begin-day(anchor)))
		// A month that lacks the billing day would move it.
		if at.Day() == anchor.Day() || every.Unit == tariff.Day || every.Unit == tariff.Week || begin <= 0 {
			return at.Unix()
		}
	}
}

func (x *rater) rate(s *subscription) (c cost, err error) {
	r := x.run
	if s.since >= r.until {
		return c, nil
	}
	charges, err := x.charges(s)
	// Service has stopped at paid_until, unless the subscriber has logged in since.
	stopped := (!s.active || s.paidUntil != 0) && s.lastLogin < max(s.paidUntil, r.from)
	for _, one := range charges {
		if one.fee && stopped && one.at >= s.paidUntil {
			r.add(&c.lapsed, one.amount)
			continue
		}
		r.add(&c.total, one.amount)
		if one.fee {
			r.add(&c.fees, one.amount)
			c.first = cmp.Or(c.first, one.amount)
		}
		if one.fee && one.at < s.freeUntil {
			r.add(&c.free, one.amount)
		}
	}
	return c, err
}

// charges returns what falls due in the period.
func (x *rater) charges(s *subscription) (list []charge, err error) {
	start, flat := x.activation(s), len(s.sessions) == 0 || len(x.metered) == 0
	if known, ok := x.fees[start]; ok && flat {
		return known, nil
	}
	if x.plan == nil {
		if x.plan, err = whatif.Compile(&x.offering, nil, false); err != nil {
			return nil, err
		}
	}
	story := whatif.Story{
		Subscribers: []whatif.Subscriber{{Start: time.Unix(start, 0)}},
		Used:        slices.Values(x.usage(s, start)),
		Last:        time.Unix(x.run.until-1, 0),
	}
	for c, err := range x.plan.Price(story) {
		if err != nil {
			return nil, err
		}
		if c.At.Unix() >= x.run.from {
			list = append(list, charge{c.At.Unix(), c.Net, c.Kind != ""})
		}
	}
	if flat && len(x.fees) < maxKept {
		x.fees[start] = list
	}
	return list, nil
}

func (x *rater) usage(s *subscription, start int64) (used []whatif.Use) {
	slices.SortFunc(s.sessions, func(a, b session) int { return cmp.Compare(a.at, b.at) })
	for _, one := range s.sessions {
		if one.at < start {
			continue
		}
		for i := range x.metered {
			u := &x.metered[i]
			e := whatif.Use{Component: u.Name, Start: time.Unix(one.at, 0), Quantity: strconv.FormatInt(one.up+one.down, 10) + "B"}
			if u.Unit == tariff.Seconds { // its time of day may set its price
				e.Quantity = strconv.FormatInt(one.seconds, 10) + "s"
				if one.at >= x.run.from {
					e.Start = time.Unix(max(one.at-one.seconds, x.run.from, start), 0)
				}
			}
			used = append(used, e)
		}
	}
	return used
}
