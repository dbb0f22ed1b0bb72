package notify

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
)

// asksForMoney reports whether the event's message asks the customer to top up.
func (f *facts) asksForMoney() bool {
	switch topicOf(f.Event).name {
	case "balance.low", "balance.short", "balance.used_up", "service.limit_reached":
		return true
	case "service.suspended":
		return f.Data["cause"] != "debt"
	}
	return false
}

// withoutSuspense leaves out the requests for money to accounts whose money a rebuilt region cannot spend yet.
func withoutSuspense(ctx context.Context, tx store.Tx, all []*facts) ([]*facts, error) {
	var asked []string
	for _, f := range all {
		if f.asksForMoney() {
			asked = append(asked, f.Account)
		}
	}
	if len(asked) == 0 {
		return all, nil
	}
	held, err := corerows.InSuspense(ctx, tx, asked)
	return slices.DeleteFunc(all, func(f *facts) bool { return f.asksForMoney() && slices.Contains(held, f.Account) }), err
}
