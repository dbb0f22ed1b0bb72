package projection

import (
	"context"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
)

const rebuildJob = "projection.rebuild"

// startRebuild begins a new generation. The servers' loops then delete the old rows and project
// the ledgers from their first entries; the job reports how far they are.
func (p *Projector) startRebuild(ctx context.Context, tx store.Tx) (jobs.Job, error) {
	running, err := jobs.Unfinished(ctx, tx, rebuildJob)
	if err != nil {
		return jobs.Job{}, err
	}
	if len(running) > 0 {
		return jobs.Job{}, fault.New(fault.Conflict, "job", running[0], "the projections are already being rebuilt", "wait until that job is done")
	}
	if _, err := db.Exec(ctx, tx, "begin a generation", `INSERT INTO projection_state AS s (id, generation, clearing, rebuilding) VALUES (1, 2, TRUE, TRUE)
		ON CONFLICT (id) DO UPDATE SET generation = s.generation + 1, clearing = TRUE, rebuilding = TRUE, cleared_account = ''`); err != nil {
		return jobs.Job{}, err
	}
	if _, err := db.Exec(ctx, tx, "reset the cursors", `DELETE FROM projection_cursors WHERE region > ''`); err != nil {
		return jobs.Job{}, err
	}
	ids, err := p.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: rebuildJob})
	if err != nil {
		return jobs.Job{}, err
	}
	return p.env.Jobs.Get(ctx, tx, ids[0])
}

// clearBatch deletes some rows of the last generation, or ends the clearing.
func clearBatch(ctx context.Context, tx store.Tx) error {
	if g, err := readGeneration(ctx, tx); err != nil || !g.Clearing {
		return err
	}
	for _, t := range []struct{ table, key string }{
		{"network_sessions", sessionKeyColumns},
		{"session_addresses", addressColumns},
		{"address_changes", changeKey},
		{"daily_traffic", "subscription, day"},
		{"rate_samples", "subscription, at"},
		{"daily_movements", movementKey},
		{"daily_promotions", promotionColumns},
		{"nat_events", natEventKey},
		{"nat_spans", natSpanKey},
	} {
		n, err := db.Exec(ctx, tx, "clear "+t.table, `DELETE FROM `+t.table+` WHERE (`+t.key+`) IN (
			SELECT `+t.key+` FROM `+t.table+` ORDER BY `+t.key+` LIMIT `+strconv.Itoa(batchSize)+`)`)
		if err != nil || n > 0 {
			return err
		}
	}
	if more, err := resetCharges(ctx, tx); err != nil || more {
		return err
	}
	_, err := db.Exec(ctx, tx, "end the clearing", `UPDATE projection_state SET clearing = FALSE WHERE id = 1`)
	return err
}

// watchRebuild reports progress in ledger entries, until those of the rebuild's start are projected.
func (p *Projector) watchRebuild(ctx context.Context, r *jobs.Run) error {
	var target []cursor
	for finished := false; !finished; loop.Sleep(ctx, pollEvery) {
		pos, err := p.position(ctx)
		if err != nil {
			return err
		}
		if err := p.stalled(ctx); err != nil {
			return err
		}
		if target == nil {
			target = pos.cursors
		}
		var done, total int64
		for _, t := range target {
			total += t.Head
			done += min(pos.seq(t.Region, t.Epoch), t.Head)
		}
		finished = done == total && !pos.Clearing && !pos.extras
		if err := r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
			progress.Done, progress.Total, progress.Finished = done, total, finished
			_, err := db.Exec(ctx, tx, "end the rebuild", `UPDATE projection_state SET rebuilding = FALSE WHERE id = 1 AND $1::BOOL`, finished)
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// seq is the last projected entry of an epoch.
func (p *Position) seq(region string, epoch int64) int64 {
	for _, c := range p.cursors {
		if c.Region == region && c.Epoch == epoch {
			return c.Seq
		}
	}
	return 0
}

// RegionProgress says how far the projections have followed a region's ledger.
type RegionProgress struct {
	Region        string     `json:"region"`
	Lag           int64      `doc:"Entries that are settled and not yet projected." json:"lag"`
	CompleteUntil *time.Time `doc:"All priced usage before this time is projected." json:"complete_until,omitempty"`

	current bool  // the newest settled watermark is projected
	behind  int64 // seconds from the projected watermark to that one

	dailyLag time.Duration // of the projected watermark
}

// Regions returns the progress of each region.
func (p *Position) Regions() (out []RegionProgress) {
	for _, c := range p.cursors {
		if len(out) == 0 || out[len(out)-1].Region != c.Region {
			out = append(out, RegionProgress{Region: c.Region})
		}
		r := &out[len(out)-1]
		r.Lag += c.Head - c.Seq
		if c.Watermark > 0 {
			r.CompleteUntil, r.dailyLag = new(Instant(c.Watermark)), time.Duration(c.DailyLag)*time.Second
		}
		r.current = r.CompleteUntil != nil && r.CompleteUntil.Unix() >= c.ClosedUntil
		if r.behind = 0; r.CompleteUntil != nil {
			r.behind = max(0, c.ClosedUntil-r.CompleteUntil.Unix())
		}
	}
	return out
}
