package jobs

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/agenda"
)

// Period returns the period of a schedule that contains an instant.
type Period func(now time.Time) (start, end time.Time)

// Every has periods of a fixed length. Hours and days begin on the hour and at midnight in UTC.
func Every(length time.Duration) Period {
	return func(now time.Time) (start, end time.Time) {
		start = now.Truncate(length)
		return start, start.Add(length)
	}
}

// Once is a single endless period, for work that an installation needs one time.
func Once(time.Time) (start, end time.Time) {
	return time.Unix(0, 0), time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
}

type schedule struct {
	kind   string
	period Period
	chore  bool
	fired  time.Time // the start of the last period that this server has enqueued
}

// Schedule registers a kind and enqueues one job of it in each period, however many servers run.
// The job's argument is the period's start. A period in which no server ran is skipped.
func (q *Queue) Schedule(k Kind, period Period) {
	q.Register(k)
	q.schedules = append(q.schedules, &schedule{kind: k.Name, period: period})
}

// ScheduleChore is Schedule for work that changes no money and no service, such as deleting old rows. A sandbox does it
// once at the end of an advance, instead of in each period on the way.
func (q *Queue) ScheduleChore(k Kind, period Period) {
	q.Register(k)
	q.schedules = append(q.schedules, &schedule{kind: k.Name, period: period, chore: true})
}

// Scheduled lists the kinds that have a schedule.
func (q *Queue) Scheduled() []string {
	return db.Column(q.schedules, func(s *schedule) string { return s.kind })
}

// Fire enqueues the jobs of new periods, with or without chores. The id names the period, so only one server's insert
// counts. Serve calls it; others may do so only while Serve is paused.
func (q *Queue) Fire(ctx context.Context, chores bool) error {
	now := q.Now()
	chores = chores && !agenda.PaceOf(q.Agenda).PostponeChores
	var requests []Request
	starts := map[*schedule]time.Time{}
	for _, s := range q.schedules {
		if start, end := s.period(now); start.After(s.fired) && (chores || !s.chore) {
			starts[s] = start
			requests = append(requests, Request{Kind: s.kind, ID: s.kind + "@" + start.UTC().Format("20060102T150405Z"), Args: start.UTC(), periodEnd: &end})
		}
	}
	if len(requests) == 0 {
		return nil
	}
	err := q.DB.Do(ctx, "jobs.schedule", func(ctx context.Context, tx store.Tx) error {
		_, err := q.Enqueue(ctx, tx, requests...)
		return err
	})
	if err != nil {
		return err
	}
	for s, start := range starts {
		s.fired = start
	}
	return nil
}

// purge deletes done and cancelled jobs after the retention. Failed jobs stay until a person acts.
func (q *Queue) purge(ctx context.Context, tx store.Tx, _ *Job, p *Progress) error {
	const batch = 1000
	n, err := db.Exec(ctx, tx, "purge jobs", `DELETE FROM jobs WHERE id IN (SELECT id FROM jobs
		WHERE state IN ('done', 'cancelled') AND created_at < $1 AND finished_at < $1 AND (period_end IS NULL OR period_end < $1) LIMIT $2)`,
		q.Now().Add(-q.cfg.Retention), batch)
	p.Done, p.Finished = p.Done+n, n < batch
	return err
}
