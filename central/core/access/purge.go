package access

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
)

// The least that may be kept: a client may repeat a request for a day, and what
// persons changed is kept for a year of accounts.
const (
	MinAnswers  = 24 * time.Hour
	MinAuditLog = 366 * 24 * time.Hour
)

const (
	purgeBatch = 500         // rows deleted in one transaction
	purgeEach  = time.Minute // between rounds that found little
)

// Retention is how long rows are kept from their writing.
type Retention struct {
	Answers  time.Duration // stored answers: a key that is repeated later is a new request
	AuditLog time.Duration // the audit log; zero keeps it for ever
}

// DefaultRetention keeps answers for a week and the audit log for ever.
func DefaultRetention() Retention { return Retention{Answers: 7 * 24 * time.Hour} }

// Validate reports every fault at once.
func (r Retention) Validate() error {
	var faults []error
	if r.Answers < MinAnswers {
		faults = append(faults, fmt.Errorf("keep_answers is %s: use %s or more, because clients may retry a request for that long", r.Answers, MinAnswers))
	}
	if r.AuditLog != 0 && r.AuditLog < MinAuditLog {
		faults = append(faults, fmt.Errorf("keep_audit_log is %s: use %s or more, or 0s to keep it for ever", r.AuditLog, MinAuditLog))
	}
	return errors.Join(faults...)
}

// PurgeStats counts a Purger's work.
type PurgeStats struct {
	Answers, AuditLines, Failures atomic.Uint64
}

// Purger deletes what is older than the Retention, in small transactions. Any number
// of servers may run one.
type Purger struct {
	keep    Retention
	service *Service
	log     *slog.Logger
	stats   PurgeStats
	cancel  context.CancelFunc
	done    chan struct{}
}

// NewPurger checks the retention. Nothing is deleted before Start or Step.
func NewPurger(keep Retention, service *Service, log *slog.Logger) (*Purger, error) {
	if err := keep.Validate(); err != nil {
		return nil, err
	}
	return &Purger{keep: keep, service: service, log: log}, nil
}

// Stats gives the counters.
func (p *Purger) Stats() *PurgeStats { return &p.stats }

// Step deletes a batch of each table, the oldest rows first, and tells whether more
// may be left.
func (p *Purger) Step(ctx context.Context) (more bool, err error) {
	s := p.service
	for _, t := range []struct {
		name   string
		keep   time.Duration
		delete func(Store, context.Context, int64, int) (int, error)
		count  *atomic.Uint64
	}{
		{"answers", p.keep.Answers, Store.PurgeAnswers, &p.stats.Answers},
		{"audit lines", p.keep.AuditLog, Store.PurgeAudit, &p.stats.AuditLines},
	} {
		if t.keep == 0 {
			continue
		}
		before, gone := s.wall().Add(-t.keep).UnixMicro(), 0
		fault := s.runner.Do(ctx, "access.purge", func(ctx context.Context, tx store.Tx) (err error) {
			gone, err = t.delete(s.stores(tx), ctx, before, purgeBatch)
			return err
		})
		if fault != nil {
			err = errors.Join(err, fmt.Errorf("delete old %s: %w", t.name, fault))
			continue
		}
		t.count.Add(uint64(gone))
		more = more || gone == purgeBatch
	}
	return more, err
}

// Start purges in the background until Close.
func (p *Purger) Start(ctx context.Context) {
	ctx, p.cancel = context.WithCancel(ctx)
	p.done = make(chan struct{})
	go p.run(ctx)
}

// Close stops the Purger and waits for it.
func (p *Purger) Close() {
	if p.cancel != nil {
		p.cancel()
		<-p.done
	}
}

func (p *Purger) run(ctx context.Context) {
	defer close(p.done)
	t := time.NewTicker(purgeEach)
	defer t.Stop()
	for {
		more, err := p.Step(ctx)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			p.stats.Failures.Add(1)
			p.log.Warn("old rows are not deleted for now; trying again", slog.Any("error", err))
		}
		if more && err == nil {
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
	}
}
