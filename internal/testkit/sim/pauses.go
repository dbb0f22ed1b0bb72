package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// Pauses is Homes with holiday pauses and suspensions for debt, some of which are cancelled or ended early.
func Pauses(seed uint64) Config {
	cfg := Homes(seed)
	cfg.Pauses, cfg.Faults.Move = true, 50
	return cfg
}

// pause sometimes pauses or resumes a subscription, and reports whether it did.
func (o *office) pause(p *subscriber) bool {
	if !o.w.cfg.Pauses || o.w.rng.IntN(3) != 0 {
		return false
	}
	in := orders.Pause{Subscription: p.id, Cause: feed.PauseDebt}
	if o.w.rng.IntN(4) != 0 {
		in.Cause, in.From = feed.PauseHoliday, o.w.unix()+int64(o.w.rng.IntN(30))
		in.Until = in.From + 1 + int64(o.w.rng.IntN(30))
	}
	end := o.w.rng.IntN(2) == 0
	placed, err := store.Run(context.Background(), o.store, "sim", func(ctx context.Context, tx store.Tx) ([]orders.Order, error) {
		list, err := orders.Pauses(ctx, o.store.Orders(tx), []string{p.id})
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(list, func(x orders.Pause) bool { return x.Live() && !x.Ending }); i >= 0 && end {
			order, err := o.services.Orders.ResumeTx(ctx, tx, p.id, list[i].ID)
			return []orders.Order{order}, err
		}
		pause, err := o.services.Orders.PauseTx(ctx, tx, in)
		if err != nil {
			return nil, err
		}
		return o.store.Orders(tx).Get(ctx, []string{pause.ID, feed.PauseEnd(pause.ID)})
	})
	if err != nil {
		if !o.leaving[p.id] || !fault.Is(err, fault.Conflict) {
			o.w.audit.fail("pause: %v", err)
		}
		return true
	}
	for _, order := range placed {
		o.orders[order.ID] = order.Order
	}
	return true
}

// pausing is what the ledger says of a subscription's pauses.
type pausing struct {
	running  map[string]string // causes, by order
	refunded int64             // of the day that ends at until
	until    int64
	short    int64 // of a refund that was charged again, and is not yet booked as owed
	feeAt    int64 // when a fee was charged during a pause, unless the pause ended at that instant
}

func (b *books) pausesOf(subscription string) *pausing {
	if b.pauses == nil {
		b.pauses = map[string]*pausing{}
	}
	if b.pauses[subscription] == nil {
		b.pauses[subscription] = &pausing{running: map[string]string{}}
	}
	return b.pauses[subscription]
}

// follow takes an executed pause or resume order. The fee that a resume brings is written before its result.
func (x *pausing) follow(o *feed.Order, at int64) {
	if o.Action == feed.ActionPause {
		x.running[o.ID] = o.To
		return
	}
	if delete(x.running, o.To); len(x.running) == 0 && x.feeAt == at {
		x.feeAt = 0
	}
}

// terminate takes an executed termination. The flat rate refunds nothing then, so it charges a pause's refund again.
func (x *pausing) terminate(at int64) {
	if x.feeAt == at {
		x.feeAt = 0
	}
}

// refusal is why a login must be refused, if it must.
func (x *pausing) refusal() command.Reason {
	switch {
	case slices.Contains(slices.Collect(maps.Values(x.running)), feed.PauseDebt):
		return command.ReasonSuspended
	case len(x.running) > 0:
		return command.ReasonPaused
	}
	return command.ReasonNone
}

// refund takes the refund of a pause. The flat rate's period is a day, and the day on which a pause starts is free.
func (b *books) refund(e *journal.Entry) error {
	from, paid := b.paidFrom[e.Subscription]
	if !paid || e.Amount > int64(dayPrice) {
		return fmt.Errorf("subscription %s is refunded %d; it has paid for a day: %t", e.Subscription, e.Amount, paid)
	}
	x := b.pausesOf(e.Subscription)
	x.refunded, x.until = e.Amount, from+day
	delete(b.paidFrom, e.Subscription)
	if days := b.days[e.Subscription]; len(days) > 0 {
		b.days[e.Subscription] = days[:len(days)-1]
	}
	b.refunds++
	return nil
}

// resumed takes a fee for the rest of a refunded day, and reports whether it is one. With what is booked as owed
// beside it, it must equal the refund.
func (b *books) resumed(e *journal.Entry, start int64) bool {
	x := b.pausesOf(e.Subscription)
	if len(x.running) > 0 && x.feeAt == 0 {
		x.feeAt = e.At
	}
	rest := x.refunded >= e.Amount && x.until == start+e.Quantity
	if rest {
		x.short += x.refunded - e.Amount
		b.paidFrom[e.Subscription] = x.until - day
		b.days[e.Subscription] = append(b.days[e.Subscription], paidDay{e.Region, e.Epoch, start})
	}
	x.refunded, x.until = 0, 0
	return rest
}

// pauses checks that no fee was charged during a pause. An epoch may end between a fee and the resume that brought it.
func (a *auditor) pauses(b *books) error {
	for _, id := range slices.Sorted(maps.Keys(b.pauses)) {
		if at := b.pauses[id].feeAt; at != 0 && a.w.cfg.Faults.Restore == 0 {
			return fmt.Errorf("subscription %s was charged a fee at %d, during a pause", id, at)
		}
		if short := b.pauses[id].short; short != 0 && a.w.cfg.Faults.Restore == 0 {
			return fmt.Errorf("subscription %s was charged %d less after a pause than the pause had refunded", id, short)
		}
	}
	return nil
}
