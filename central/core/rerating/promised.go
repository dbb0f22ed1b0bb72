package rerating

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// unpromised is why usage is left of which the centre cannot tell what promotions would have taken off.
const unpromised = "the discounts of the corrected version's promotions cannot be determined"

// givenAway is why it is left where a promotion has a budget, or count, for all customers.
const givenAway = "a promotion of the corrected version has too little budget left at the centre"

// promises tells whether promotions take something off usage by either version.
func (x *run) promises() bool {
	old, _ := x.old.parts.Promises()
	new, _ := x.new.parts.Promises()
	return old || new
}

// begun notes when the first entries of an account's subscriptions were written, as they were activated by
// then, and of which offerings others are the price of one company.
func (s *Service) begun(ctx context.Context, tx store.Tx, x *run, account string) (err error) {
	if x.prices = map[string]string{}; !x.promises() {
		return nil
	}
	if x.budgets == nil {
		var ids []string
		for i := range x.new.Promotions {
			ids = append(ids, feed.BudgetBucket(x.Offering, x.new.Promotions[i].ID), feed.CountBucket(x.Offering, x.new.Promotions[i].ID))
		}
		if x.budgets, err = s.Buckets(tx).Load(ctx, ids); err != nil {
			return fmt.Errorf("read what promotions may give: %w", err)
		}
	}
	const few = 200
	entries, err := ledger.Outline(ctx, s.Ledger(tx), account, 0, math.MaxInt64, few)
	if err != nil {
		return fmt.Errorf("read entries: %w", err)
	}
	for i := range entries {
		if k := x.contracts[entries[i].Entry.Subscription]; k != nil && k.known == 0 {
			k.known = entries[i].Entry.At / 1_000_000
		}
	}
	if len(x.with()) == 0 {
		return nil
	}
	for _, k := range x.contracts {
		held := []string{k.Offering, k.first}
		for i := range k.changes {
			held = append(held, k.changes[i].Offering)
		}
		for _, id := range held {
			if _, known := x.prices[id]; known || id == "" {
				continue
			}
			list, err := s.Catalog(tx).Versions(ctx, id, 0, 1)
			if err != nil {
				return fmt.Errorf("read offering %s: %w", id, err)
			}
			if x.prices[id] = ""; len(list) > 0 && list[0].Offering.ID == id {
				x.prices[id] = list[0].Offering.PriceOf
			}
		}
	}
	return nil
}

// draws takes what a correction gives by promotions with limits for all customers together out of what
// no region has of them, and tells whether there is so much.
func (x *run) draws(w *whole) bool {
	want := map[string]int64{}
	for i := range w.members {
		for _, d := range w.members[i].drawn {
			want[feed.BudgetBucket(x.Offering, d.Promotion)] += int64(d.Amount)
			want[feed.CountBucket(x.Offering, d.Promotion)] += d.Times
		}
	}
	for id, n := range want {
		k := slices.IndexFunc(x.budgets, func(b buckets.State) bool { return b.ID == id })
		if n == 0 || x.again {
			continue
		}
		if k < 0 {
			return false
		}
		if free, err := x.budgets[k].Unleased(); err != nil || free-x.drawn[id] < n {
			return false
		}
	}
	for id, n := range want {
		x.drawn[id] += n
	}
	return true
}

// spend has budgets lose what an account's corrections have drawn, and gives the journals of it.
func (x *run) spend() (out []journal.Journal) {
	for i := range x.budgets {
		b := &x.budgets[i]
		if n := x.drawn[b.ID]; n > 0 {
			b.Debited += n
			out = append(out, journal.Transfer(fmt.Sprintf("promoted/%s/%d", b.ID, b.Debited), x.now.UnixMicro(), "promoted", journal.CustomerPrepaid+b.Account, journal.Promotions, b.Unit, n))
		}
	}
	x.drawn = nil
	return out
}

// with are the offerings that promotions ask for beside this one.
func (x *run) with() (out []string) {
	for _, v := range [...]*Version{x.old, x.new} {
		for i := range v.Promotions {
			out = append(out, v.Promotions[i].With...)
		}
	}
	return out
}

// asks tells what promotions ask about a subscription at an instant, twice where it is not known for sure:
// as if it was activated as soon as it was sold and had all that its account may have had; and as late, and
// with as little, as can be. There is no answer where an epoch may have made it forget what it had.
func (x *run) asks(subscription string, at int64) []replay.Customer {
	k := x.contracts[subscription]
	if k == nil {
		return nil
	}
	first := replay.Customer{Activated: k.CreatedAt / 1_000_000, Since: k.Since}
	first.BirthMonth, first.BirthDay, _ = tariff.MonthDay(k.Birthday)
	if k.Offering == x.Offering && len(k.changes) == 0 { // it may be sold before it begins
		first.Activated = max(first.Activated, x.versions[0].ValidFrom)
	}
	for _, id := range slices.Sorted(maps.Keys(x.contracts)) {
		if held, _ := x.contracts[id].offering(at); id != subscription && held == x.Offering {
			first.Others = append(first.Others, id)
		}
	}
	last := first
	if last.Activated = at; k.known != 0 {
		last.Activated = min(at, k.known)
	}
	for _, began := range k.began {
		if began > at || began < first.Activated {
			continue
		}
		if k.moved {
			return nil
		}
		first.Anew, last.Anew, last.Activated = max(first.Anew, began), max(last.Anew, began), min(at, began+silent/1_000_000)
	}
	for _, o := range x.contracts {
		held, _ := o.offering(at)
		switch created := o.CreatedAt / 1_000_000; {
		case created > at || o.ended != 0 && o.ended <= at:
		case held == "":
			first.Holds = append(first.Holds, x.with()...)
		default:
			first.Holds = append(first.Holds, held, x.prices[held])
			if created+silent/1_000_000 <= at || o.known != 0 && o.known <= at {
				last.Holds = append(last.Holds, held, x.prices[held])
			}
		}
	}
	return []replay.Customer{first, last}
}
