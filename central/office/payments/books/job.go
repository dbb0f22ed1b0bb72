package books

import (
	"context"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/jobs/long"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection"
)

const (
	// jobKind computes the month ends and the checks of a large installation. One such job runs at a time.
	jobKind = "books.compare"
	// checksLifetime is how long the job's checks are shown. Much that they read can change without a booking.
	checksLifetime = time.Hour
)

type jobArgs struct {
	Days   []string `json:"Days"`             // whose month ends are computed
	Checks string   `json:"Checks,omitempty"` // the month that is then checked
}

// steps counts the carrying of the closed months' sums, each month end's parts, and each check.
func (a jobArgs) steps() int64 {
	n := 1 + len(a.Days)*monthend.Steps
	if a.Checks != "" {
		n += checkSteps
	}
	return int64(n)
}

// startJob returns the job that is under way, or else starts one.
func (s *service) startJob(ctx context.Context, args jobArgs) (jobs.Job, error) {
	return store.Run(ctx, s.DB, "books.start", func(ctx context.Context, tx store.Tx) (jobs.Job, error) {
		id, err := long.Pending(ctx, tx, jobKind)
		if err != nil {
			return jobs.Job{}, err
		}
		if id == "" {
			id = s.NewID()
			if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: jobKind, ID: id, Args: args}); err != nil {
				return jobs.Job{}, err
			}
		}
		return s.Jobs.Get(ctx, tx, id)
	})
}

func (s *service) runJob(ctx context.Context, r *jobs.Run) error {
	var args jobArgs
	if err := r.Decode(&args); err != nil {
		return err
	}
	var done atomic.Int64
	counted := monthend.WithSteps(ctx, func() { done.Add(1) })
	progress := func(p *jobs.Progress) { p.Done, p.Total = min(done.Load(), args.steps()), args.steps() }
	return long.DoWithProgress(counted, r, progress, func(ctx context.Context) error { return s.compute(ctx, args) })
}

func (s *service) compute(ctx context.Context, args jobArgs) error {
	began := s.Wall()
	if err := dayend.Carry(ctx, s.Env); err != nil {
		return err
	}
	monthend.Step(ctx)
	for _, day := range args.Days {
		if err := s.renewEnd(ctx, day); err != nil {
			return err
		}
	}
	if args.Checks == "" {
		return nil
	}
	return s.renewChecks(ctx, args.Checks, began)
}

func (s *service) renewEnd(ctx context.Context, day string) (err error) {
	r := result{BeganAt: s.Wall()}
	if r.Turnover, err = s.turnover(ctx, day); err != nil {
		return err
	}
	if err := projection.Await(ctx, s.DB); err != nil {
		return err
	}
	if r.Result.End, err = s.computeEnd(ctx, day); err != nil {
		return err
	}
	return s.saveResult(ctx, endResult, day, r)
}

// renewChecks stores nothing if something was booked into the month since its end was computed.
func (s *service) renewChecks(ctx context.Context, month string, began time.Time) error {
	dates := wholeMonth(month)
	plan, err := s.planEnds(ctx, dates)
	if err != nil {
		return err
	}
	checks := result{BeganAt: began}
	if checks.Turnover, err = s.turnover(ctx, dates.Through); err != nil {
		return err
	}
	var fresh []*monthEnd
	for _, day := range plan.days {
		r, err := s.readResult(ctx, endResult, day)
		if err != nil {
			return err
		}
		if e := r.endOf(day, s.today()); e != nil {
			fresh = append(fresh, e)
		}
	}
	ends := plan.with(fresh)
	if ends.behind {
		return nil
	}
	if checks.Result.Checks, err = s.runChecks(ctx, month, ends); err != nil {
		return err
	}
	return s.saveResult(ctx, checksResult, dates.Through, checks)
}

// keptChecks returns the checks of a job that began at an instant or later. It starts that job if there was none, and
// returns its progress unless it ends in a moment.
func (s *service) keptChecks(ctx context.Context, out periodChecks, since time.Time) (periodChecks, error) {
	patience, cancel := context.WithTimeout(ctx, endsWait)
	defer cancel()
	dates := wholeMonth(out.Month)
	isFresh := func(r result) bool {
		return r.current && !r.BeganAt.Before(since) && s.Wall().Sub(r.EndedAt) < checksLifetime
	}
	for {
		r, err := s.readResult(ctx, checksResult, dates.Through)
		if err != nil {
			return out, err
		}
		if isFresh(r) {
			return periodChecks{Month: out.Month, Items: r.Result.Checks, CheckedAt: r.EndedAt.UTC()}, nil
		}
		args := jobArgs{Checks: out.Month}
		if args.Days, err = s.staleDays(ctx, dates, isFresh); err != nil {
			return out, err
		}
		job, err := s.startJob(ctx, args)
		if err != nil {
			return out, err
		}
		if !loop.Sleep(patience, pollEvery) {
			out.Behind, out.Job = true, &job
			return out, ctx.Err()
		}
	}
}

// staleDays lists the days whose month ends a period needs, and for which there is no fresh result.
func (s *service) staleDays(ctx context.Context, dates DateRange, isFresh func(result) bool) (days []string, _ error) {
	plan, err := s.planEnds(ctx, dates)
	if err != nil {
		return nil, err
	}
	for _, day := range plan.days {
		r, err := s.readResult(ctx, endResult, day)
		if err != nil {
			return nil, err
		}
		if !isFresh(r) || r.endOf(day, s.today()) == nil {
			days = append(days, day)
		}
	}
	return days, nil
}
