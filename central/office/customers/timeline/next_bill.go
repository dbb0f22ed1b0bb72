package timeline

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// TakenOver returns the contract of a service that another billing system or holder has charged up to an instant.
func (s Sale) TakenOver(paidUntil int64) contract.Position {
	x := s.Position()
	s.Plan.Activate(x.State, s.At)
	s.Plan.TakeOver(x.State, paidUntil)
	s.Plan.Sync(x.State, s.At)
	return x
}

// NextBill pays what falls due next of a contract for which nothing is scheduled. The bill has no steps, and is zero
// if nothing will fall due.
func NextBill(x contract.Position) (contract.Position, Bill, error) {
	due, ok := x.Plan.Due(x.State)
	if !ok {
		return x, Bill{}, nil
	}
	x.Now, x.Money = due, tariff.MaxPrice
	x, err := x.Renewed()
	return x, Bill{At: due, Total: tariff.MaxPrice - x.Money}, err
}

// MaxDaysLeft is how far ahead DaysLeft counts.
const MaxDaysLeft = 365

// DaysLeft counts the whole days until a fee of some services falls due that a balance does not cover. It is nil if
// they have no fee ahead.
func DaysLeft(ctx context.Context, tx store.Tx, env *feature.Env, services []string, balance money.Amount) (*int, error) {
	subs, err := env.DB.Accounts(tx).Subscriptions(ctx, services)
	if err != nil {
		return nil, fmt.Errorf("read %d subscriptions: %w", len(services), err)
	}
	lines, err := Load(ctx, tx, env, subs)
	if err != nil {
		return nil, err
	}
	var all []Bill
	now := env.Now()
	for _, line := range lines {
		bills, err := line.Walk(max(line.Horizon(1), now.AddDate(1, 0, 1).Unix()))
		if err != nil {
			return nil, err
		}
		all = append(all, bills...)
	}
	return daysCovered(all, balance, now), nil
}

func daysCovered(bills []Bill, balance money.Amount, now time.Time) *int {
	if NextFee(bills, 0).At == 0 {
		return nil
	}
	due := map[int]money.Amount{} // by days from now
	for _, b := range bills {
		due[int(time.Unix(b.At, 0).Sub(now)/(24*time.Hour))] += b.Total
	}
	for days := range MaxDaysLeft {
		balance -= due[days]
		if balance < 0 {
			return &days
		}
	}
	return new(MaxDaysLeft)
}
