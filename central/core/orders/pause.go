package orders

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// States of a pause, as far as the region has reported.
const (
	PauseScheduled = "scheduled" // the region has not started it yet
	PauseActive    = "active"
	PauseEnded     = "ended"
	PauseCancelled = "cancelled" // before it started
	PauseRefused   = "refused"
)

// Pause stops a subscription's service and its fees. It is stored as its orders: one that starts it, and those that
// end it.
type Pause struct {
	ID           string // of the order that starts it
	Subscription string
	Cause        string // feed.PauseHoliday or feed.PauseDebt
	Reason       string
	From, Until  int64 // Unix seconds; From 0 = at once, Until 0 = until ResumeTx
	OrderCause   Cause // why its orders are placed; optional

	// The rest is set when the pause is read.
	Account            string
	State              string
	Detail             string // why the region refused it, or refused to end it
	EndedBy            string // the order that ended it
	Ending             bool   // ResumeTx was called, and the region has not responded yet
	PlacedAt           int64  // Unix microseconds
	StartedAt, EndedAt int64  // region time, Unix microseconds
}

// Live reports whether the pause is running or is yet to start.
func (p *Pause) Live() bool { return p.State == PauseScheduled || p.State == PauseActive }

// PauseStore is a Store that can list pauses.
type PauseStore interface {
	// PausesOf lists the pause and resume orders of subscriptions, as they were placed.
	PausesOf(ctx context.Context, subscriptions []string) ([]Order, error)
}

func pauses(a feed.Action) bool { return a == feed.ActionPause || a == feed.ActionResume }

// PauseTx places the orders of a pause. The region starts and ends it by its own clock, also while it is offline. An
// empty ID is chosen here. Pauses may overlap: service resumes when the last one has ended.
func (s *Service) PauseTx(ctx context.Context, tx store.Tx, in Pause) (Pause, error) {
	var c fault.Collector
	c.Need(in.Cause == feed.PauseHoliday || in.Cause == feed.PauseDebt, "cause", in.Cause, "unknown cause", "use holiday or debt")
	c.Need(len(in.ID) <= maxID-len(feed.PauseEnd("")), "id", in.ID, "the id is too long", "use at most 100 characters")
	if err := c.Err(); err != nil {
		return Pause{}, err
	}
	start, err := s.place(ctx, tx, feed.Order{ID: in.ID, Subscription: in.Subscription, Action: feed.ActionPause, To: in.Cause,
		NotBefore: in.From, Expires: in.Until, Reason: in.Reason}, Terms{Cause: in.OrderCause})
	if err == nil && in.Until != 0 {
		_, err = s.place(ctx, tx, feed.Order{
			ID: feed.PauseEnd(start.ID), Subscription: in.Subscription, Action: feed.ActionResume, To: start.ID,
			NotBefore: in.Until,
		}, Terms{Cause: in.OrderCause})
	}
	return pauseOf(&start), err
}

// ResumeTx orders a pause to end now, or to be cancelled if it has not started. With an empty pause it ends all the
// running pauses of the subscription.
func (s *Service) ResumeTx(ctx context.Context, tx store.Tx, subscription, pause string) (Order, error) {
	return s.place(ctx, tx, feed.Order{Subscription: subscription, Action: feed.ActionResume, To: pause}, Terms{})
}

// Running returns the pauses that the regions have started and not ended, by subscription.
func (s *Service) Running(ctx context.Context, tx store.Tx, subscriptions []string) (map[string][]feed.Pause, error) {
	list, err := Pauses(ctx, s.Stores(tx), subscriptions)
	slices.SortStableFunc(list, func(a, b Pause) int { return cmp.Compare(a.StartedAt, b.StartedAt) })
	running := map[string][]feed.Pause{}
	for _, p := range list {
		if p.State == PauseActive {
			running[p.Subscription] = append(running[p.Subscription], feed.Pause{Order: p.ID, Cause: p.Cause, Since: p.StartedAt / 1_000_000, Until: p.Until})
		}
	}
	return running, err
}

// Pauses lists the pauses of subscriptions, oldest first. A store that is no PauseStore has none.
func Pauses(ctx context.Context, from Store, subscriptions []string) ([]Pause, error) {
	st, ok := from.(PauseStore)
	if !ok {
		return nil, nil
	}
	list, err := st.PausesOf(ctx, subscriptions)
	if err != nil {
		return nil, fmt.Errorf("list the pauses of %d subscriptions: %w", len(subscriptions), err)
	}
	var out []Pause
	resumes := map[string][]*Order{}
	for i := range list {
		if o := &list[i]; o.Action == feed.ActionPause {
			out = append(out, pauseOf(o))
		} else {
			resumes[o.Subscription] = append(resumes[o.Subscription], o)
		}
	}
	for i := range out {
		for _, o := range resumes[out[i].Subscription] {
			out[i].apply(o)
		}
		out[i].Ending = out[i].Ending && out[i].Live()
	}
	return out, nil
}

func pauseOf(o *Order) Pause {
	p := Pause{ID: o.ID, Subscription: o.Subscription, Cause: o.To, Reason: o.Reason, From: o.NotBefore, Until: o.Expires,
		Account: o.Account, State: PauseScheduled, PlacedAt: o.PlacedAt}
	switch {
	case o.Status == Executed:
		p.State, p.StartedAt = PauseActive, o.DoneAt
	case o.Status == Refused && strings.HasSuffix(o.Detail, feed.Cancelled):
		p.State = PauseCancelled
	case o.Status == Refused:
		p.State, p.Detail = PauseRefused, o.Detail
	}
	return p
}

// apply takes a resume order of the pause's subscription into account.
func (p *Pause) apply(o *Order) {
	named := o.To == p.ID
	switch {
	case !named && (o.To != "" || p.StartedAt == 0):
	case o.Status == Open:
		p.Ending = p.Ending || o.NotBefore == 0
	case o.Status == Refused:
		if named && p.Live() && !strings.HasSuffix(o.Detail, feed.Cancelled) {
			p.Detail = o.Detail
		}
	case p.StartedAt != 0 && (named || p.StartedAt < o.DoneAt) && (p.EndedAt == 0 || o.DoneAt < p.EndedAt):
		p.State, p.EndedAt, p.EndedBy, p.Detail = PauseEnded, o.DoneAt, o.ID, ""
	}
}
