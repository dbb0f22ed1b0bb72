package regions

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// mostOfOrder is more entries than one order writes.
const mostOfOrder = 256

// ofOrder tells whether an entry may stand before an order's answer, and which order it names.
func ofOrder(e *journal.Entry) (order string, part bool) {
	switch e.Kind {
	case journal.KindOrderDebit:
		return e.Ref, true
	case journal.KindBonus:
		return feed.BonusOrder(e.Ref), true
	case journal.KindPromoted, journal.KindExpired, journal.KindRepaid, journal.KindReturned: // what a bonus brings with it
		return "", true
	}
	return "", false
}

// halfTold finds the order of which an ended epoch's last entries say what it took or gave,
// and no more the answer, which comes after that: it was carried out, and is not the next
// epoch's.
func (s *Service) halfTold(ctx context.Context, tx store.Tx, r Region) error {
	var done []orders.Answer
	for seq := r.Seq; seq > 0 && r.Seq-seq < mostOfOrder; seq-- {
		rec, err := s.Ledger(tx).Entry(ctx, ledger.Place{Region: r.Name, Epoch: r.Epoch, Seq: seq})
		if errors.Is(err, ledger.ErrArchived) { // no part of an order is archived
			break
		}
		if err != nil {
			return fmt.Errorf("read entry %d of region %s: %w", seq, r.Name, err)
		}
		if rec.Entry == nil || rec.Suspense {
			break
		}
		order, part := ofOrder(rec.Entry)
		if !part {
			break
		}
		if order == "" {
			continue
		}
		done = []orders.Answer{{Order: order, Status: orders.Executed, Detail: fmt.Sprintf("executed: epoch %d of region %s ended with it", r.Epoch, r.Name), At: rec.Entry.At}}
	}
	if _, err := s.Orders.Answered(ctx, tx, r.Name, r.Epoch, done); err != nil {
		return fmt.Errorf("take the order that epoch %d ended with: %w", r.Epoch, err)
	}
	return s.Orders.Deliver(ctx, tx, done)
}

// wholeOrder refuses to have late entries settled up to one behind which an order is answered
// that may have written it: what an order took does not count without the answer, which would
// carry it out alone.
func (s *Service) wholeOrder(ctx context.Context, tx store.Tx, c Closing, through uint64) error {
	list, err := s.Stores(tx).LateEntries(ctx, c.Region, c.Epoch, through-1, mostOfOrder)
	if err != nil {
		return fmt.Errorf("read late entries from %d on: %w", through, err)
	}
	for i := range list {
		e := &list[i]
		if e.Fault != "" {
			return nil
		}
		if i > 0 && e.Entry.Kind == journal.KindOrder {
			return fault.New(fault.Conflict, "through", strconv.FormatUint(through, 10), fmt.Sprintf("cannot settle only part of an order: this entry belongs to an order whose result is entry %d", e.Seq), fmt.Sprintf("set through to %d", e.Seq))
		}
		if _, part := ofOrder(e.Entry); !part {
			return nil
		}
	}
	return nil
}
