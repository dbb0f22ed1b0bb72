// Package throttle slows down the guessing of passwords and tokens, and the bulk disclosure of
// customers. It audits what it refuses and raises alarms.
//
// Its counters are in the database, so the limits hold across centre servers.
package throttle

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/ops/alarm"
)

const (
	window    = 15 * time.Minute // of the limits on guessing, and how long their alarms stay up
	purgeEach = 5 * time.Minute

	// Audit rows an hour for each action that a stranger can cause.
	maxAuditRows = 100
)

// Guard keeps the limits.
type Guard struct {
	env *feature.Env

	refusedSignIns, refusedTokens, refusedDisclosures atomic.Uint64

	disclosures chan refusedDisclosure

	mu      sync.Mutex
	blocked map[string]time.Time // networks that sent too many bad tokens, and until when
}

// Register sets env.Disclose, and has the API report bad tokens.
func Register(env *feature.Env) *Guard {
	g := &Guard{env: env, disclosures: make(chan refusedDisclosure, maxQueued), blocked: map[string]time.Time{}}
	env.Disclose = g.disclose
	env.API.BadToken = g.badToken
	g.alarm("sign_ins_throttled", "Sign-ins to the console failed repeatedly, and are throttled.", &g.refusedSignIns, "sign-in")
	g.alarm("tokens_throttled", "A client sent many unknown API tokens, and is throttled.", &g.refusedTokens, "token")
	g.alarm("disclosure_throttled", "A staff user tried to reveal or export more customers than the limit allows.", &g.refusedDisclosures, "disclosure")
	env.Run(g.auditDisclosures)
	loop.Start(env, loop.Loop{Name: "delete expired throttles", RealTime: true, Every: purgeEach, AtOnce: true, Step: g.purge})
	return g
}

func (g *Guard) alarm(name, means string, count *atomic.Uint64, action string) {
	var rise alarm.Rise
	g.env.Alarm(alarm.Definition{Name: name, Severity: alarm.Warning, Hold: window, Means: means}, func(context.Context) error {
		if rise.By(name, count.Load()) > 0 {
			return fmt.Errorf("see meridian ctl audit --action '%s throttled'", action)
		}
		return nil
	})
}

// auditDisclosures writes the audit rows of refused disclosures until ctx ends.
func (g *Guard) auditDisclosures(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			g.drainDisclosures(ctx)
			return
		case d := <-g.disclosures:
			g.auditDisclosure(ctx, d)
		}
	}
}

// Error is a refusal that ends by itself. It wraps a fault.Throttled.
type Error struct {
	fault *fault.Error
	wait  time.Duration
}

func (e *Error) Error() string { return e.fault.Error() }

// Unwrap returns the fault.
func (e *Error) Unwrap() error { return e.fault }

// RetryAfter is the time until the limit is lifted.
func (e *Error) RetryAfter() time.Duration { return e.wait }

// Minutes is RetryAfter, rounded up.
func (e *Error) Minutes() int { return int((e.wait + time.Minute - 1) / time.Minute) }

// refusal takes a remedy with %d for the minutes to wait.
func (g *Guard) refusal(until time.Time, message, remedy string) error {
	e := &Error{wait: max(until.Sub(g.env.Wall()), time.Second)}
	e.fault = fault.New(fault.Throttled, "", "", message, fmt.Sprintf(remedy, e.Minutes()))
	return e
}

// audit writes a row, with details as its value after.
func (g *Guard) audit(ctx context.Context, tx store.Tx, row access.Audit, details map[string]any) (err error) {
	row.Before = []byte("null")
	if row.After, err = json.Marshal(details); err != nil {
		return err
	}
	return g.env.Core.Access.Record(ctx, tx, row)
}

// auditBounded writes a row unless its action has had maxAuditRows in this hour. The last says so.
func (g *Guard) auditBounded(ctx context.Context, tx store.Tx, row access.Audit, details map[string]any) error {
	rows := newCounter(maxAuditRows, time.Hour, "audit", row.Action)
	if err := g.load(ctx, tx, rows); err != nil || rows.full() {
		return err
	}
	if err := g.add(ctx, tx, 1, rows); err != nil {
		return err
	}
	if rows.full() {
		details["not_audited_until"] = rows.EndsAt.UTC().Format(time.RFC3339)
	}
	return g.audit(ctx, tx, row, details)
}
