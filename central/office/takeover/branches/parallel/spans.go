package parallel

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

const (
	hour  = 3600
	day   = 24 * hour
	never = math.MaxInt64
)

// span is a time in which a service had one plan at one price. Each is replayed as a contract of its own, from its first
// old fee. So the old system's way of pricing a change does not count as a difference.
type span struct {
	service     int32
	terms       *Terms
	every       tariff.Period
	price       money.Amount // with tax
	from, until int64
	terminated  bool // its end is replayed too

	shown, known Way // the rules that the old fees show, of those that they can tell
	stops        []stop
	unserved     []interval // by the history, for debt
}

func (s *span) covers(at int64) bool { return s.from <= at && at < s.until }

func (s *span) monthly() bool { return s.every == tariff.Period{Unit: tariff.Month, Count: 1} }

// adapt returns a way as it can apply to the span.
func (s *span) adapt(w Way) Way {
	w = w&^(Daily|Arrears) | s.way()&(Daily|Arrears)
	w = w&^s.known | s.shown
	if w.Has(Arrears) {
		w &^= Daily | Debt | DebtOnce | WholeMonths
	}
	return s.possible(w)
}

func (s *span) possible(w Way) Way {
	if !s.monthly() {
		w &^= Calendar | Daily
	}
	return w.normal()
}

// way returns how Meridian would charge the span.
func (s *span) way() Way {
	if s.terms.Offering != nil {
		return s.possible(wayOfOffering(s.terms.Offering))
	}
	return WayOf(&s.terms.Plan)
}

type interval struct{ from, until int64 }

// tenure is a time in which the package gives a service one plan and one price.
type tenure struct {
	interval
	service int32
	terms   *Terms // nil if the plan is unknown
	present bool
}

func statusIs(status string, names ...string) bool {
	return slices.Contains(names, strings.ToLower(status))
}

// tenures divides the period by a service's history, and by the end of its discount.
func (r *Replay) tenures(a *Account, service int32) (list []tenure) {
	s := &a.Services[service]
	type change struct {
		at  int64
		sub pack.Subscription
	}
	changes := []change{{r.from, s.Subscription}}
	for _, h := range s.History {
		if h.Plan == "" && h.Price == nil {
			continue
		}
		sub := changes[len(changes)-1].sub
		sub.Plan, sub.Price = cmp.Or(h.Plan, sub.Plan), h.Price
		changes = append(changes, change{unix(h.Time), sub})
	}
	changes[len(changes)-1].sub = s.Subscription
	if at := unix(s.DiscountUntil); at > changes[len(changes)-1].at && at < r.extracted {
		changes = append(changes, change{at, s.Subscription})
	}
	end := cmp.Or(a.end(s), never)
	for i, c := range changes {
		t := tenure{interval: interval{c.at, end}, service: service, present: i+1 == len(changes)}
		if !t.present {
			t.until = min(changes[i+1].at, end)
		}
		// A change may be logged some time before or after the fee that it decides.
		t.from, t.until = max(t.from-day, r.from), t.until-day
		if t.from < min(t.until, r.until) {
			t.terms = r.termsOf(&c.sub, time.Unix(max(c.at, r.from), 0))
			list = append(list, t)
		}
	}
	return list
}

// spans returns what can be replayed of an account, the plans before their add-ons. unmapped says that a service which
// would move has no offering.
func (r *Replay) spans(a *Account) (list []*span, unmapped bool) {
	fees, shared := a.feesByService()
	var plans, addOns []tenure
	for i := range a.Services {
		for _, t := range r.tenures(a, int32(i)) { //nolint:gosec // an account has far fewer services
			unmapped = unmapped || t.present && !a.closed(&a.Services[i]) && (t.terms == nil || t.terms.Offering == nil)
			if t.terms != nil && t.terms.Plan.AddOn {
				addOns = append(addOns, t)
			} else if t.terms != nil {
				plans = append(plans, t)
			}
		}
	}
	begin := func(t tenure, within interval) {
		x, own := r.newSpan(t, within), fees[t.service]
		switch {
		case x == nil:
			return
		case len(own) == 0 && len(shared) > 0:
			r.beginWithSharedFee(a, x, t, shared)
		case len(own) == 0:
			r.beginWithoutFee(a, x, t)
		default:
			r.beginWithFee(a, x, t, own)
		}
		if x.from < x.until {
			list = append(list, x)
		}
	}
	for _, t := range plans {
		begin(t, t.interval)
	}
	// An add-on follows its plan, so it is replayed only while a plan is.
	withPlan := []interval{{0, never}}
	if len(plans) > 0 {
		withPlan = union(list)
	}
	for _, t := range addOns {
		for _, within := range withPlan {
			begin(t, within)
		}
	}
	for _, x := range list {
		r.findStops(a, x, list, fees[x.service], len(shared) > 0)
	}
	return list, unmapped
}

// union returns the times that some spans cover.
func union(spans []*span) (times []interval) {
	byStart := func(a, b *span) int { return cmp.Compare(a.from, b.from) }
	for _, s := range slices.SortedFunc(slices.Values(spans), byStart) {
		if last := len(times) - 1; last >= 0 && s.from <= times[last].until {
			times[last].until = max(times[last].until, s.until)
		} else {
			times = append(times, interval{s.from, s.until})
		}
	}
	return times
}

func (s *span) addOn() bool { return s.terms.Plan.AddOn }

func (r *Replay) newSpan(t tenure, within interval) *span {
	every, ok := period(t.terms.Plan.Period)
	if !ok && (t.terms.Offering == nil || len(t.terms.Offering.Recurring) == 0) {
		return nil
	}
	if !ok {
		every = t.terms.Offering.Recurring[0].Every
	}
	plan := &t.terms.Plan
	price := plan.WithTax(plan.Price, string(r.currency))
	from, until := max(t.from, within.from-hour), min(t.until, within.until, r.until)
	return &span{service: t.service, terms: t.terms, every: every, price: price, from: from, until: until}
}

// feesByService returns each service's fees, and those that name none of several services, summed by day.
func (a *Account) feesByService() (fees [][]Entry, shared []Entry) {
	fees = make([][]Entry, len(a.Services))
	for i := range a.Entries {
		e := &a.Entries[i]
		if len(a.Services) == 1 {
			e.Service = 0
		}
		switch last := len(shared) - 1; {
		case e.Kind != Fee || e.Amount <= 0:
		case e.Service != NoService:
			fees[e.Service] = append(fees[e.Service], *e)
		case last >= 0 && e.At < shared[last].At+day/2:
			shared[last].Amount += e.Amount
		default:
			shared = append(shared, *e)
		}
	}
	return fees, shared
}

func between(fees []Entry, t interval) []Entry {
	position := func(at int64) int {
		i, _ := slices.BinarySearchFunc(fees, at, func(e Entry, at int64) int { return cmp.Compare(e.At, at) })
		return i
	}
	return fees[position(t.from):position(t.until)]
}
