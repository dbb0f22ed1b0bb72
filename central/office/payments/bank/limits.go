package bank

import (
	"context"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

// values lists what booking the line would count against its user's limits.
func (l *line) values() []api.Value {
	if l.State == Tied {
		return nil
	}
	limit := access.PaymentsTake
	if l.Amount < 0 {
		limit = access.PaymentsReverse
	}
	return db.Column(l.Bookings, func(b booking) api.Value { return api.Value{Limit: limit, Account: b.Account, Amount: b.Amount} })
}

// holdOverLimit leaves for a person the lines that exceed the limits of the user who imports them. Booking one from the
// queue then waits for approval, and the rest of the statement does not.
func (p *planner) holdOverLimit(ctx context.Context, lines ...*line) error {
	var all []api.Value
	for _, l := range lines {
		all = append(all, l.values()...)
	}
	if err := p.allowance.Load(ctx, p.tx, all); err != nil {
		return err
	}
	for _, l := range lines {
		_, within, err := p.allowance.Take(ctx, p.tx, l.values())
		if err != nil {
			return err
		}
		if !within {
			l.set(Unidentified, OverLimit)
		}
	}
	return nil
}
