package projection

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/ops/alarm"
	"meridian/ops/metrics"
)

// stalledAfter is how long the projections may fail before the alarm is raised.
const stalledAfter = time.Minute

// Projector keeps the projections current. Every server runs one.
type Projector struct {
	env     *feature.Env
	tariffs *tariffs
	turns   *store.Turns
	seen    atomic.Pointer[Position] // at the last poll

	observers []MovementObserver

	refundObservers []MovementObserver
	statusObservers []MovementObserver
	actionObserver  ActionObserver
	sampleObserver  func(context.Context, store.Tx, []Sampled) error

	mu           sync.Mutex
	failure      error
	failingSince time.Time
}

// Register starts the projections with env, and adds their routes, jobs, metric and alarm.
func Register(env *feature.Env) *Projector {
	p := &Projector{env: env, tariffs: &tariffs{catalog: env.DB.Catalog}, turns: store.NewTurns(env.Workers)}
	env.Core.Changes.Subscribe(p.watchCreated)
	env.Core.Changes.Subscribe(keepFormerAddresses)
	env.Jobs.Register(jobs.Kind{Name: rebuildJob, Run: p.watchRebuild, Irrevocable: true})
	env.Jobs.ScheduleChore(jobs.Kind{Name: "subscriptions.sweep", Run: jobs.Steps(p.sweep)}, jobs.Every(24*time.Hour))
	// A server that does not know the period yet must not take the day's job, with which it would do nothing.
	expiring := func() bool { return env.RetentionInForce().Sessions > 0 }
	env.Jobs.ScheduleChore(jobs.Kind{Name: "sessions.expire", Run: jobs.Steps(p.expireSessions), Here: expiring},
		agenda.DailyWhile(expiring))
	loop.Start(env, loop.Loop{Name: "advance the projections", Every: pollEvery, AtOnce: true, Awaited: true,
		Step: p.follow, When: behind()})
	loop.Start(env, loop.Loop{Name: "check unpaid subscriptions", Every: checkEvery, AtOnce: true, Step: p.checker(), When: p.checksDue()})
	env.Sample(p.samples)
	env.Alarm(alarm.Definition{Name: "projection_stalled", Severity: alarm.Warning,
		Means: "The projections are failing, so sessions, traffic and charges in the console are out of date. Charging is not affected."}, p.stalled)
	p.registerRoutes()
	return p
}

// Metrics describes the package's metrics.
func Metrics() []metrics.Metric {
	return []metrics.Metric{{Name: "projection_lag_entries", Kind: metrics.Gauge, Labels: []string{"region"},
		Help: "Ledger entries that are settled and not yet in the tables of sessions, traffic and charges."},
		{Name: "projection_delay_seconds", Kind: metrics.Gauge, Labels: []string{"region"},
			Help: "How far those tables are behind the settled entries, by the region's watermarks."}}
}

func (p *Projector) samples(ctx context.Context) (out []metrics.Sample) {
	pos, err := p.position(ctx)
	if err != nil {
		return nil
	}
	for _, r := range pos.Regions() {
		out = append(out, metrics.Sample{Name: "projection_lag_entries", Value: float64(r.Lag), Labels: []string{r.Region}},
			metrics.Sample{Name: "projection_delay_seconds", Value: float64(r.behind), Labels: []string{r.Region}})
	}
	return out
}

// progress is each region's progress at the last poll.
func (p *Projector) progress() []RegionProgress {
	if pos := p.seen.Load(); pos != nil {
		return pos.Regions()
	}
	return nil
}

// noteStep records the outcome of a step.
func (p *Projector) noteStep(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil && p.failure == nil {
		p.failingSince = time.Now() //meridian:wallclock
	}
	p.failure = err
}

func (p *Projector) stalled(context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failure == nil || time.Since(p.failingSince) < stalledAfter { //meridian:wallclock
		return nil
	}
	return fmt.Errorf("failing since %s: %w", p.failingSince.UTC().Format(time.RFC3339), p.failure)
}
