package collections

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	restorehold "meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/tz"
)

// RunJob is the kind of the job that takes the steps which are due. It runs every hour.
const RunJob = "collections.run"

// Service runs collections, and keeps their policies and holds.
type Service struct {
	env       *feature.Env
	invoices  *invoices.Service
	customers *records.Service
	zone      *time.Location
	terminate func(context.Context, store.Tx, []string) error
}

// Register adds the routes, the job, and the observers that restore service in a payment's transaction.
func Register(env *feature.Env, c *records.Service, inv *invoices.Service) *Service {
	s := &Service{env: env, invoices: inv, customers: c, zone: tz.Of(env.Installation)}
	s.routes()
	env.OverdueToRestore, env.BeforeWriteOff = s.toRestore, s.keepStopped
	inv.OnSettled(s.restoreSettled)
	inv.OnCorrected(s.reviewCorrected)
	env.Core.Changes.Subscribe(s.observe)
	c.Hold(records.Holder{Name: "collection_holds", Export: s.exportHolds, Erase: eraseHolds})
	env.Jobs.Schedule(jobs.Kind{Name: RunJob, Run: s.run}, jobs.Every(time.Hour))
	env.Jobs.Register(jobs.Kind{Name: reviewJob, Run: jobs.Steps(s.reviewFees)})
	env.Holds.Add(restorehold.Kind{Name: restorehold.Collections, Jobs: []string{RunJob}})
	env.Agenda.Add(agenda.Task{Name: "collect debts", Next: s.nextOpening})
	return s
}

// nextOpening has a sandbox's clock stop when today's working hours begin. All other steps are due at midnight.
func (s *Service) nextOpening(ctx context.Context, tx store.Tx) (time.Time, error) {
	r, err := s.rules(ctx, tx)
	if err != nil || len(r.policies) == 0 || r.clock.Hour() >= r.calendar.FromHour {
		return time.Time{}, err
	}
	return time.Date(r.clock.Year(), r.clock.Month(), r.clock.Day(), r.calendar.FromHour, 0, 0, 0, s.zone), nil
}

// observe restores service after a promised payment, and after money that a suspension may be waiting for.
func (s *Service) observe(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var paid []string
	for i := range changes {
		switch c := &changes[i]; {
		case c.Kind == observe.PromiseChanged && c.Amount > 0:
			if err := s.restore(ctx, tx, []string{c.Account}); err != nil {
				return err
			}
		case c.Kind == observe.PaymentReceived || c.Kind == observe.AdjustmentPosted && c.Action == string(payments.ManualCredit):
			paid = append(paid, c.Account)
		}
	}
	if len(paid) == 0 {
		return nil
	}
	return s.restoreSettled(ctx, tx, paid)
}

// picked is a batch of accounts.
type picked struct {
	work []string // those on which something is due
	last string   // empty after the last batch
}

// pick only reads, so the accounts with nothing to do cost a run few statements and hold up no payment.
func (s *Service) pick(ctx context.Context, after string) (picked, error) {
	return store.Read(ctx, s.env.DB, "collections.pick", func(ctx context.Context, tx store.Tx) (out picked, err error) {
		r, err := s.rules(ctx, tx)
		if err != nil {
			return out, err
		}
		ids, err := candidates(ctx, tx, r, after)
		if err != nil || len(ids) == 0 {
			return out, err
		}
		if len(ids) == batch {
			out.last = ids[batch-1]
		}
		r.picking = true
		found, err := s.load(ctx, tx, r, ids)
		for _, d := range found {
			if d.problem != "" || len(d.newlyOverdue(r.moment)) > 0 || len(d.plan(r.moment)) > 0 {
				out.work = append(out.work, d.Account)
			}
		}
		return out, err
	})
}

func (s *Service) run(ctx context.Context, r *jobs.Run) error {
	if err := s.takeSteps(ctx, r); err != nil {
		return err
	}
	return s.flagLimits(ctx, r)
}

// takeSteps commits each account by itself. After a crash it starts over, and finds nothing due on those that are done.
func (s *Service) takeSteps(ctx context.Context, r *jobs.Run) error {
	for after := ""; ; {
		next, err := s.pick(ctx, after)
		if err != nil {
			return err
		}
		for _, account := range next.work {
			if err := s.runAccount(ctx, r, account); err != nil {
				return err
			}
		}
		if after = next.last; after == "" {
			return nil
		}
		if err := r.Commit(ctx, func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil }); err != nil { // renews the lease
			return err
		}
	}
}

// runAccount stores an error for staff to see, so that one account does not stop the others.
func (s *Service) runAccount(ctx context.Context, r *jobs.Run, account string) error {
	err := r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Done++
		return s.collect(ctx, tx, account)
	})
	if err == nil || errors.Is(err, jobs.ErrLost) || ctx.Err() != nil {
		return err
	}
	s.env.Log.Warn("a collection step failed; the next run tries again", slog.String("account", account), slog.Any("error", err))
	text := strings.ToValidUTF8(err.Error(), "")
	if errors.Is(err, entities.ErrUnconfirmed) {
		text = "the late fee cannot be issued: confirm the number series of debit notes"
	}
	return r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, _ *jobs.Progress) error {
		_, err := db.Exec(ctx, tx, "store a run's error", `INSERT INTO collection_steps (account, invoice, step, action, at, amount, detail)
			VALUES ($1, '', '', '', $2, 0, $3) ON CONFLICT (account, invoice, step) DO UPDATE SET at = excluded.at,
			detail = excluded.detail`, account, s.env.Now(), text)
		return err
	})
}

// CollectionRun is a run that was started.
type CollectionRun struct {
	Job string `doc:"GET /v1/jobs/{id} has its state, and in done the number of accounts that it has changed." json:"job"`
}

func (s *Service) startRun(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (CollectionRun, error) {
	ids, err := s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: RunJob})
	if err != nil {
		return CollectionRun{}, err
	}
	return CollectionRun{ids[0]}, nil
}
