// Package upgrade brings the data that earlier releases have stored into the form of this one.
//
// The job upgrade.steps runs the steps of steps.go in their order, while the centre serves. Each transaction does one
// batch of one step and records how far it has come, so any number of servers may work at once, and a crash loses
// nothing. The record is in the database, so a restored backup or a sandbox gets the steps that its own data lacks.
package upgrade

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/network/live"
)

const (
	jobKind = "upgrade.steps"

	planEvery = time.Hour
	planRetry = 10 * time.Second
)

// Step converts one kind of data.
type Step struct {
	// Name is stored, so it never changes.
	Name string
	// Until is the last release that writes the old form. While that release may run beside this one, the step is
	// repeated whenever one of its servers has run.
	Until cockroach.Release
	// Run does one batch from Progress.Checkpoint, and sets Progress.Finished after the last. It must leave alone what
	// is already in the new form.
	Run jobs.Step
}

// final reports whether no server can write the old form any more.
func (s Step) final() bool { return s.Until < cockroach.PreviousRelease }

func (s Step) due(last corerows.UpgradeStep) bool {
	return !last.Finished || !last.Final && (last.Again || s.final())
}

type upgrade struct {
	*feature.Env
	steps []Step
}

// Register adds the job, and enqueues it whenever a step is due. Call it before env starts: this server then replaces
// the report of the one that ran at its address, which may have been of an earlier release.
func Register(ctx context.Context, env *feature.Env, steps []Step) {
	u := upgrade{env, steps}
	env.Jobs.Register(jobs.Kind{Name: jobKind, Run: jobs.Steps(u.advance), Irrevocable: true})
	err := u.plan(ctx, false)
	env.Run(func(ctx context.Context) {
		for {
			wait := planEvery
			if err != nil {
				wait = planRetry
			}
			if !loop.Sleep(ctx, wait) {
				return
			}
			err = u.plan(ctx, err != nil)
		}
	})
}

// plan enqueues the job if a step is due. missed says that an earlier call has failed, and may have missed a server.
func (u upgrade) plan(ctx context.Context, missed bool) error {
	err := u.DB.Do(ctx, "upgrade.plan", func(ctx context.Context, tx store.Tx) error {
		versions, err := live.ServerVersions(ctx, tx)
		if err != nil {
			return err
		}
		if missed || slices.ContainsFunc(versions, isEarlier) {
			if err := corerows.RepeatUpgradeSteps(ctx, tx); err != nil {
				return err
			}
		}
		step, _, err := u.next(ctx, tx)
		if err != nil || step == nil {
			return err
		}
		return u.enqueue(ctx, tx)
	})
	if err != nil && !missed && ctx.Err() == nil {
		u.Log.Warn("the upgrade steps cannot be started yet", "error", err)
	}
	return err
}

func isEarlier(version string) bool {
	release, ok := cockroach.ReleaseOf(version)
	return ok && release < cockroach.ThisRelease
}

// enqueue adds the job, unless there is one at work, or a failed one that waits for a person.
func (u upgrade) enqueue(ctx context.Context, tx store.Tx) error {
	for _, state := range []jobs.State{jobs.Queued, jobs.Running, jobs.Failed} {
		found, err := u.Jobs.List(ctx, tx, jobs.Filter{State: state, Kind: jobKind, Limit: 1})
		if err != nil || len(found) > 0 {
			return err
		}
	}
	_, err := u.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: jobKind})
	return err
}

// next returns the first step that is due, or nil, and the pass to continue.
func (u upgrade) next(ctx context.Context, tx store.Tx) (*Step, corerows.UpgradeStep, error) {
	passes, err := corerows.UpgradeSteps(ctx, tx)
	i := slices.IndexFunc(u.steps, func(s Step) bool { return s.due(passes[s.Name]) })
	if err != nil || i < 0 {
		return nil, corerows.UpgradeStep{}, err
	}
	step := &u.steps[i]
	pass, begun := passes[step.Name]
	if !begun || pass.Finished {
		pass = corerows.UpgradeStep{Name: step.Name, Final: step.final()}
	}
	return step, pass, nil
}

// advance does one batch. The job's progress counts the steps that it has finished.
func (u upgrade) advance(ctx context.Context, tx store.Tx, job *jobs.Job, all *jobs.Progress) error {
	step, pass, err := u.next(ctx, tx)
	if err != nil {
		return err
	}
	if step == nil {
		all.Finished = true
		return nil
	}
	at := jobs.Progress{Checkpoint: pass.Checkpoint}
	if err := step.Run(ctx, tx, job, &at); err != nil {
		return fmt.Errorf("upgrade step %s: %w", step.Name, err)
	}
	pass.Checkpoint, pass.Finished = at.Checkpoint, at.Finished
	if pass.Finished {
		pass.Checkpoint = ""
		all.Done++
	}
	return corerows.SaveUpgradeStep(ctx, tx, pass)
}
