package projection

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/internal/pure/feed"
)

// A fee that cannot be paid leaves no ledger entry, so the centre asks the region: when a
// subscription is new, after each entry about its contract, and when its next fee is due. These
// waits are by the core's clock, like the regions' time.
const (
	checkBatch    = 500
	checkEvery    = time.Second
	minRecheck    = 2 * time.Second
	maxRecheck    = 24 * time.Hour // a new version of an offering can add a fee at any time
	silentPause   = 30 * time.Second
	linkHeardLast = 3 * time.Second
)

// errSilent means that a region is still starting its epoch.
var errSilent = errors.New("the region does not report fees")

// checksDue is the probe of checker. Both asking and deriving concern only statuses whose check is due.
func (p *Projector) checksDue() feature.Probe {
	return feature.Probe{Due: []string{`SELECT 1 FROM subscription_status WHERE region = ANY($1::TEXT[]) AND check_at <= $2`}, Args: func() []any {
		names := db.Column(p.progress(), func(r RegionProgress) string { return r.Region })
		for _, r := range p.env.Core.Regions.Reports() {
			names = append(names, r.Region)
		}
		return []any{names, p.env.CoreNow()}
	}}
}

// checker returns the step that keeps the statuses current. Each region is asked by the server that has its link.
// The step logs failures itself, by region.
func (p *Projector) checker() loop.Step {
	var paused sync.Map               // until when, by region
	derived := map[string]time.Time{} // up to which watermark, by region
	crew := loop.Crew{Size: p.env.Workers}
	crew.Due = func(context.Context) (names []string, _ error) {
		for _, r := range p.env.Core.Regions.Reports() {
			value, _ := paused.Load(r.Region)
			until, _ := value.(time.Time)
			if time.Since(r.At) <= linkHeardLast && time.Now().After(until) { //meridian:wallclock
				names = append(names, r.Region)
			}
		}
		return names, nil
	}
	crew.Batch = func(ctx context.Context, region string) (more bool, _ error) {
		more, err := p.askRegion(ctx, region)
		if err != nil {
			pause := minRecheck // the region may only be busy
			if _, again := paused.Load(region); again {
				pause = silentPause
			}
			paused.Store(region, time.Now().Add(pause)) //meridian:wallclock
			p.logCheck(ctx, region, err)
		} else {
			paused.Delete(region)
		}
		return more, nil
	}
	return func(ctx context.Context) error {
		asked := crew.Step(ctx)
		for _, r := range p.progress() {
			if !r.current || r.CompleteUntil.Equal(derived[r.Region]) || !p.env.Roster.Owns(r.Region) {
				continue
			}
			err := p.deriveUnpaid(ctx, r.Region, *r.CompleteUntil)
			if p.logCheck(ctx, r.Region, err); err == nil {
				derived[r.Region] = *r.CompleteUntil
			}
		}
		return asked
	}
}

func (p *Projector) logCheck(ctx context.Context, region string, err error) {
	expected := errors.Is(err, errSilent) || errors.Is(err, regions.ErrNoAnswer) || errors.Is(err, store.ErrUnavailable)
	if err != nil && !expected && ctx.Err() == nil {
		p.env.Log.Warn("unpaid subscriptions cannot be checked", slog.String("region", region), slog.Any("error", err))
	}
}

// askRegion asks about one batch of subscriptions that are due for it, and reports whether more are.
func (p *Projector) askRegion(ctx context.Context, region string) (more bool, err error) {
	due, err := store.Read(ctx, p.env.DB, "projection.due", func(ctx context.Context, tx store.Tx) ([]statusRow, error) {
		return db.Rows[statusRow](ctx, tx, "statuses to check", `SELECT subscription, version FROM subscription_status
			WHERE region = $1 AND check_at <= $2 ORDER BY check_at LIMIT $3`, region, p.env.CoreNow(), checkBatch)
	})
	if err != nil || len(due) == 0 {
		return false, err
	}
	ids := db.Column(due, func(r statusRow) string { return r.Subscription })
	subject, err := json.Marshal(ids)
	if err != nil {
		return false, err
	}
	body, err := p.env.Core.Regions.Ask(ctx, region, feed.QueryFees, string(subject))
	if err != nil {
		return false, err
	}
	if len(body) == 0 {
		return false, errSilent
	}
	var reply feed.FeeStatuses
	if err := json.Unmarshal(body, &reply); err != nil || len(reply.Subscriptions) != len(ids) {
		return false, fmt.Errorf("the response about %d subscriptions has %d: %w", len(ids), len(reply.Subscriptions), err)
	}
	err = p.env.DB.Do(store.WithSnapshot(ctx), "projection.checked", func(ctx context.Context, tx store.Tx) error {
		rows, err := readStatuses(ctx, tx, ids)
		if err != nil {
			return err
		}
		if err := p.reportUsedUp(ctx, tx, ids, &reply, rows); err != nil {
			return err
		}
		var c statusChanges
		for i := range due {
			// A row that the ledger has changed meanwhile stays due.
			if r := rows[ids[i]]; r != nil && r.Version == due[i].Version {
				c.applyReply(r, reply.Subscriptions[i], time.UnixMicro(reply.At), p.env.CoreNow())
			}
		}
		return p.saveStatuses(ctx, tx, &c)
	})
	return err == nil && len(due) == checkBatch, err
}

// applyReply stores what the region said at its time at, and decides when to ask again.
func (c *statusChanges) applyReply(r *statusRow, fee *feed.FeeStatus, at, now time.Time) {
	c.touch(r)
	if fee == nil { // the subscription is on its way there, or is moving; wait as long again as it has been
		since := time.UnixMicro(r.CreatedAt)
		if r.AsOf != nil {
			since = *r.AsOf
		}
		r.CheckAt = new(now.Add(min(max(now.Sub(since), minRecheck), maxRecheck)))
		return
	}
	wait := maxRecheck
	if fee.Next != 0 {
		wait = min(max(Instant(fee.Next).Sub(at), 0)+minRecheck, maxRecheck)
	}
	r.AsOf, r.CheckAt = &at, new(now.Add(wait))
	if fee.PaidUntil != 0 {
		r.PaidUntil = new(Instant(fee.PaidUntil))
	} else if fee.UnpaidSince == 0 {
		r.PaidUntil = nil
	}
	switch {
	case fee.Terminated:
		c.end(r)
	case fee.OverLimit:
		c.cutOff(r, causeOverLimit, at, now)
	case fee.InDebt: // the ledger will say when it resumes
		r.Cause = CauseInDebt
		c.setUnpaid(r, &at, at)
	case fee.UnpaidSince != 0:
		r.Cause = ""
		c.setUnpaid(r, new(Instant(fee.UnpaidSince)), at)
	case fee.NoMoney:
		c.cutOff(r, causeCreditUsed, at, now)
	default:
		c.setUnpaid(r, nil, at)
		r.Cause = ""
	}
}

// deriveUnpaid serves regions that cannot be asked. A watermark follows all fees that were due before
// it, so a subscription whose paid period ended earlier has lapsed.
func (p *Projector) deriveUnpaid(ctx context.Context, region string, watermark time.Time) error {
	const lapsed = `SELECT t.subscription FROM subscription_status AS t JOIN published.subscriptions AS s ON s.id = t.subscription
		WHERE NOT t.unpaid AND t.paid_until < $1 AND t.as_of <= t.paid_until AND t.offering = s.offering
			AND s.home = $2 AND s.moving_to = '' AND NOT s.barred AND NOT s.terminated AND `
	for {
		ids, err := store.Read(ctx, p.env.DB, "projection.lapsed", func(ctx context.Context, tx store.Tx) ([]string, error) {
			return db.Values[string](ctx, tx, "lapsed subscriptions",
				lapsed+`t.region = $2 AND t.check_at <= $3 LIMIT $4`, watermark, region, p.env.CoreNow(), checkBatch)
		})
		if err != nil || len(ids) == 0 {
			return err
		}
		if err := p.env.DB.Do(ctx, "projection.lapse", func(ctx context.Context, tx store.Tx) error {
			still, err := db.Values[string](ctx, tx, "lapsed subscriptions", lapsed+`t.subscription = ANY($3::TEXT[])`, watermark, region, ids)
			if err != nil {
				return err
			}
			rows, err := readStatuses(ctx, tx, still)
			var c statusChanges
			for _, r := range rows {
				r.AsOf = &watermark
				c.setUnpaid(r, r.PaidUntil, *r.PaidUntil)
			}
			if err != nil {
				return err
			}
			return p.saveStatuses(ctx, tx, &c)
		}); err != nil {
			return err
		}
	}
}
