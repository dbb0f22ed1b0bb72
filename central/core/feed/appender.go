// Package feed carries the centre's changes to the regions: every change writes
// a row of the feed in its own transaction, and a sequencer numbers the
// committed rows densely, region by region.
//
// It owns the pending and the numbered rows and the heads. It does not own what
// the rows say (internal/pure/feed) nor their transport (replication/link).
package feed

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// Appender writes changes within the caller's transaction.
type Appender struct {
	stores func(store.Tx) Store
	wake   func()

	// WakeSoon is called in place of wake if nobody waits for the changes.
	WakeSoon func()
}

// NewAppender builds an Appender; wake is called after each commit that appended.
func NewAppender(stores func(store.Tx) Store, wake func()) *Appender {
	return &Appender{stores: stores, wake: wake, WakeSoon: wake}
}

// NewChange encodes an entity as a change of one region's feed. One that is larger than
// a region takes is refused here: its feed would stop there.
func NewChange(region string, kind feed.Kind, id string, version uint64, entity any) (Change, error) {
	body, err := feed.Encode(entity)
	if err != nil {
		return Change{}, err
	}
	if len(body) > feed.MaxBody {
		return Change{}, fault.New(fault.TooLarge, string(kind), id, fmt.Sprintf("the record is too large to send to the regions: %d bytes, and the limit is %d", len(body), feed.MaxBody), shorter(kind))
	}
	c := Change{Region: region, Kind: kind, ID: id, Version: version, Body: body}
	if kind == feed.KindTable || kind == feed.KindOffering { // a table has twenty megabytes
		c.Class = Bulk
	}
	switch e := entity.(type) {
	case *feed.Subscription:
		c.Account = e.Account
	case *feed.Lease:
		c.Account = e.Account
	}
	return c, nil
}

// shorter says how an entity of a kind gets smaller.
func shorter(kind feed.Kind) string {
	if kind == feed.KindOffering {
		return "use a shared prefix table instead of inline destinations, or split the offering"
	}
	return "shorten its longest fields"
}

// Append writes changes. They become visible to regions some time after the
// transaction has committed.
func (a *Appender) Append(ctx context.Context, tx store.Tx, changes ...Change) error {
	if len(changes) == 0 {
		return nil
	}
	return readahead.Write(ctx, tx, "feed", changes, func(all []Change) error { return a.append(ctx, tx, all) })
}

func (a *Appender) append(ctx context.Context, tx store.Tx, changes []Change) error {
	if err := a.hasten(ctx, tx, changes); err != nil {
		return err
	}
	if err := a.stores(tx).Append(ctx, changes); err != nil {
		return fmt.Errorf("append %d feed rows: %w", len(changes), err)
	}
	if slices.ContainsFunc(changes, func(c Change) bool { return c.Class != Spare || c.Kind != feed.KindLease }) {
		tx.AfterCommit(a.wake)
	} else {
		tx.AfterCommit(a.WakeSoon)
	}
	return nil
}

// hasten has what is Spare of an account go before urgent changes of it, and before any of its
// leases.
func (a *Appender) hasten(ctx context.Context, tx store.Tx, changes []Change) error {
	accounts := map[string][]string{}
	for i := range changes {
		if c := &changes[i]; c.Account != "" && (c.Class == Urgent || c.Class == Bulk && c.Kind == feed.KindLease) {
			accounts[c.Region] = append(accounts[c.Region], c.Account)
		}
	}
	for _, region := range slices.Sorted(maps.Keys(accounts)) {
		if err := a.Hasten(ctx, tx, region, accounts[region]); err != nil {
			return err
		}
	}
	return nil
}

// Hasten has a region get soon what waits for accounts since they had enough.
func (a *Appender) Hasten(ctx context.Context, tx store.Tx, region string, accounts []string) error {
	slices.Sort(accounts)
	if err := a.stores(tx).Hasten(ctx, region, slices.Compact(accounts)); err != nil {
		return fmt.Errorf("hasten what waits of %d accounts: %w", len(accounts), err)
	}
	tx.AfterCommit(a.wake)
	return nil
}

// Withdraw takes back what regions were to be told of orders and has no number yet.
func (a *Appender) Withdraw(ctx context.Context, tx store.Tx, orders []Order) error {
	if err := a.stores(tx).Withdraw(ctx, orders); err != nil {
		return fmt.Errorf("take back the feed rows of %d orders: %w", len(orders), err)
	}
	return nil
}

// Broadcast writes the same change for every region that has a feed.
func (a *Appender) Broadcast(ctx context.Context, tx store.Tx, kind feed.Kind, id string, version uint64, entity any) error {
	c, err := NewChange("", kind, id, version, entity)
	if err != nil {
		return err
	}
	return a.BroadcastAll(ctx, tx, []Change{c})
}

// BroadcastAll writes changes that name no region for every region that has a feed.
func (a *Appender) BroadcastAll(ctx context.Context, tx store.Tx, changes []Change) error {
	heads, err := a.stores(tx).Heads(ctx)
	if err != nil {
		return fmt.Errorf("list feeds: %w", err)
	}
	out := make([]Change, 0, len(heads)*len(changes))
	for _, h := range heads {
		for _, c := range changes {
			c.Region = h.Region
			out = append(out, c)
		}
	}
	return a.Append(ctx, tx, out...)
}

// Create starts a region's feed.
func (a *Appender) Create(ctx context.Context, tx store.Tx, region string) error {
	if err := a.stores(tx).CreateHead(ctx, region); err != nil {
		return fmt.Errorf("create the feed of region %s: %w", region, err)
	}
	return nil
}
