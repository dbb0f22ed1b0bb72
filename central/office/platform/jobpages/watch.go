package jobpages

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/ops/alarm"
	"meridian/ops/metrics"
)

// Metrics describes the package's metrics.
func Metrics() []metrics.Metric {
	return []metrics.Metric{
		{Name: "jobs", Help: "Jobs that are queued, running or failed, on all servers together.", Kind: metrics.Gauge, Labels: []string{"state"}},
		{Name: "job_delay_seconds", Kind: metrics.Gauge, Labels: []string{"kind"},
			Help: "How long the oldest due job of a kind has waited for a worker, on all servers together."},
		{Name: "jobs_completed_total", Help: "Jobs that this server has completed."},
		{Name: "job_attempts_failed_total", Help: "Attempts at jobs that failed on this server."},
	}
}

func watch(env *feature.Env) {
	env.Sample(func(ctx context.Context) []metrics.Sample {
		completed, failed := env.Jobs.Totals()
		out := []metrics.Sample{{Name: "jobs_completed_total", Value: float64(completed)}, {Name: "job_attempts_failed_total", Value: float64(failed)}}
		counts, _ := store.Read(ctx, env.DB, "jobs.count", jobs.Count) // without the database the gauge is absent
		for state, n := range counts {
			out = append(out, metrics.Sample{Name: "jobs", Value: float64(n), Labels: []string{string(state)}})
		}
		delays, _ := store.Read(ctx, env.DB, "jobs.delays", env.Jobs.Delays)
		for kind, delay := range delays {
			out = append(out, metrics.Sample{Name: "job_delay_seconds", Value: delay.Seconds(), Labels: []string{kind}})
		}
		return out
	})
	env.AlarmWhen(alarm.Definition{Name: "job_failed", Severity: alarm.Warning,
		Means: "A background job failed at every attempt, or was running at two crashes. It waits until a person retries or dismisses it."},
		jobs.AnyFailed(), func(ctx context.Context) error {
			failed, _ := store.Read(ctx, env.DB, "jobs.failed", func(ctx context.Context, tx store.Tx) ([]jobs.Job, error) { // the database has its own alarms
				return env.Jobs.List(ctx, tx, jobs.Filter{State: jobs.Failed, Limit: 1})
			})
			if len(failed) == 0 {
				return nil
			}
			return fmt.Errorf("job %s (%s) failed: see meridian ctl job list --state failed", failed[0].ID, failed[0].Kind)
		})
}
