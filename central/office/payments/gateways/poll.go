package gateways

import (
	"context"
	"errors"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/payments/gateways/provider"
)

const (
	pollJob   = "cards.poll"
	pollEvery = 10 * time.Minute
	// pollOverlap reaches back before the last poll, because the clocks differ and a gateway's list may lag.
	pollOverlap = 15 * time.Minute
	// chargeGrace leaves a new charge to its own job.
	chargeGrace = 5 * time.Minute
	rowsInPoll  = 100
)

// renew extends a job's lease before a call to a gateway.
func renew(ctx context.Context, r *jobs.Run) error {
	return r.Commit(ctx, func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil })
}

// poll asks each gateway for what its webhooks may have missed. A failure shows in the gateway's health, and the next
// poll tries again. After a restore it waits for the release, because only the check can find a lost charge's account.
func (s *service) poll(ctx context.Context, r *jobs.Run) error {
	list, err := store.Read(ctx, s.DB, "cards.poll", func(ctx context.Context, tx store.Tx) ([]gateway, error) {
		state, err := s.Holds.Load(ctx, tx)
		if err != nil || state.Holds(hold.Cards) || s.Sandbox != nil {
			return nil, err
		}
		return s.allGateways(ctx, tx)
	})
	if err != nil { // as without the data key; a failed job every few minutes would hide the others
		s.Log.Warn("the card gateways are not polled", "error", err)
		list = nil
	}
	for _, g := range list {
		if s.simulated(g) || !s.admitted(g) {
			continue
		}
		failure := errors.Join(s.pollNotices(ctx, r, g), s.pollCharges(ctx, r, g), s.pollSessions(ctx, r, g))
		if errors.Is(failure, jobs.ErrLost) {
			return failure
		}
		// An Inquirer is called only about open checkouts, so its poll alone does not make it working.
		if _, lists := s.provider(g).(provider.Lister); lists || failure != nil {
			s.observe(ctx, g.ID, activityPoll, failure)
		} else if err := s.endPollFailure(ctx, g.ID); err != nil {
			return err
		}
	}
	return nil
}

func (s *service) endPollFailure(ctx context.Context, gateway string) error {
	return s.DB.Do(ctx, "cards.health", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store a gateway's health", `UPDATE card_health SET failing = false
			WHERE gateway = $1 AND activity = $2 AND failing`, gateway, activityPoll)
		return err
	})
}

// pollNotices books what a gateway has reported since its last poll. The first poll of a gateway from an earlier version
// only notes the time, because staff have entered the payments that were lost until then.
func (s *service) pollNotices(ctx context.Context, r *jobs.Run, g gateway) error {
	lister, ok := s.provider(g).(provider.Lister)
	if !ok {
		return nil
	}
	began := s.Wall()
	for cursor, more := "", g.PolledAt != nil; more; more = cursor != "" {
		if err := renew(ctx, r); err != nil {
			return err
		}
		notices, next, err := lister.List(ctx, g.PolledAt.Add(-pollOverlap), cursor)
		if err != nil {
			return err
		}
		for _, n := range notices {
			if err := s.book(ctx, g.ID, n); err != nil {
				return err
			}
		}
		cursor = next
	}
	return s.DB.Do(ctx, "cards.polled", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "note a poll", `UPDATE card_gateways SET polled_at = $2 WHERE id = $1`, g.ID, began)
		return err
	})
}

// pollCharges asks what became of the automatic payments that have no outcome.
func (s *service) pollCharges(ctx context.Context, r *jobs.Run, g gateway) error {
	finder, ok := s.provider(g).(provider.Finder)
	for after, more := "", ok; more; {
		links, err := store.Read(ctx, s.DB, "cards.charging", func(ctx context.Context, tx store.Tx) ([]link, error) {
			return db.Rows[link](ctx, tx, "list charges without an outcome", selectLinks+`WHERE automatic AND state = 'open'
				AND id > $1 AND gateway = $2 AND created_at < $3 ORDER BY id LIMIT $4`, after, g.ID, s.Now().Add(-chargeGrace), rowsInPoll)
		})
		if err != nil {
			return err
		}
		for _, l := range links {
			if err := renew(ctx, r); err != nil {
				return err
			}
			n, found, err := finder.Find(ctx, l.ID)
			switch after = l.ID; {
			case err != nil:
			case found:
				err = s.bookCharge(ctx, l, n)
			case s.Now().Sub(l.CreatedAt) > provider.ChargeWindow+provider.FindLag: // it never arrived, and is no longer sent
				err = s.markCharge(ctx, l.ID, stateCancelled, "")
			}
			if err != nil {
				return err
			}
		}
		more = len(links) == rowsInPoll
	}
	return nil
}

func (s *service) pollSessions(ctx context.Context, r *jobs.Run, g gateway) error {
	var last session
	for {
		list, err := store.Read(ctx, s.DB, "cards.sessions", func(ctx context.Context, tx store.Tx) ([]session, error) {
			return db.Rows[session](ctx, tx, "list open checkouts", selectSessions+`WHERE (account, ref) > ($1, $2) AND gateway = $3
				ORDER BY account, ref LIMIT $4`, last.Account, last.Ref, g.ID, rowsInPoll)
		})
		for _, last = range list {
			if err := s.followUp(ctx, r, g, last); err != nil {
				return err
			}
		}
		if err != nil || len(list) < rowsInPoll {
			return err
		}
	}
}
