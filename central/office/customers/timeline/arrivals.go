package timeline

import (
	"meridian/central/core/accounts"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// Arrival is a service that a takeover is about to store, with all that it will order for it.
type Arrival struct {
	accounts.Subscription
	Discounts []contract.Discount
	Orders    []Order
	Pauses    []contract.Pause
}

// Arriving returns the charges and refunds of a new account's services up to an instant, by service. The catalog must
// have read their plans.
func (c *Catalog) Arriving(services []Arrival, now, until int64) ([][]contract.Step, error) {
	account := make([]*Schedule, len(services))
	all := newGroup(account, now)
	for i, a := range services {
		account[i] = &Schedule{
			Subscription: a.Subscription, Catalog: c, Discounts: a.Discounts, pauses: a.Pauses, now: now,
			bought: tariff.OnSale(c.versions[a.Offering], now).Version, account: all,
		}
		for _, o := range a.Orders {
			account[i].order(o)
		}
	}
	steps := make([][]contract.Step, len(services))
	for i, s := range account {
		var err error
		if steps[i], err = (&Line{Schedule: *s}).fromArrival(until); err != nil {
			return nil, err
		}
	}
	return steps, nil
}

// fromArrival is a walk that includes the fees that are due at once.
func (l *Line) fromArrival(until int64) (steps []contract.Step, _ error) {
	if err := l.recoverContract(); err != nil {
		return nil, err
	}
	l.present = l.recovered
	x, err := l.Position()
	if err != nil {
		return nil, err
	}
	x, earlier, err := x.CaughtUp()
	if err != nil {
		return nil, err
	}
	for _, c := range earlier {
		steps = append(steps, contract.Step{Charge: c, At: l.now, Plan: x.Plan.Offering})
	}
	_, later, err := x.Walk(until)
	return append(steps, later...), err
}
