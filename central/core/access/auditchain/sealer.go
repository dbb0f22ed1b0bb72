package auditchain

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

const (
	sealEvery   = 250 * time.Millisecond
	expireEvery = time.Minute
	lastRound   = time.Second // the time limit of the round in Close

	// expiryLead keeps Head.ExpiredBefore ahead of every server's purger, including those of
	// releases that know nothing of the chain.
	expiryLead = time.Hour
)

// Sealer extends the chain in the background. Any number of servers may run one.
type Sealer struct {
	chain    Chain
	keep     time.Duration
	now      func() time.Time
	log      *slog.Logger
	failures atomic.Uint64
	restored atomic.Bool // see Restored
	reported string      // the last error in the log
	expired  time.Time   // when expire last found nothing more to do
	cancel   context.CancelFunc
	done     chan struct{}
	wake     chan struct{} // nil unless it is Watched

	rollback func(ctx context.Context, subject, detail string) error // see OnRollback; may be nil
	lost     Position                                                // the checkpoint that it was last called for
}

// NewSealer returns a Sealer. keep is keep_audit_log; zero keeps rows for ever.
func NewSealer(chain Chain, keep time.Duration, now func() time.Time, log *slog.Logger) *Sealer {
	return &Sealer{chain: chain, keep: keep, now: now, log: log}
}

// Failures counts failed rounds. A nil Sealer has none.
func (s *Sealer) Failures() uint64 {
	if s == nil {
		return 0
	}
	return s.failures.Load()
}

// Watched replaces the Sealer's own polls. The caller must call wake while rows are unsealed, when the chain's head has
// changed, and once a minute. Call it before Start.
func (s *Sealer) Watched() (wake func()) {
	s.wake = make(chan struct{}, 1)
	return func() {
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
}

// Start runs one round, and then continues in the background until Close. A broken chain is
// logged and counted, but does not stop the centre.
func (s *Sealer) Start(ctx context.Context) {
	s.round(ctx)
	ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	s.done = make(chan struct{})
	go func() {
		defer close(s.done)
		tick := time.NewTicker(sealEvery)
		defer tick.Stop()
		for ctx.Err() == nil {
			if s.round(ctx) {
				continue
			}
			poll := tick.C
			if s.wake != nil && s.reported == "" {
				poll = nil
			}
			select {
			case <-ctx.Done():
			case <-poll:
			case <-s.wake:
			}
		}
	}()
}

// Close stops a started Sealer, after a last round for the newest rows.
func (s *Sealer) Close() {
	s.cancel()
	<-s.done
	ctx, cancel := context.WithTimeout(context.Background(), lastRound)
	defer cancel()
	s.round(ctx)
}

func (s *Sealer) round(ctx context.Context) (more bool) {
	more, err := s.Step(ctx)
	if err == nil {
		s.reported = ""
		return more
	}
	if ctx.Err() != nil {
		return false
	}
	s.failures.Add(1)
	if err.Error() != s.reported {
		s.reported = err.Error()
		level := slog.LevelWarn
		if errors.Is(err, ErrBroken) {
			level = slog.LevelError
		}
		s.log.Log(ctx, level, "sealing the audit log failed; trying again", slog.Any("error", err))
	}
	return false
}

// Step seals a batch of rows, follows the retention and advances the checkpoint. It reports
// whether work may be left. Do not call it on a started Sealer.
func (s *Sealer) Step(ctx context.Context) (more bool, err error) {
	if more, err = s.seal(ctx); err != nil {
		return false, err
	}
	behind, err := s.advanceCheckpoint(ctx)
	if now := s.now(); s.keep != 0 && now.Sub(s.expired).Abs() >= expireEvery {
		left, failed := s.expire(ctx, now)
		if !left && failed == nil {
			s.expired = now
		}
		more, err = more || left, errors.Join(err, failed)
	}
	return more || behind, err
}

// seal reads in one transaction and writes in another. A serializable read of the unsealed rows
// would conflict with every API write that adds one.
func (s *Sealer) seal(ctx context.Context) (more bool, err error) {
	c := s.chain
	var h Head
	var rows []access.Audit
	err = c.Runner.View(ctx, "auditchain.read", func(ctx context.Context, tx store.Tx) (err error) {
		if h, err = c.head(ctx, c.Stores(tx)); errors.Is(err, store.ErrNotFound) {
			h, err = Head{}, requireNoLinks(ctx, c.Stores(tx))
		}
		if err == nil {
			rows, err = c.Stores(tx).Unsealed(ctx, batch)
		}
		return err
	})
	if err != nil || (len(rows) == 0 && h.MAC != nil) {
		return false, err
	}
	links := make([]Link, len(rows))
	for i, r := range rows {
		l := Link{Seq: h.Last.Seq + 1, RowID: r.ID, At: r.At, Digest: c.digest(r)}
		l.MAC = c.linkMAC(h.Last, l)
		links[i], h.Last = l, Position{l.Seq, l.MAC}
	}
	lost, err := c.save(ctx, h, func(ctx context.Context, s Store) error { return s.Append(ctx, links) })
	return lost || len(rows) == batch, err
}

func requireNoLinks(ctx context.Context, s Store) error {
	links, err := s.Links(ctx, 0, 1)
	if len(links) > 0 {
		return broken("the chain's head was deleted")
	}
	return err
}

// expire advances Head.ExpiredBefore, and deletes the oldest links once the purger has deleted
// their rows. It checks each link first, so that it never removes evidence.
func (s *Sealer) expire(ctx context.Context, now time.Time) (more bool, err error) {
	c := s.chain
	var old, h Head
	err = c.Runner.View(ctx, "auditchain.expired", func(ctx context.Context, tx store.Tx) (err error) {
		if old, err = c.head(ctx, c.Stores(tx)); err != nil {
			return err
		}
		h = old
		links, err := c.Stores(tx).Links(ctx, h.Base.Seq, batch)
		if err != nil || len(links) == 0 || links[0].At >= h.ExpiredBefore {
			return err
		}
		rows, err := rowsByID(ctx, c.Stores(tx), links)
		if err != nil {
			return err
		}
		for _, l := range links {
			if _, kept := rows[l.RowID]; kept || l.At >= h.ExpiredBefore || l.Seq > h.Last.Seq {
				break
			}
			next, err := c.follow(h.Base, l)
			if err != nil {
				return err
			}
			h.Base = next
		}
		return nil
	})
	if err != nil {
		return false, err
	}
	if due := now.Add(-s.keep); h.ExpiredBefore < due.Add(expiryLead/2).UnixMicro() {
		h.ExpiredBefore = due.Add(expiryLead).UnixMicro()
	}
	if h.Base.Seq == old.Base.Seq && h.ExpiredBefore == old.ExpiredBefore {
		return false, nil
	}
	_, err = c.save(ctx, h, func(ctx context.Context, s Store) error { return s.DeleteLinks(ctx, old.Base.Seq, h.Base.Seq) })
	return true, err
}

// save stores a changed head, which still has the MAC that it was read with, and its change to
// the links. It reports lost, and stores nothing, if another server has changed the head since.
func (c Chain) save(ctx context.Context, h Head, change func(context.Context, Store) error) (lost bool, err error) {
	old := h.MAC
	h.MAC = c.headMAC(h)
	err = c.Runner.Do(ctx, "auditchain.save", func(ctx context.Context, tx store.Tx) error {
		if err := c.Stores(tx).SaveHead(ctx, old, h); err != nil {
			return err
		}
		return change(ctx, c.Stores(tx))
	})
	if errors.Is(err, store.ErrConflict) {
		return true, nil
	}
	return false, err
}
