// Package parity compares an old system's answer to a login with the one that Meridian would give after a wave.
//
// Fees fall due by package contract, with the same calls that a region makes for a migrated subscription.
//
//meridian:norace
package parity

import (
	"fmt"
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// horizon is how far ahead fees are paid, in seconds.
const horizon = 2 * 366 * 24 * 3600

// Service is a subscription as a wave would store it. Times are Unix seconds, and 0 is none.
type Service struct {
	Offering                      *tariff.Offering
	PaidUntil, StartsAt, EndsAt   int64
	Barred, Suspended, NoPassword bool
	Address, MAC                  string
	PasswordType                  string
	Discounts                     []contract.Discount
	Reply                         *Carried
	Known                         []Difference // found in the package itself

	// Forecast sets the rest.
	renews int64 // when its first fee is paid
	stops  int64 // when the money runs out
	beyond int64 // the horizon, if the money lasts until then
}

// Funds is what can pay an account's fees.
type Funds struct {
	Lasting       money.Amount // the balance plus the credit limit
	Promised      money.Amount
	PromisedUntil int64
}

func (f *Funds) at(t int64) money.Amount {
	if t < f.PromisedUntil {
		return max(f.Lasting+f.Promised, 0)
	}
	return max(f.Lasting, 0)
}

// Forecaster keeps compiled offerings. The zero value is ready.
type Forecaster struct {
	plans map[*tariff.Offering]*contract.Plan
}

// running is a contract that still pays its fees.
type running struct {
	*Service
	plan  *contract.Plan
	state contract.State
	due   int64
}

func (f *Forecaster) start(s *Service, now int64) (*running, error) {
	if f.plans[s.Offering] == nil {
		compiled, err := rating.Compile(s.Offering, rating.Env{NoTables: true})
		if err != nil {
			return nil, fmt.Errorf("compile offering %s: %w", s.Offering.ID, err)
		}
		if f.plans == nil {
			f.plans = map[*tariff.Offering]*contract.Plan{}
		}
		f.plans[s.Offering] = &contract.Plan{Offering: s.Offering, Rating: compiled}
	}
	r := &running{Service: s, plan: f.plans[s.Offering]}
	r.plan.Activate(&r.state, now)
	r.plan.TakeOver(&r.state, s.PaidUntil)
	r.plan.Sync(&r.state, now)
	return r, nil
}

// next finds the next fee, and reports whether the forecast goes on.
func (r *running) next(now int64) (more bool) {
	switch r.due, more = r.plan.Due(&r.state); {
	case !more, r.EndsAt != 0 && r.due >= r.EndsAt:
		return false
	case r.due > now+horizon:
		r.beyond = now + horizon
		return false
	}
	return true
}

// bill takes the charges that are due, which a region pays together or not at all.
func (r *running) bill() (price money.Amount, _ error) {
	facts := &contract.Facts{Discounts: r.Discounts}
	for {
		c, due, err := r.plan.Next(&r.state, facts, r.due)
		if err != nil || !due {
			return price, err
		}
		r.plan.Take(&r.state, &c)
		facts.Take(&c)
		price += c.Amount
	}
}

// Forecast cuts an account over at now, and pays its services' fees in the order in which they fall due.
// Nothing is paid in, and nothing is used.
func (f *Forecaster) Forecast(now int64, funds Funds, services []Service) error {
	var queue []*running
	for i := range services {
		s := &services[i]
		if s.Barred || s.Suspended || !slices.ContainsFunc(s.Offering.Recurring, func(r tariff.Recurring) bool { return r.Price > 0 }) {
			continue
		}
		r, err := f.start(s, max(now, s.StartsAt))
		if err != nil {
			return err
		}
		if r.next(now) {
			queue = append(queue, r)
		}
	}
	left := funds.at(now) // after the fees of the cut-over
	for len(queue) > 0 {
		first := 0
		for i, r := range queue {
			if r.due < queue[first].due {
				first = i
			}
		}
		r := queue[first]
		price, err := r.bill()
		switch {
		case err != nil:
			return err
		case price <= funds.at(r.due):
			if funds.Lasting -= price; r.due <= now {
				left = funds.at(now)
			}
			if r.renews == 0 {
				r.renews = r.due
			}
		case r.due <= now:
			r.stops = max(min(r.PaidUntil, now), 1)
		default:
			r.stops = r.due
		}
		if r.stops != 0 || !r.next(now) {
			queue = slices.Delete(queue, first, first+1)
		}
	}
	for i := range services {
		if s := &services[i]; left == 0 && s.Offering.Metered() && len(s.Offering.Allowances) == 0 && (s.stops == 0 || s.stops > now) {
			s.stops = now
		}
	}
	return nil
}
