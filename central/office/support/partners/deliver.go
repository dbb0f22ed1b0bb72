package partners

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/outbox"
)

const (
	atOnce    = 16              // requests to one platform from one server
	lease     = time.Minute     // then another server may send the viewer
	firstWait = 5 * time.Second // after a failure; it doubles with each further one
	maxWait   = 5 * time.Minute
	// repeatAfter is when a confirmed state is sent once more, if an earlier request may have arrived after it. That
	// protects a platform that ignores revisions.
	repeatAfter = 2 * time.Minute
)

const (
	isDue        = `next_at <= $1 AND (leased_until IS NULL OR leased_until <= $1)`
	duePlatforms = `SELECT p.id FROM partner_platforms AS p WHERE p.id > '' AND p.driver = 'http' AND NOT p.paused
		AND (p.rests_until IS NULL OR p.rests_until <= $1) AND EXISTS (SELECT 1 FROM partner_viewers WHERE platform = p.id AND ` + isDue + `)`
)

func (s *service) startDelivery() {
	probe := feature.Probe{Every: poll, Args: s.AtNow, Due: []string{duePlatforms}}
	if s.Sandbox != nil {
		loop.Start(s.Env, loop.Loop{Name: "deliver viewers' states", Every: poll, Wake: s.due, When: probe, Step: loop.Drain(s.divert)})
		return
	}
	s.When(probe, s.due.Poke)
	s.Run(s.serve)
}

// sendTo lists the platforms with due viewers. After a restore it lists none until webhooks are released.
func (s *service) sendTo(ctx context.Context) ([]string, error) {
	return store.Read(ctx, s.DB, "partners.due", func(ctx context.Context, tx store.Tx) ([]string, error) {
		ids, err := db.Values[string](ctx, tx, "find platforms with due viewers", duePlatforms, s.Now())
		if err != nil || len(ids) == 0 {
			return nil, err
		}
		if held, err := s.Holds.Held(ctx, tx, hold.Webhooks); err != nil || held {
			return nil, err
		}
		return ids, nil
	})
}

// serve gives each platform with due viewers a goroutine, so that a dead one delays no other.
func (s *service) serve(ctx context.Context) {
	var wg sync.WaitGroup
	var busy sync.Map
	defer s.client.CloseIdleConnections()
	defer wg.Wait()
	warn := func(err error) {
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("delivery to a partner's platform is delayed", slog.Any("error", err))
		}
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.due:
		}
		ids, err := s.sendTo(ctx)
		warn(err)
		for _, id := range ids {
			if _, taken := busy.LoadOrStore(id, true); !taken {
				wg.Go(func() {
					defer busy.Delete(id)
					warn(s.sendAll(ctx, id))
				})
			}
		}
	}
}

// claim leases a platform's due viewers, so that one viewer has one request at a time.
func (s *service) claim(ctx context.Context, tx store.Tx, id string, limit int) (p platform, due []viewer, err error) {
	if p, err = readPlatform(ctx, tx, id); err != nil || p.Paused {
		return p, nil, err
	}
	now := s.Now()
	if due, err = readViewers(ctx, tx, isDue+` AND platform = $2 ORDER BY next_at LIMIT $3`, now, id, limit); err != nil {
		return p, nil, err
	}
	for i := range due {
		v := &due[i]
		v.InDoubt, v.LeasedUntil = v.InDoubt || v.LeasedUntil != nil, new(now.Add(lease)) // a server may have died while it sent
	}
	if p.SIMs && len(due) > 0 {
		if err := addIMSIs(ctx, tx, due); err != nil {
			return p, nil, err
		}
	}
	return p, due, saveViewers(ctx, tx, due)
}

// result is the outcome of sending one viewer.
type result struct {
	held int64
	err  error
}

// record stores the results of a round, and reports whether the platform confirmed anything. The wanted states may have
// changed since they were sent.
func (s *service) record(ctx context.Context, tx store.Tx, id string, sent []viewer, results []result) (works bool, _ error) {
	current, err := viewersByID(ctx, tx, id, db.Column(sent, func(v viewer) string { return v.Subscription }))
	if err != nil {
		return false, err
	}
	var changed []viewer
	var failure error
	now := s.Now()
	for i, r := range results {
		v := current[sent[i].Subscription]
		if v == nil {
			continue
		}
		if r.err == nil && r.held > v.Wanted.Revision {
			r.err = fmt.Errorf("the platform holds revision %d, which is newer: the state will be sent with a higher one", r.held)
			s.revise(v, r.held)
		}
		switch v.LeasedUntil = nil; {
		case r.err != nil:
			failure, v.Error, v.InDoubt = r.err, storable(r.err.Error(), maxError), v.InDoubt || errors.Is(r.err, errNoResponse)
			v.NextAt, v.Attempts = new(now.Add(min(firstWait<<min(v.Attempts, 10), maxWait))), v.Attempts+1
		case r.held == sent[i].Wanted.Revision:
			v.confirm(sent[i].Wanted, now)
			if works = true; v.pending() {
				v.NextAt = &now
			} else if v.InDoubt {
				v.NextAt, v.InDoubt = new(now.Add(repeatAfter)), false
			}
		}
		changed = append(changed, *v)
	}
	if err := saveViewers(ctx, tx, changed); err != nil {
		return false, err
	}
	return works, s.noteHealth(ctx, tx, id, works, failure)
}

// noteHealth stores how a platform responded. One that only failed rests, so that a dead platform costs few writes.
func (s *service) noteHealth(ctx context.Context, tx store.Tx, id string, works bool, failure error) (err error) {
	now := s.Now()
	if failure != nil {
		_, err = db.Exec(ctx, tx, "note a platform's failure", `UPDATE partner_platforms SET failed_at = $2, error = $3, rests_until = $4 WHERE id = $1`,
			id, now, storable(failure.Error(), maxError), now.Add(firstWait))
	}
	if works && err == nil {
		_, err = db.Exec(ctx, tx, "note a platform's response", `UPDATE partner_platforms SET responded_at = $2, rests_until = NULL WHERE id = $1`, id, now)
	}
	return err
}

// divert takes the place of serve in a sandbox. It moves due states to the outbox, and counts them as confirmed.
func (s *service) divert(ctx context.Context) (more bool, _ error) {
	ids, err := s.sendTo(ctx)
	if err != nil || len(ids) == 0 {
		return false, err
	}
	return true, s.DB.Do(ctx, "partners.divert", func(ctx context.Context, tx store.Tx) error {
		p, due, err := s.claim(ctx, tx, ids[0], batch)
		if err != nil {
			return err
		}
		if err := s.toOutbox(ctx, tx, &p, db.Column(due, func(v viewer) message { return v.message() })...); err != nil {
			return err
		}
		_, err = s.record(ctx, tx, p.ID, due, db.Column(due, func(v viewer) result { return result{held: v.Wanted.Revision} }))
		return err
	})
}

func (s *service) toOutbox(ctx context.Context, tx store.Tx, p *platform, messages ...message) error {
	items := make([]outbox.Item, len(messages))
	for i, m := range messages {
		body, err := json.Marshal(m)
		if err != nil {
			return fmt.Errorf("encode %s: %w", m.Type, err)
		}
		items[i] = outbox.Item{Kind: outbox.Partner, Topic: m.Type, Content: outbox.Content{To: outbox.Host(p.URL), Text: string(body)}}
	}
	return outbox.Put(ctx, tx, s.Env, items...)
}
