package throttle

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
)

const (
	// maxQueued bounds the refusals that wait for their audit row. Further ones only raise the alarm.
	maxQueued    = 256
	auditTimeout = 2 * time.Second
)

// refusedDisclosure is audited in the background, because its own transaction is rolled back.
type refusedDisclosure struct {
	login, from        string
	kind               feature.Disclosure
	asked, used, limit int64
}

// disclose is a feature.DiscloseFunc.
func (g *Guard) disclose(ctx context.Context, tx store.Tx, user access.Principal, from string, kind feature.Disclosure, n int) error {
	if n <= 0 {
		return nil
	}
	if tx == nil {
		return g.env.DB.Do(ctx, "throttle.disclose", func(ctx context.Context, tx store.Tx) error {
			return g.disclose(ctx, tx, user, from, kind, n)
		})
	}
	c, period, setting := newCounter(g.env.Security.RevealsPerHour, time.Hour, "reveal", user.ID), "an hour", "reveals_per_hour"
	if kind == feature.Export {
		c, period, setting = newCounter(g.env.Security.ExportsPerDay, 24*time.Hour, "export", user.ID), "a day", "exports_per_day"
	}
	if err := g.load(ctx, tx, c); err != nil {
		return err
	}
	if c.Used+int64(n) <= c.limit {
		return g.add(ctx, tx, int64(n), c)
	}
	g.refusedDisclosures.Add(1)
	select {
	case g.disclosures <- refusedDisclosure{user.Login, from, kind, int64(n), c.Used, c.limit}:
	default:
	}
	message := fmt.Sprintf("one user may %s at most %d customers %s, and you have %d left", kind, c.limit, period, max(c.limit-c.Used, 0))
	if int64(n) > c.limit {
		return fault.New(fault.Throttled, "", "", message, "narrow the list with filters, or ask an admin to raise "+setting)
	}
	return g.refusal(c.EndsAt, message, "try again in %d min, or ask an admin to raise "+setting)
}

// auditDisclosure writes at most one row a window for each user and kind.
func (g *Guard) auditDisclosure(ctx context.Context, d refusedDisclosure) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditTimeout)
	defer cancel()
	err := g.env.DB.Do(ctx, "throttle.audit", func(ctx context.Context, tx store.Tx) error {
		rows := newCounter(1, window, "disclosure audited", d.login, string(d.kind))
		if err := g.load(ctx, tx, rows); err != nil || rows.full() {
			return err
		}
		if err := g.add(ctx, tx, 1, rows); err != nil {
			return err
		}
		return g.audit(ctx, tx, access.Audit{Operator: d.login, From: d.from, Action: "disclosure throttled", Object: "user/" + d.login},
			map[string]any{"kind": d.kind, "requested": d.asked, "used": d.used, "limit": d.limit})
	})
	if err != nil {
		g.env.Log.Error("a throttled disclosure was not audited", slog.String("user", d.login), slog.Any("error", err))
	}
}

// drainDisclosures audits what is queued when the server stops, for as long as stopping may take.
func (g *Guard) drainDisclosures(ctx context.Context) {
	for start := time.Now(); len(g.disclosures) > 0 && time.Since(start) < time.Second; { //meridian:wallclock
		g.auditDisclosure(ctx, <-g.disclosures)
	}
}
