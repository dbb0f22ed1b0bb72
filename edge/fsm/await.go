package fsm

import (
	"container/heap"
	"fmt"

	"meridian/internal/pure/feed"
)

// order is one that waits: for its time, or, with wake 0, until its epoch serves.
type order struct {
	feed.Order
	wake int64 // Unix seconds
}

// MaxWaiting bounds the orders that wait for their time; at the bound a further one is refused,
// and the centre is told. Those that wait for an epoch are the ones of the epoch before.
const MaxWaiting = 100_000

// OrdersWaiting is how many orders wait for their time, at most MaxWaiting.
func (s *State) OrdersWaiting() int { return len(s.waiting) }

func (s *State) await(o order) {
	if o.wake != 0 && len(s.waiting) >= MaxWaiting {
		s.answer(&o.Order, fmt.Sprintf("refused: %d orders wait here for their time already: place it again when it is due", len(s.waiting)))
		return
	}
	s.beforeOrder(o.ID)
	s.waiting[o.ID] = o
	s.indexPauseStart(&o, true)
	if o.wake == 0 {
		s.gathered++
	}
	heap.Push(&s.timers, timer{due: o.wake, kind: timerOrder, id: placed(&o.Order)})
}

func (s *State) unawait(id string) {
	s.beforeOrder(id)
	if s.waiting[id].wake == 0 {
		s.gathered--
	}
	s.indexPauseStart(new(s.waiting[id]), false)
	delete(s.waiting, id)
}

// placed names an order such that those of one instant come as they were placed.
func placed(o *feed.Order) string { return fmt.Sprintf("%016x%s", o.PlacedAt, o.ID) }

// orderDue carries out an order that waited, and tells whether it still did.
func (s *State) orderDue(t *timer) bool {
	id := t.id[16:]
	o, ok := s.waiting[id]
	if !ok || o.wake != t.due {
		return false
	}
	s.unawait(id)
	s.executeOrder(o.Order)
	return true
}
