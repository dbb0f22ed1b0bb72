package webhooks

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/internal/send"
	"meridian/internal/send/webhook"
)

const (
	timeout = 15 * time.Second // of one request
	atOnce  = 8                // requests to one endpoint
	lease   = time.Minute      // then another server may take an endpoint over
	rest    = 5 * time.Second  // after a round without a success, so that a dead endpoint costs few writes
	poll    = time.Second
	minPoll = 50 * time.Millisecond
)

// backoff is the wait after each failed attempt, as the specification suggests. It adds up to about three days.
var backoff = [...]time.Duration{5 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour, 5 * time.Hour,
	10 * time.Hour, 14 * time.Hour, 20 * time.Hour, 24 * time.Hour}

// anyDue is the probe of due deliveries.
func (s *service) anyDue() feature.Probe {
	return feature.Probe{Every: poll, Args: s.AtNow, Due: []string{`SELECT 1 FROM webhook_endpoints AS e WHERE e.id > '' AND NOT e.paused
		AND EXISTS (SELECT 1 FROM webhook_deliveries AS d WHERE d.endpoint = e.id AND d.state = 'pending' AND d.next_at <= $1)`}}
}

// serve starts a goroutine for each endpoint that has a due delivery.
func (s *service) serve(ctx context.Context) {
	var wg sync.WaitGroup
	var busy sync.Map
	defer s.client.CloseIdleConnections()
	defer wg.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
			time.Sleep(minPoll) // one look serves a burst of events
		}
		active, err := store.Read(ctx, s.DB, "webhooks.poll", s.active)
		s.warn(ctx, err)
		for _, e := range active {
			if !e.Due {
				continue
			}
			if _, taken := busy.LoadOrStore(e.ID, true); !taken {
				wg.Go(func() {
					defer busy.Delete(e.ID)
					s.drain(ctx, e.ID)
				})
			}
		}
	}
}

func (s *service) warn(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.Log.Warn("webhooks are delayed", slog.Any("error", err))
	}
}

type activeEndpoint struct {
	ID  string
	Due bool
}

func (s *service) active(ctx context.Context, tx store.Tx) ([]activeEndpoint, error) {
	held, err := s.Holds.Held(ctx, tx, hold.Webhooks)
	if err != nil {
		return nil, err
	}
	return db.Rows[activeEndpoint](ctx, tx, "find due webhooks",
		`SELECT e.id, (NOT $2::BOOL AND l.free_at <= $1 AND EXISTS (SELECT 1 FROM webhook_deliveries AS d
			WHERE d.endpoint = e.id AND d.state = 'pending' AND d.next_at <= $1)) AS due
		FROM webhook_endpoints AS e JOIN webhook_leases AS l ON l.endpoint = e.id WHERE NOT e.paused`, s.Now(), held)
}

// round is the deliveries that are sent to an endpoint at once.
type round struct {
	endpoint, holder, url string
	secrets               []webhook.Secret
	keyErr                error // why there are no secrets
	attempts              []attempt
}

type attempt struct {
	ID, Body string
	Attempts int // before this one
	reply    webhook.Reply
	err      error
}

// drain sends an endpoint's due deliveries, until there are none or its lease cannot be had.
func (s *service) drain(ctx context.Context, endpoint string) {
	for more := true; more && ctx.Err() == nil; {
		var err error
		more, err = s.sendRound(ctx, &round{endpoint: endpoint, holder: s.NewID()})
		s.warn(ctx, err)
	}
}

func (s *service) sendRound(ctx context.Context, r *round) (more bool, _ error) {
	claimed, err := store.Run(ctx, s.DB, "webhooks.claim", func(ctx context.Context, tx store.Tx) (int64, error) {
		now := s.Now()
		return db.Exec(ctx, tx, "take a webhook endpoint's lease", `UPDATE webhook_leases SET holder = $2, free_at = $3
			WHERE endpoint = $1 AND free_at <= $4`, r.endpoint, r.holder, now.Add(lease), now)
	})
	if err != nil || claimed == 0 {
		return false, err
	}
	// The queue is read apart from any write, so that it causes no retries of the transactions that add to it.
	r.attempts, err = store.Read(ctx, s.DB, "webhooks.due", func(ctx context.Context, tx store.Tx) ([]attempt, error) { return s.due(ctx, tx, r) })
	var wg sync.WaitGroup
	for i := range r.attempts {
		wg.Go(func() {
			a := &r.attempts[i]
			if a.err = r.keyErr; a.err == nil {
				// The receiver compares the time with its own clock, so it is never a simulated one.
				message := webhook.Message{ID: a.ID, At: time.Now(), Body: []byte(a.Body)} //meridian:wallclock
				a.reply, a.err = webhook.Post(ctx, s.client, r.url, message, r.secrets...)
			}
		})
	}
	wg.Wait()
	if ctx.Err() != nil { // the server stops, which is not the receiver's failure
		r.attempts = slices.DeleteFunc(r.attempts, func(a attempt) bool { return a.err != nil })
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
	}
	err = errors.Join(err, s.DB.Do(ctx, "webhooks.record", func(ctx context.Context, tx store.Tx) error { return s.record(ctx, tx, r) }))
	return err == nil && len(r.attempts) == atOnce, err
}

// due fills in a round's address and secrets, and returns its deliveries.
func (s *service) due(ctx context.Context, tx store.Tx, r *round) ([]attempt, error) {
	type target struct {
		URL               string
		Secret, OldSecret []byte
	}
	now := s.Now()
	found, err := db.Rows[target](ctx, tx, "read a webhook endpoint", `SELECT url, secret, CASE WHEN old_secret_until > $2 THEN old_secret END AS old_secret
		FROM webhook_endpoints WHERE id = $1 AND NOT paused`, r.endpoint, now)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	r.url, r.secrets, r.keyErr = found[0].URL, nil, nil
	for _, sealed := range [][]byte{found[0].Secret, found[0].OldSecret} {
		if sealed != nil && r.keyErr == nil {
			var secret []byte
			secret, r.keyErr = s.DataKey.Open(secretPurpose, r.endpoint, sealed)
			r.secrets = append(r.secrets, secret)
		}
	}
	return db.Rows[attempt](ctx, tx, "read due webhooks", `SELECT id, body, attempts FROM webhook_deliveries
		WHERE endpoint = $1 AND state = 'pending' AND next_at <= $2 ORDER BY next_at LIMIT $3`, r.endpoint, now, atOnce)
}

// record stores a round's results and gives up the lease. A delivery that was replayed meanwhile stays due.
func (s *service) record(ctx context.Context, tx store.Tx, r *round) error {
	now := s.Now()
	freeAt := now
	if len(r.attempts) > 0 && !slices.ContainsFunc(r.attempts, func(a attempt) bool { return a.err == nil }) {
		freeAt = now.Add(rest)
	}
	for _, a := range r.attempts {
		state, next, problem, response := Delivered, now, "", ""
		asked := send.RetryAfter(a.err) // it holds for the whole endpoint
		if until := now.Add(asked); until.After(freeAt) {
			freeAt = until
		}
		if a.err != nil {
			state, problem, response = Failed, strings.ToValidUTF8(strings.ReplaceAll(a.err.Error(), "\x00", ""), ""), a.reply.Body
			if a.Attempts < len(backoff) {
				state, next = Pending, now.Add(max(backoff[a.Attempts], asked))
			}
		}
		if _, err := db.Exec(ctx, tx, "store a webhook's result", `UPDATE webhook_deliveries SET state = $4, next_at = $5, attempts = attempts + 1,
			attempted_at = $6, status = $7, error = $8, response = $9 WHERE endpoint = $1 AND id = $2 AND attempts = $3`,
			r.endpoint, a.ID, a.Attempts, state, next, now, a.reply.Status, problem, response); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(r.attempts, func(a attempt) bool { return a.reply.Status == http.StatusGone }) {
		if _, err := db.Exec(ctx, tx, "pause a webhook endpoint", `UPDATE webhook_endpoints SET paused = true
			WHERE id = $1 AND url = $2`, r.endpoint, r.url); err != nil {
			return err
		}
	}
	_, err := db.Exec(ctx, tx, "give up a webhook endpoint's lease", `UPDATE webhook_leases
		SET holder = '', free_at = $3 WHERE endpoint = $1 AND holder = $2`, r.endpoint, r.holder, freeAt)
	return err
}

// resume ends an endpoint's rest, because a person has asked for an attempt. A lease that a server holds stays.
func (s *service) resume(ctx context.Context, tx store.Tx, endpoint string) error {
	tx.AfterCommit(s.wake.Poke)
	_, err := db.Exec(ctx, tx, "end a webhook endpoint's rest", `UPDATE webhook_leases SET free_at = $2
		WHERE endpoint = $1 AND holder = '' AND free_at > $2`, endpoint, s.Now())
	return err
}
