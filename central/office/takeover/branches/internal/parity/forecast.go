// Package parity compares an old system's answer to a login with the one that Meridian would give after a wave.
//
// Its fees come from package timeline.
//
//meridian:norace
package parity

import (
	"cmp"
	"slices"

	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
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
	Next                          *tariff.Offering // the plan that it has ordered
	NextAt                        int64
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

func (f *Funds) at(t int64) money.Amount { return max(f.balance(t), 0) }

func (f *Funds) balance(t int64) money.Amount {
	if t < f.PromisedUntil {
		return f.Lasting + f.Promised
	}
	return f.Lasting
}

// Forecaster keeps compiled offerings. The zero value is ready.
type Forecaster struct{ catalog timeline.Catalog }

// running is a contract that still pays its fees.
type running struct {
	*Service
	position contract.Position // after the bill
	bill     timeline.Bill
	ordered  *contract.Plan // until it has changed to it
}

// change carries out the ordered plan change if no fee is due before it.
func (r *running) change() (err error) {
	due, hasFee := r.position.Plan.Due(r.position.State)
	if r.ordered == nil || hasFee && due < r.NextAt {
		return nil
	}
	r.position.Now = max(r.position.Now, r.NextAt)
	r.position, _, err = r.position.Execute(contract.Event{Kind: contract.Changes, To: r.ordered})
	r.ordered = nil
	return err
}

func hasFees(o *tariff.Offering) bool {
	return o != nil && slices.ContainsFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Price > 0 })
}

// next finds the next bill, and reports whether the forecast goes on.
func (r *running) next(now int64) (more bool, err error) {
	if err := r.change(); err != nil {
		return false, err
	}
	r.position, r.bill, err = timeline.NextBill(r.position)
	switch due := r.bill.At; {
	case due == 0, r.EndsAt != 0 && due >= r.EndsAt:
		return false, err
	case due > now+horizon:
		r.beyond = now + horizon
		return false, err
	}
	return true, err
}

// Forecast cuts an account over at now, and pays its services' fees in the order in which they fall due.
// Nothing is paid in, and nothing is used.
func (f *Forecaster) Forecast(now int64, funds Funds, services []Service) (err error) {
	var queue []*running
	for i := range services {
		s := &services[i]
		if s.Barred || s.Suspended || !hasFees(s.Offering) && !hasFees(s.Next) {
			continue
		}
		plan, err := f.catalog.Compile(s.Offering)
		if err != nil {
			return err
		}
		if plan.StopsAt(funds.balance(now)) {
			s.stops = 1 // since before the cut-over
			continue
		}
		sale := timeline.Sale{Plan: plan, At: max(now, s.StartsAt), Facts: contract.Facts{Discounts: s.Discounts}}
		r := &running{Service: s, position: sale.TakenOver(s.PaidUntil)}
		if s.Next != nil {
			if r.ordered, err = f.catalog.Compile(s.Next); err != nil {
				return err
			}
		}
		more, err := r.next(now)
		if err != nil {
			return err
		}
		if more {
			queue = append(queue, r)
		}
	}
	left := funds.at(now) // after the fees of the cut-over
	for len(queue) > 0 {
		r := slices.MinFunc(queue, func(a, b *running) int { return cmp.Compare(a.bill.At, b.bill.At) })
		more := false
		switch due := r.bill.At; {
		case r.bill.Total <= funds.at(due):
			funds.Lasting -= r.bill.Total
			if due <= now {
				left = funds.at(now)
			}
			r.renews = cmp.Or(r.renews, due)
			if more, err = r.next(now); err != nil {
				return err
			}
		case due <= now:
			r.stops = max(min(r.PaidUntil, now), 1)
		default:
			r.stops = due
		}
		if !more {
			queue = slices.DeleteFunc(queue, func(x *running) bool { return x == r })
		}
	}
	for i := range services {
		if s := &services[i]; left == 0 && s.Offering.Metered() && len(s.Offering.Allowances) == 0 && (s.stops == 0 || s.stops > now) {
			s.stops = now
		}
	}
	return nil
}
