package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/outbox"
)

// outboxBatch is how many deliveries one transaction moves to a sandbox's outbox.
const outboxBatch = 500

const fromPending = ` FROM webhook_endpoints AS e JOIN webhook_deliveries AS d ON d.endpoint = e.id
	WHERE NOT e.paused AND d.state = 'pending'`

// serveSandbox takes the place of serve.
func (s *service) serveSandbox() {
	loop.Start(s.Env, loop.Loop{Name: "deliver webhooks", Every: poll, Wake: s.wake, When: s.anyDue(),
		Next: agenda.Earliest(`SELECT min(d.next_at)` + fromPending),
		Step: loop.Drain(func(ctx context.Context) (bool, error) {
			return store.Run(ctx, s.DB, "webhooks.divert", s.divert)
		})})
}

// divert moves a batch of due deliveries to the outbox, and counts them as delivered.
func (s *service) divert(ctx context.Context, tx store.Tx) (more bool, _ error) {
	type delivery struct{ Endpoint, ID, Body, URL string }
	now := s.Now()
	due, err := db.Rows[delivery](ctx, tx, "read due webhooks", `SELECT d.endpoint, d.id, d.body, e.url`+fromPending+`
		AND d.next_at <= $1 ORDER BY d.next_at, d.id LIMIT $2`, now, outboxBatch)
	if err != nil || len(due) == 0 {
		return false, err
	}
	items := make([]outbox.Item, len(due))
	for i, d := range due {
		var p Payload
		if err := json.Unmarshal([]byte(d.Body), &p); err != nil {
			return false, fmt.Errorf("read the webhook %s: %w", d.ID, err)
		}
		items[i] = outbox.Item{Kind: outbox.Webhook, Customer: p.Data.Customer, Topic: p.Type,
			Content: outbox.Content{To: outbox.Host(d.URL), Text: d.Body}}
	}
	if _, err := db.Exec(ctx, tx, "store webhooks' results", `UPDATE webhook_deliveries AS d
		SET state = $3, next_at = $4, attempts = d.attempts + 1, attempted_at = $4, status = $5, error = '', response = ''
		FROM unnest($1::TEXT[], $2::TEXT[]) AS t (endpoint, id) WHERE d.endpoint = t.endpoint AND d.id = t.id`,
		db.Column(due, func(d delivery) string { return d.Endpoint }),
		db.Column(due, func(d delivery) string { return d.ID }), Delivered, now, http.StatusOK); err != nil {
		return false, err
	}
	return len(due) == outboxBatch, outbox.Put(ctx, tx, s.Env, items...)
}
