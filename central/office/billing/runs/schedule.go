package runs

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/settings"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// finalDelay lets the last sessions of a terminated service end before its final invoice.
const finalDelay = 15 * time.Minute

// scheduleEachMinute returns a step that calls schedule in each minute of the office's clock, and after a change of the
// settings. It repeats a failed call at its next turn, because a sandbox's clock does not move until the step succeeds.
func (s *Service) scheduleEachMinute(schedule func(context.Context) (string, error)) loop.Step {
	last := s.now().Truncate(time.Minute)
	var err error
	return func(ctx context.Context) error {
		minute := s.now().Truncate(time.Minute)
		if s.settingsChanged.Swap(false) || !minute.Equal(last) || err != nil {
			last = minute
			_, err = schedule(ctx)
		}
		return err
	}
}

// Schedule starts a run if scheduled billing is on and a cycle has ended since the last scheduled
// run. It returns the run's id, or "". Of several servers, one starts the run.
func (s *Service) Schedule(ctx context.Context) (run string, err error) {
	due, err := store.Read(ctx, s.env.DB, "billing.due", s.due)
	if err != nil || due.IsZero() {
		return "", err
	}
	return store.Run(ctx, s.env.DB, "billing.schedule", func(ctx context.Context, tx store.Tx) (string, error) {
		last, err := settings.Load(ctx, tx, settingRow(scheduledUntil), time.Time{})
		if err != nil || !due.After(last) {
			return "", err
		}
		if err := settings.Save(ctx, tx, settingRow(scheduledUntil), due); err != nil {
			return "", err
		}
		return s.start(ctx, tx, runRow{Until: due, Cycles: true, Scheduled: true})
	})
}

// due returns the newest end of any cycle that a scheduled run should bill now, or the zero time. A
// cycle is ready when every region's watermark has passed its end, or the wait for them is over.
func (s *Service) due(ctx context.Context, tx store.Tx) (due time.Time, err error) {
	set, err := loadSettings(ctx, tx)
	if err != nil || !set.Scheduled {
		return due, err
	}
	ledgers, err := readLedgers(ctx, tx)
	if err != nil {
		return due, err
	}
	now := s.now()
	ready := now
	for i := range ledgers {
		ready = earlier(ready, ledgers[i].completeUntil())
	}
	return s.unbilledEnd(ctx, tx, later(ready, now.AddDate(0, 0, -set.WaitDays)))
}

// nextSchedule has a sandbox's clock stop each hour while an ended cycle waits for the regions' watermarks.
func (s *Service) nextSchedule(ctx context.Context, tx store.Tx) (time.Time, error) {
	if set, err := loadSettings(ctx, tx); err != nil || !set.Scheduled {
		return time.Time{}, err
	}
	now := s.now()
	if end, err := s.unbilledEnd(ctx, tx, now); err != nil || end.IsZero() {
		return time.Time{}, err
	}
	return now.Truncate(time.Hour).Add(time.Hour), nil
}

// unbilledEnd returns the newest end of any cycle up to ready, or the zero time if a scheduled run has billed that.
func (s *Service) unbilledEnd(ctx context.Context, tx store.Tx, ready time.Time) (due time.Time, err error) {
	profiles, err := db.Rows[profile](ctx, tx, "list billing cycles", `SELECT DISTINCT cycle, anniversary, zone FROM billing_profiles WHERE account > ''`)
	if err != nil {
		return due, err
	}
	for _, p := range append(profiles, profile{}) {
		if c, err := s.cycleOf(&p); err == nil { // the run lists an account whose zone is unknown
			due = later(due, c.lastEnd(ready).UTC())
		}
	}
	last, err := settings.Load(ctx, tx, settingRow(scheduledUntil), time.Time{})
	if err != nil || !due.After(last) {
		return time.Time{}, err
	}
	return due, nil
}

// watchTerminations enqueues the final invoice of an account that has lost a service.
func (s *Service) watchTerminations(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var requests []jobs.Request
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.OrderExecuted && c.Action == string(feed.ActionTerminate) {
			requests = append(requests, jobs.Request{Kind: finalJob, ID: finalJob + "@" + c.Order, Args: c.Account, RunAt: s.now().Add(finalDelay)})
		}
	}
	if len(requests) == 0 {
		return nil
	}
	if settings, err := loadSettings(ctx, tx); err != nil || !settings.Scheduled {
		return err
	}
	_, err := s.env.Jobs.Enqueue(ctx, tx, requests...)
	return err
}

// billFinal issues the final invoice of an account without services. An account that is on a
// company's invoice, or has a held draft, is left to the next run.
func (s *Service) billFinal(ctx context.Context, job *jobs.Run) error {
	return s.billIf(ctx, job, isFinal)
}

// billIf invoices the account that a job names, if it meets a condition.
func (s *Service) billIf(ctx context.Context, job *jobs.Run, meets func(context.Context, store.Tx, *account) (bool, error)) error {
	var id string
	if err := job.Decode(&id); err != nil {
		return err
	}
	until := s.now()
	if _, err := s.collectFor(ctx, id, until); err != nil {
		return err
	}
	return s.commit(ctx, job, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		progress.Finished = true
		a, err := loadAccount(ctx, tx, id)
		if err != nil {
			return err
		}
		if ok, err := meets(ctx, tx, a); err != nil || !ok {
			return err
		}
		b, err := s.planOne(ctx, tx, a, until)
		if err != nil {
			return err
		}
		return s.apply(ctx, tx, b)
	})
}

// isFinal reports whether the accounts on an invoice have had services, and all are terminated.
func isFinal(ctx context.Context, tx store.Tx, a *account) (bool, error) {
	states, err := db.Values[bool](ctx, tx, "look for services", `SELECT DISTINCT terminated FROM published.subscriptions WHERE account = ANY($1::TEXT[])`,
		db.Column(a.members(), func(a *account) string { return a.ID }))
	return slices.Equal(states, []bool{true}), err
}

// planOne plans an invoice outside a run. It is never held, and says so if it is the account's last.
func (s *Service) planOne(ctx context.Context, tx store.Tx, a *account, until time.Time) (*batch, error) {
	b, err := s.plan(ctx, tx, order{until: until}, []*account{a})
	if err != nil {
		return nil, err
	}
	x := b.bills[0]
	if x.invoice == nil {
		return b, x.err
	}
	final, err := isFinal(ctx, tx, a)
	if final {
		x.invoice.Reason = web.Plain(web.T(s.inLanguage(ctx, x.invoice.Language), "Final invoice"))
	}
	return b, err
}

// collectFor is collect for the accounts on one invoice.
func (s *Service) collectFor(ctx context.Context, id string, until time.Time) (incomplete []string, err error) {
	a, err := store.Read(ctx, s.env.DB, "billing.account", func(ctx context.Context, tx store.Tx) (*account, error) { return loadAccount(ctx, tx, id) })
	if err != nil {
		return nil, err
	}
	return s.collect(ctx, until, accountWait, a.members())
}
