// Package housekeeping keeps the centre's database small and its statements fast. It runs the archive's jobs and
// routes, keeps the accounts' checkpoints current, and prunes the feeds. See docs/admin/archive.md.
package housekeeping

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/ledger/archive"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/tz"
)

// Kinds of jobs.
const (
	scheduledJob = "archive.scheduled"
	runJob       = "archive.run"
	restoreJob   = "archive.restore"
	pruneJob     = "feed.prune"
)

const (
	day = 24 * time.Hour
	// keepFeed is how long a superseded feed row stays after it was sent. It outlasts a rolling upgrade, whose older
	// servers cannot send a feed with gaps.
	keepFeed = 7 * day
	// checkpointEvery is how often a server that has caught up adds new entries to the checkpoints.
	checkpointEvery = 2 * time.Second
)

type service struct {
	*feature.Env
	archive *archive.Service
}

// Register adds the jobs, the routes and the checkpoints' loop.
func Register(env *feature.Env) error {
	s := &service{env, &archive.Service{Runner: env.DB, Stores: env.DB.Archive, Key: env.DataKey, Zone: tz.Of(env.Installation), Now: env.Now}}
	if dir := env.Retention.ArchiveDir; dir != "" {
		var err error
		if s.archive.Dir, err = filepath.Abs(dir); err != nil {
			return fmt.Errorf("archive.dir: %w", err)
		}
		env.DB.UseArchive(s.archive.Dir)
		env.Jobs.Register(jobs.Kind{Name: runJob, Run: s.run})
		env.Jobs.Register(jobs.Kind{Name: restoreJob, Run: s.restore})
		chosen := func() bool { return !s.due().IsZero() }
		env.Jobs.ScheduleChore(jobs.Kind{Name: scheduledJob, Run: s.runScheduled, Here: chosen}, agenda.DailyWhile(chosen))
	}
	env.Jobs.ScheduleChore(jobs.Kind{Name: pruneJob, Run: jobs.Steps(s.pruneFeeds)}, jobs.Every(day))
	loop.Start(env, loop.Loop{Name: "advance the accounts' checkpoints", RealTime: true, Every: checkpointEvery, AtOnce: true,
		Step: s.advanceCheckpoints, When: cockroach.CheckpointsBehind()})
	watchImports(env)
	s.registerRoutes()
	return nil
}

// due returns the end of the last day that has the configured age, or zero if no age is set.
func (s *service) due() time.Time {
	age := s.RetentionInForce().ArchiveAfter
	if age == 0 {
		return time.Time{}
	}
	y, m, d := s.Now().Add(-age).In(s.archive.Zone).Date()
	return time.Date(y, m, d, 0, 0, 0, 0, s.archive.Zone)
}

// commitOf counts the moved entries as the job's progress.
func commitOf(r *jobs.Run) archive.Commit {
	return func(ctx context.Context, step archive.Step) error {
		return r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
			n, err := step(ctx, tx)
			p.Done += n
			return err
		})
	}
}

func (s *service) run(ctx context.Context, r *jobs.Run) error {
	var before time.Time
	if err := r.Decode(&before); err != nil {
		return err
	}
	return s.archive.Archive(ctx, before, commitOf(r))
}

func (s *service) runScheduled(ctx context.Context, r *jobs.Run) error {
	if before := s.due(); !before.IsZero() {
		return s.archive.Archive(ctx, before, commitOf(r))
	}
	return nil
}

type restoreArgs struct {
	Files archive.Filter `json:"Files"`
	Until time.Time      `json:"Until"`
}

func (s *service) restore(ctx context.Context, r *jobs.Run) error {
	var args restoreArgs
	if err := r.Decode(&args); err != nil {
		return err
	}
	return s.archive.Restore(ctx, args.Files, args.Until, commitOf(r))
}

// advanceCheckpoints catches up with the ledgers of this server's regions.
func (s *service) advanceCheckpoints(ctx context.Context) error {
	return loop.Crew{Size: s.Workers, Due: s.regionsBehind, Batch: s.DB.AdvanceCheckpointsOf}.Step(ctx)
}

func (s *service) regionsBehind(ctx context.Context) ([]string, error) {
	behind, err := store.Read(ctx, s.DB, "checkpoints.behind", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "regions with new entries", cockroach.CheckpointsBehind().Due[0])
	})
	return slices.DeleteFunc(behind, func(region string) bool { return !s.Roster.Owns(region) }), err
}

// pruneFeeds prunes one page of one region's feed.
func (s *service) pruneFeeds(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) (err error) {
	var regions []string
	var after, deleted int64
	if p.Checkpoint == "" {
		regions, err = cockroach.AgeFeeds(ctx, tx, s.Now(), keepFeed)
	} else if err = db.ParseCursor(p.Checkpoint, &regions, &after); err == nil {
		if deleted, after, err = cockroach.PruneFeed(ctx, tx, regions[0], after); after == 0 {
			regions = regions[1:]
		}
	}
	p.Checkpoint, p.Done, p.Finished = db.Cursor(regions, after), p.Done+deleted, len(regions) == 0
	return err
}
