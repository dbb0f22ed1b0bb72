// Package webhooks sends events to outside systems, signed by the Standard Webhooks specification.
//
// The transaction that emits an event also queues one delivery for each endpoint that wants it, so a crash loses
// none. Sending does not use the job queue: each endpoint has its own goroutine, on the server that holds its lease,
// so a dead endpoint delays nothing else. A delivery may arrive twice, and then has the same webhook-id.
package webhooks

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/outbox"
	"meridian/internal/send/webhook"
)

// retention is how long a delivery is kept after it was last due.
const retention = 30 * 24 * time.Hour

type service struct {
	*feature.Env
	guard  webhook.Guard
	client *http.Client
	wake   loop.Signal // makes serve look for due deliveries now
}

// Register adds the routes, the follower of the event log, the sending loop and the daily purge.
func Register(env *feature.Env) {
	s := &service{Env: env, guard: outbox.Guard(env), wake: loop.NewSignal()}
	s.client = s.guard.Client(timeout)
	s.routes()
	env.Holds.Add(hold.Kind{Name: hold.Webhooks, Waiting: countPending, Discard: discardPending})
	env.Events.Follow(`EXISTS (SELECT 1 FROM webhook_endpoints)`, s.follow)
	env.Jobs.ScheduleChore(jobs.Kind{Name: "webhooks.purge", Run: jobs.Steps(s.purge)}, jobs.Every(24*time.Hour))
	if env.Sandbox != nil {
		s.serveSandbox()
	} else {
		env.When(s.anyDue(), s.wake.Poke)
		env.Run(s.serve)
	}
}

// Payload is the body of a webhook.
type Payload struct {
	Type      string      `json:"type"`
	Timestamp time.Time   `doc:"When the event happened." json:"timestamp"`
	Data      PayloadData `json:"data"`
}

// PayloadData is what an event concerns. It holds no personal data of customers.
type PayloadData struct {
	Event        string            `doc:"The event's id." json:"event"`
	Customer     string            `json:"customer,omitempty"`
	Account      string            `json:"account,omitempty"`
	Subscription string            `json:"subscription,omitempty"`
	Actor        string            `doc:"The login of the staff user who caused it." json:"actor,omitempty"`
	Amount       string            `doc:"A decimal. Absent if it is zero." json:"amount,omitempty"`
	Currency     string            `json:"currency,omitempty"`
	Details      map[string]string `doc:"Ids and codes. The manual's page Webhooks lists the keys of each type." json:"details,omitempty"`
}

func payloadOf(e *events.Event) Payload {
	data := PayloadData{Event: e.ID, Customer: e.Customer, Account: e.Account, Subscription: e.Subscription, Actor: e.Actor,
		Currency: string(e.Currency), Details: e.Data}
	if e.Amount != 0 {
		data.Amount = e.Amount.String()
	}
	return Payload{Type: string(e.Kind), Timestamp: e.At.UTC(), Data: data}
}

// messageID is an event's webhook-id. The event's own id may have full stops, which the specification rules out.
func messageID(event string) string {
	sum := sha256.Sum256([]byte(event))
	return fmt.Sprintf("msg_%x", sum[:16])
}

// subscriber is an endpoint with its filter.
type subscriber struct {
	ID     string
	Events []string
}

func (s *service) follow(ctx context.Context, tx store.Tx, list []events.Event) error {
	to, err := db.Rows[subscriber](ctx, tx, "read webhook filters", `SELECT id, events FROM webhook_endpoints`)
	if err != nil {
		return err
	}
	return s.enqueue(ctx, tx, to, list)
}

// enqueue adds a delivery of each event to each endpoint that wants it, unless there is one already.
func (s *service) enqueue(ctx context.Context, tx store.Tx, to []subscriber, list []events.Event) error {
	var endpoints, ids, kinds, bodies []string
	for i := range list {
		p := payloadOf(&list[i])
		body, err := json.Marshal(p)
		if err != nil {
			return fmt.Errorf("encode a webhook %s: %w", p.Type, err)
		}
		for _, e := range to {
			if matches(e.Events, p.Type) {
				endpoints, ids = append(endpoints, e.ID), append(ids, messageID(p.Data.Event))
				kinds, bodies = append(kinds, p.Type), append(bodies, string(body))
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}
	tx.AfterCommit(s.wake.Poke)
	_, err := db.Exec(ctx, tx, "queue webhooks", `INSERT INTO webhook_deliveries (endpoint, id, kind, body, created_at, next_at)
		SELECT endpoint, id, kind, body, $5::TIMESTAMPTZ, $5::TIMESTAMPTZ
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[]) AS t (endpoint, id, kind, body)
		ON CONFLICT (endpoint, id) DO NOTHING`, endpoints, ids, kinds, bodies, s.Now())
	return err
}

// purge deletes old deliveries in any state, so that a forgotten endpoint cannot fill the database.
func (s *service) purge(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const perStep = 1000
	n, err := db.Exec(ctx, tx, "delete old webhooks", `DELETE FROM webhook_deliveries WHERE (endpoint, id) IN (
		SELECT d.endpoint, d.id FROM webhook_leases AS l JOIN webhook_deliveries AS d ON d.endpoint = l.endpoint
		WHERE d.created_at < $1 AND d.next_at < $1 LIMIT $2)`, s.Now().Add(-retention), perStep)
	p.Done, p.Finished = p.Done+n, n < perStep
	return err
}

const pendingDeliveries = `endpoint IN (SELECT endpoint FROM webhook_leases) AND state = 'pending'`

func countPending(ctx context.Context, tx store.Tx, _ time.Time) (int64, error) {
	return db.Value[int64](ctx, tx, "count waiting webhooks", `SELECT count(*) FROM webhook_deliveries WHERE `+pendingDeliveries)
}

// discardPending marks the deliveries from before a restore as failed, so a person can still replay them.
func discardPending(ctx context.Context, tx store.Tx, restoredAt time.Time) (int64, error) {
	return db.Exec(ctx, tx, "discard webhooks", `UPDATE webhook_deliveries SET state = 'failed', error = 'discarded after a restore'
		WHERE `+pendingDeliveries+` AND created_at <= $1`, restoredAt)
}
