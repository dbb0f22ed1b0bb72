package uplink

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
	"meridian/replication/link"
)

// pageItems is the most items in a page of the inventory. An offering can have megabytes, and gets a page of its own.
const pageItems = 500

var _ link.InventorySource = (*Uplink)(nil)

// Inventory implements link.InventorySource. The region keeps serving meanwhile. Only the feed changes the entities,
// and no feed arrives on this stream.
func (u *Uplink) Inventory(_ context.Context, w link.Welcome, send func(page []byte) error) error {
	for _, kind := range []feed.Kind{
		feed.KindTable, feed.KindOffering, feed.KindNAS, feed.KindOperator, feed.KindLease, feed.KindSubscription,
		feed.KindOrder,
	} {
		for at, more := uint64(0), true; more; {
			var list []fsm.HeldEntity
			u.log.View(func(s *fsm.State) { list, at, more = s.Held(kind, at) })
			if err := sendHeld(kind, list, send); err != nil {
				return err
			}
		}
	}
	return u.sendAnswered(w, send) // after the waiting orders, so that one which runs in between is not missed
}

func sendHeld(kind feed.Kind, list []fsm.HeldEntity, send func([]byte) error) (err error) {
	size := pageItems
	if kind == feed.KindOffering {
		size = 1
	}
	for part := range slices.Chunk(list, size) {
		page := make([]feed.Held, len(part))
		for i, e := range part {
			page[i] = feed.Held{Kind: kind, ID: e.ID, Version: e.Version}
			if e.Entity == nil {
				continue
			}
			if page[i].Body, err = feed.Encode(e.Entity); err != nil {
				return err
			}
		}
		if err := sendPage(page, send); err != nil {
			return err
		}
	}
	return nil
}

func sendPage(page []feed.Held, send func([]byte) error) error {
	body, err := json.Marshal(page)
	if err != nil {
		return fmt.Errorf("uplink: encode the inventory: %w", err)
	}
	return send(body)
}

// sendAnswered lists the orders that are answered by entries after the centre's cursor.
func (u *Uplink) sendAnswered(w link.Welcome, send func([]byte) error) error {
	if u.discardedAfter(w.CursorSeq) > 0 {
		return nil // the next handshake reports the gap
	}
	var last uint64
	u.log.View(func(s *fsm.State) { last = s.Seq })
	found := answeredOrders{closed: map[string]bool{}}
	_, err := u.walk(cursor{seq: w.CursorSeq}, last, func(entries []verify.RawEntry) error {
		for _, e := range entries {
			if err := found.note(e.Raw); err != nil {
				return fmt.Errorf("uplink: entry %d: %w", e.Seq, err)
			}
		}
		return send(nil)
	})
	if err != nil {
		return err
	}
	for part := range slices.Chunk(found.list, pageItems) {
		page := make([]feed.Held, len(part))
		for i, o := range part {
			page[i] = feed.Held{Kind: feed.KindOrder, ID: o.ID, Account: o.account, Result: o.result}
			if page[i].Body, err = feed.Encode(&o.Order); err != nil {
				return err
			}
			u.log.View(func(s *fsm.State) { page[i].Service = s.ServiceStateOf(o.Subscription) })
			if page[i].Service == nil && found.closed[o.Subscription] {
				page[i].Service = &feed.ServiceState{Terminated: true}
			}
		}
		if err := sendPage(page, send); err != nil {
			return err
		}
	}
	return nil
}

// answeredOrders rebuilds orders from the entries that they caused.
type answeredOrders struct {
	list   []answeredOrder
	debit  journal.Entry   // the newest; it comes right before its order's result
	closed map[string]bool // subscriptions
}

type answeredOrder struct {
	feed.Order
	account, result string
}

func (a *answeredOrders) note(raw []byte) error {
	kind := journal.KindOf(raw)
	if kind != journal.KindOrder && kind != journal.KindOrderDebit && kind != journal.KindClosed {
		return nil
	}
	e, err := journal.DecodeEntry(raw)
	switch {
	case err != nil:
		return err
	case kind == journal.KindClosed:
		a.closed[e.Subscription] = true
	case kind == journal.KindOrderDebit:
		a.debit = e
	default:
		o := feed.Order{ID: e.Ref, Subscription: e.Subscription, Action: feed.ActionUnknown, PlacedAt: e.At, Epoch: e.Epoch}
		if a.debit.Ref == e.Ref {
			o.Action, o.Bucket, o.Amount, o.To = feed.ActionDebit, a.debit.Bucket, money.Amount(a.debit.Amount), a.debit.Detail
		}
		if o.To != "" {
			o.Action = feed.ActionTransfer
		}
		a.list = append(a.list, answeredOrder{o, e.Account, e.Detail})
	}
	return nil
}
