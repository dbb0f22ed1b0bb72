// Package burst charges leased lines for the 95th percentile of their five-minute samples, and describes its chart.
// The terms are an offering's component with the service burst. See docs/office/burstable.md.
package burst

import (
	"context"
	"log/slog"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/feed"
)

// grace is how long after its end a period waits for the routers' last flows, unless an invoice needs it.
const grace = 15 * time.Minute

type service struct {
	*feature.Env
	billing *runs.Service
}

// Register adds the route, the pages and the loop that closes periods.
func Register(env *feature.Env, projector *projection.Projector, bills *runs.Service) {
	s := service{env, bills}
	projector.OnSamples(wakeLines)
	env.Core.Changes.Subscribe(watchOrders)
	bills.OnCollected(s.closeCollected)
	loop.Start(env, loop.Loop{Name: "charge burstable lines", Every: time.Minute, Step: s.collectDue, Next: s.nextDue,
		When: feature.Probe{Due: []string{`SELECT 1 FROM burst_lines WHERE subscription > '' AND next_at <= $1`},
			Args: func() []any { return []any{env.Now().Add(-grace)} }}})
	registerRoutes(env)
	registerPages(env.Console)
}

// wakeLines has the lines looked at that have got a sample and have no open period.
func wakeLines(ctx context.Context, tx store.Tx, lines []projection.Sampled) error {
	_, err := db.Exec(ctx, tx, "note burstable lines", `INSERT INTO burst_lines AS l (subscription, account, next_at, idle)
		SELECT subscription, account, at, FALSE FROM unnest($1::TEXT[], $2::TEXT[], $3::TIMESTAMPTZ[]) AS t (subscription, account, at)
		ON CONFLICT (subscription) DO UPDATE SET next_at = excluded.next_at, idle = FALSE WHERE l.idle`,
		db.Column(lines, func(l projection.Sampled) string { return l.Subscription }), db.Column(lines, func(l projection.Sampled) string { return l.Account }),
		db.Column(lines, func(l projection.Sampled) time.Time { return l.First }))
	return err
}

// watchOrders ends a line's period with a change of its plan or its termination. It is an observe.Observer.
func watchOrders(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ids []string
	var times []time.Time
	for i := range changes {
		c := &changes[i]
		if action := feed.Action(c.Action); c.Kind == observe.OrderExecuted && (action == feed.ActionChange || action == feed.ActionTerminate) {
			ids, times = append(ids, c.Subscription), append(times, time.UnixMicro(c.At).Truncate(time.Second))
		}
	}
	if len(ids) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "end burstable periods", `UPDATE burst_lines AS l SET next_at = t.at
		FROM (SELECT subscription, min(at) AS at FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[]) AS u (subscription, at) GROUP BY subscription) AS t
		WHERE l.subscription = t.subscription AND t.at < l.next_at`, ids, times)
	return err
}

// dueLine is a line that needs attention.
type dueLine struct{ subscription, account, home string }

// due lists the lines of some accounts, or of all, that need attention by an instant. There are few lines, so they have no index.
func (s service) due(ctx context.Context, until time.Time, accounts []string) ([]dueLine, error) {
	return store.Read(ctx, s.DB, "burst.due", func(ctx context.Context, tx store.Tx) (out []dueLine, _ error) {
		ids, err := db.Values[string](ctx, tx, "find due burstable lines", `SELECT subscription FROM burst_lines
			WHERE subscription > '' AND next_at <= $1 AND ($2::BOOL OR account = ANY($3::TEXT[])) ORDER BY subscription`,
			until, len(accounts) == 0, append([]string{}, accounts...))
		if err != nil || len(ids) == 0 {
			return nil, err
		}
		found, err := s.DB.Accounts(tx).Subscriptions(ctx, ids)
		for i := range found {
			out = append(out, dueLine{found[i].ID, found[i].Account, found[i].Home})
		}
		return out, err
	})
}

// collectDue asks the regions of the due lines for their usage. Billing then calls closeCollected.
func (s service) collectDue(ctx context.Context) error {
	lines, err := s.due(ctx, s.Now().Add(-grace), nil)
	if err != nil {
		return err
	}
	asked, silent := map[string]bool{}, map[string]bool{}
	for _, l := range lines {
		if asked[l.account] || silent[l.home] {
			continue
		}
		complete, err := s.billing.CollectUsage(ctx, l.account)
		if err != nil {
			return err
		}
		asked[l.account], silent[l.home] = true, !complete
	}
	return nil
}

// nextDue has a sandbox's clock stop when a period can be closed.
func (s service) nextDue(ctx context.Context, tx store.Tx) (time.Time, error) {
	next, err := db.Value[*time.Time](ctx, tx, "find the next burstable period", `SELECT min(next_at) FROM burst_lines
		WHERE subscription > '' AND next_at > $1`,
		s.Now().Add(-grace))
	if next == nil {
		return time.Time{}, err
	}
	return next.Add(grace), err
}

// closeCollected closes the periods whose samples have arrived. A line that fails is tried again by the loop, and holds
// up no invoice.
func (s service) closeCollected(caller context.Context, c runs.Collected) error {
	lines, err := s.due(caller, c.Until, c.Accounts)
	if err != nil {
		return err
	}
	// The charge is not the act of a user whose preview comes first, so it must not carry that user's name and limits.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(caller, cancel)()
	for _, l := range lines {
		until, behind := c.Behind[l.home]
		if !behind {
			until = c.Until
		}
		err := loop.Drain(func(ctx context.Context) (bool, error) {
			return store.Run(ctx, s.DB, "burst.close", func(ctx context.Context, tx store.Tx) (bool, error) {
				return s.closeLine(ctx, tx, l.subscription, until)
			})
		})(ctx)
		if caller.Err() != nil {
			return caller.Err()
		} else if err != nil {
			s.Log.Warn("a burstable line could not be charged and will be tried again", slog.String("subscription", l.subscription), slog.Any("error", err))
		}
	}
	return nil
}
