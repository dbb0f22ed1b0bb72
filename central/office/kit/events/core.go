package events

import (
	"cmp"
	"context"
	"maps"
	"strconv"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
)

// Observe writes the events of the core's changes. It is an observe.Observer.
//
// The keys of Data are region, offering, segment, renamed, imported, payment, method, claim, order,
// movement, action, to and result, where the change has them.
func (l *Log) Observe(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	return l.Emit(ctx, tx, fromChanges(changes)...)
}

func fromChanges(changes []observe.Change) []Event {
	out := make([]Event, 0, len(changes))
	owners := map[string]string{} // of the accounts that these changes open
	for i := range changes {
		c := &changes[i]
		if c.Kind == observe.AccountOpened {
			owners[c.Account] = c.Customer
		}
		if c.Imported && c.Kind != observe.SubscriptionCreated {
			continue // one event tells the story of an imported subscriber, at a third of the cost
		}
		e := Event{ID: idOf(c), Kind: c.Kind, At: time.UnixMicro(c.At), Customer: cmp.Or(c.Customer, owners[c.Account]), Account: c.Account,
			Subscription: c.Subscription, Amount: c.Amount, Currency: c.Currency, Data: map[string]string{
				"region": c.Region, "offering": c.Offering, "segment": c.Segment, "renamed": flag(c.Renamed), "imported": flag(c.Imported),
				"payment": c.Payment, "method": c.Method, "claim": c.Claim, "order": c.Order, "action": c.Action, "to": c.To, "result": c.Detail,
				"movement": c.Movement,
			}}
		maps.DeleteFunc(e.Data, func(_, v string) bool { return v == "" })
		out = append(out, e)
	}
	return out
}

func flag(set bool) string {
	if set {
		return "true"
	}
	return ""
}

// idOf derives an event's id from its object, so that the backfill finds the event already written.
func idOf(c *observe.Change) string {
	id := string(c.Kind) + ":" + cmp.Or(c.Movement, c.Claim, c.Payment, c.Order, c.Subscription, c.Account, c.Customer)
	if c.Kind == observe.CustomerChanged || c.Kind == observe.PasswordReset || c.Kind == observe.AddressChanged {
		id += ":" + strconv.FormatInt(c.At, 10) // these can happen again
	}
	return id
}
