package throttle

import (
	"context"
	"log/slog"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

const (
	// badTokens is how many unknown tokens one network may send in a window.
	badTokens = 20
	// maxBlocked bounds the networks that are refused from memory. At the limit it is emptied, and
	// they are read from the database again.
	maxBlocked = 10_000
)

// badToken counts an unknown token, and returns an *Error once its network has sent too many. Valid
// tokens never get here, so they keep working behind the same address.
func (g *Guard) badToken(ctx context.Context, from string) error {
	source := network(from)
	g.mu.Lock()
	until := g.blocked[source]
	g.mu.Unlock()
	if !until.After(g.env.Wall()) {
		var err error
		if until, err = g.countToken(ctx, from); err != nil && ctx.Err() == nil {
			g.env.Log.Debug("a bad token was not counted", slog.Any("error", err))
		}
		if until.IsZero() {
			return nil
		}
		g.mu.Lock()
		if len(g.blocked) >= maxBlocked {
			clear(g.blocked)
		}
		g.blocked[source] = until
		g.mu.Unlock()
	}
	g.refusedTokens.Add(1)
	return g.refusal(until, "the token is not known, and your address has sent too many such tokens",
		"send a valid token, which works at once; otherwise wait %d min")
}

// countToken returns the end of the window if the network was at its limit already.
func (g *Guard) countToken(ctx context.Context, from string) (time.Time, error) {
	return store.Run(ctx, g.env.DB, "throttle.token", func(ctx context.Context, tx store.Tx) (time.Time, error) {
		c := newCounter(badTokens, window, "token", network(from))
		if err := g.load(ctx, tx, c); err != nil || c.full() {
			return c.EndsAt, err
		}
		if err := g.add(ctx, tx, 1, c); err != nil {
			return time.Time{}, err
		}
		row := access.Audit{Operator: Anonymous, From: from, Action: "token refused", Object: "address/" + network(from)}
		switch {
		case c.Used == 1:
			return time.Time{}, g.auditBounded(ctx, tx, row, map[string]any{"reason": "unknown or revoked token"})
		case c.full():
			tx.AfterCommit(func() { g.refusedTokens.Add(1) })
			row.Action = "token throttled"
			return time.Time{}, g.auditBounded(ctx, tx, row, map[string]any{"failures": c.Used, "until": c.EndsAt.UTC().Format(time.RFC3339)})
		}
		return time.Time{}, nil
	})
}
