package throttle

import (
	"context"
	"time"

	"meridian/central/base/store"
)

// Quota is a feature's own limit on events in a window, which opens with the first of them.
type Quota struct {
	Name   string // what is counted, and for whom
	Limit  int64
	Window time.Duration
}

// Network returns the part of a client's address that quotas should count by.
func Network(from string) string { return network(from) }

func (g *Guard) loadQuotas(ctx context.Context, tx store.Tx, quotas []Quota) ([]*counter, error) {
	counters := make([]*counter, len(quotas))
	for i, q := range quotas {
		counters[i] = newCounter(q.Limit, q.Window, "quota", q.Name)
	}
	return counters, g.load(ctx, tx, counters...)
}

// Take counts one event against each quota. If one is used up, it counts nothing and returns an *Error with message.
func (g *Guard) Take(ctx context.Context, tx store.Tx, message string, quotas ...Quota) error {
	counters, err := g.withRoom(ctx, tx, message, quotas)
	if err != nil {
		return err
	}
	return g.add(ctx, tx, 1, counters...)
}

// Check refuses as Take does, and counts nothing.
func (g *Guard) Check(ctx context.Context, tx store.Tx, message string, quotas ...Quota) error {
	_, err := g.withRoom(ctx, tx, message, quotas)
	return err
}

func (g *Guard) withRoom(ctx context.Context, tx store.Tx, message string, quotas []Quota) ([]*counter, error) {
	counters, err := g.loadQuotas(ctx, tx, quotas)
	if err != nil {
		return nil, err
	}
	var until time.Time
	for _, c := range counters {
		if c.full() && c.EndsAt.After(until) {
			until = c.EndsAt
		}
	}
	if !until.IsZero() {
		return nil, g.refusal(until, message, "try again in %d min")
	}
	return counters, nil
}

// Refund undoes Take.
func (g *Guard) Refund(ctx context.Context, tx store.Tx, quotas ...Quota) error {
	counters, err := g.loadQuotas(ctx, tx, quotas)
	if err != nil {
		return err
	}
	return g.add(ctx, tx, -1, counters...)
}

// Used returns the count of a quota's present window.
func (g *Guard) Used(ctx context.Context, tx store.Tx, q Quota) (int64, error) {
	counters, err := g.loadQuotas(ctx, tx, []Quota{q})
	return counters[0].Used, err
}
