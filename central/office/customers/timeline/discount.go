package timeline

import (
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// Saving is what one more personal discount will take off a service's fees.
type Saving struct {
	Sum  money.Amount
	Fees int          // that it reduces
	Most money.Amount // the sum if all scheduled orders and pauses were cancelled

	EndsAt  int64 // when a scheduled plan change or termination ends it early; 0 = none does
	Cancels int64 // when the move was due that it cancels; 0 = it cancels none
}

// EstimateDiscount compares the service's walks with and without a discount.
func (l *Line) EstimateDiscount(d contract.Discount) (s Saving, _ error) {
	x, err := l.Staying().At(l.now)
	if err != nil {
		return s, err
	}
	if s.Most, s.Fees, err = x.Saving(d); err != nil {
		return s, err
	}
	if !l.Scheduled() {
		s.Sum = s.Most
		return s, nil
	}

	outlasts := func(at int64) bool { return at+int64(endMargin.Seconds()) < d.Until }
	cancelled := func(o Order) bool { return o.sparesDiscounts && !d.Follows() && outlasts(o.At) }
	if i := slices.IndexFunc(l.orders, cancelled); i >= 0 {
		s.Cancels = l.orders[i].At
	}
	plain := l.Without(cancelled)
	tenures := plain.Tenures()
	if d.Follows() {
		tenures = tenures[len(tenures)-1:]
	}
	if end := tenures[0].Until; end != 0 && outlasts(end) {
		s.EndsAt = end
	}
	discounted := *plain
	discounted.Discounts = append(slices.Clone(l.Discounts), d)

	until := max(plain.Horizon(1), d.Until+yearSeconds) // a fee in arrears is charged at the end of its period
	before, err := plain.served(until)
	if err != nil {
		return s, err
	}
	after, err := discounted.served(until)
	if err != nil {
		return s, err
	}
	s.Sum, s.Fees = totalOf(before)-totalOf(after), 0
	for i := range after {
		if fee := &after[i]; !fee.Resumed && d.AppliesTo(fee.Plan.ID) && fee.PersonalDiscount() > 0 && fee.From >= d.From {
			s.Fees++
		}
	}
	s.Most = max(s.Most, s.Sum)
	return s, nil
}

const yearSeconds = 366 * 24 * 60 * 60

// served returns the steps up to an instant. A service that is stopped without a planned end restarts at once.
func (l *Line) served(until int64) ([]contract.Step, error) {
	x, err := l.Position()
	if err != nil {
		return nil, err
	}
	events := x.Events
	pauses := slices.DeleteFunc(slices.Clone(x.Pauses), func(p contract.Pause) bool { return p.Until == 0 && p.Covers(l.now) })
	var first []contract.Step
	if !slices.ContainsFunc(pauses, func(p contract.Pause) bool { return p.Covers(l.now) }) {
		if x, first, err = x.Running(); err != nil {
			return nil, err
		}
	}
	x.Barred, x.Events, x.Pauses = false, events, pauses
	_, later, err := x.Walk(until)
	return slices.Concat(first, later), err
}

func totalOf(steps []contract.Step) (sum money.Amount) {
	for i := range steps {
		sum += steps[i].Net()
	}
	return sum
}

// ReducedUntil returns the end of the last period that the service's personal discounts reduce, if the last of them ends
// at until and its fees are paid on time. It is 0 if they reduce none any more.
func (l *Line) ReducedUntil(until int64) (end int64, _ error) {
	for _, running := range l.Discounted() {
		if running.ID == contract.DiscountID {
			end = running.Until
		}
	}
	steps, err := l.served(max(l.Horizon(1), until+yearSeconds))
	for i := range steps {
		if fee := &steps[i]; fee.Kind == contract.Fee && fee.PersonalDiscount() > 0 {
			end = max(end, fee.To)
		}
	}
	return end, err
}
