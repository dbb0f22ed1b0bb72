package webhooks

import (
	"context"
	"errors"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
)

// State is where a delivery stands.
type State string

// States. A delivery is Failed when its last retry has failed.
const (
	Pending   State = "pending"
	Delivered State = "delivered"
	Failed    State = "failed"
)

// WebhookDelivery is an event for one endpoint, with the result of its last attempt.
type WebhookDelivery struct {
	ID          string     `doc:"The header webhook-id." json:"id"`
	Type        string     `db:"kind" json:"type"`
	State       State      `enum:"pending,delivered,failed" json:"state"`
	Body        string     `doc:"The JSON that is sent." json:"body"`
	Attempts    int64      `doc:"Since the delivery was queued or last replayed." json:"attempts"`
	Status      int64      `doc:"The HTTP status of the response. Absent if there was none." json:"status,omitempty"`
	Error       string     `json:"error,omitempty"`
	Response    string     `doc:"The first 512 bytes of an error response." json:"response,omitempty"`
	CreatedAt   time.Time  `json:"created_at"`
	AttemptedAt *time.Time `json:"attempted_at,omitempty"`
	NextAt      *time.Time `doc:"When a pending delivery is due." json:"next_at,omitempty"`
}

const selectDeliveries = `SELECT id, kind, state, body, attempts, status, error, response, created_at, attempted_at,
	CASE WHEN state = 'pending' THEN next_at END AS next_at FROM webhook_deliveries WHERE endpoint = $1 `

type deliveryFilter struct {
	api.Page
	ID    string `json:"-" path:"id"`
	State string `doc:"Only deliveries in this state." enum:"pending,delivered,failed" json:"-" query:"state"`
	Type  string `doc:"Only events of this type." json:"-" query:"type"`
}

type byDelivery struct {
	ID       string `json:"-" path:"id"`
	Delivery string `json:"-" path:"delivery"`
}

func listDeliveries(
	ctx context.Context, tx store.Tx, _ *api.Call, in deliveryFilter,
) (none api.List[WebhookDelivery], _ error) {
	where := db.Where{Args: []any{in.ID, in.Limit + 1}}
	where.Filter(`state = ?`, in.State)
	where.Filter(`kind = ?`, in.Type)
	if err := where.After(in.After, `(created_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return none, err
	}
	if err := mustExist(ctx, tx, in.ID); err != nil {
		return none, err
	}
	list, err := db.Rows[WebhookDelivery](ctx, tx, "list webhook deliveries", selectDeliveries+`AND `+where.SQL()+`
		ORDER BY created_at DESC, id DESC LIMIT $2`, where.Args...)
	return api.ListOf(list, in.Limit, func(d WebhookDelivery) string { return db.Cursor(d.CreatedAt, d.ID) }), err
}

func readDelivery(ctx context.Context, tx store.Tx, _ *api.Call, in byDelivery) (WebhookDelivery, error) {
	if err := mustExist(ctx, tx, in.ID); err != nil {
		return WebhookDelivery{}, err
	}
	d, err := db.Row[WebhookDelivery](ctx, tx, "read a webhook delivery", selectDeliveries+`AND id = $2`, in.ID, in.Delivery)
	if errors.Is(err, store.ErrNotFound) {
		err = fault.Missing("delivery", in.Delivery, "the delivery", "choose one from the endpoint's deliveries; they are kept for 30 days")
	}
	return d, err
}

func (s *service) test(ctx context.Context, tx store.Tx, c *api.Call, in byID) (WebhookDelivery, error) {
	e := events.Event{ID: s.NewID(), Kind: TestType, At: s.Now(), Actor: c.User.Login}
	if err := s.enqueue(ctx, tx, []subscriber{{ID: in.ID}}, []events.Event{e}); err != nil {
		return WebhookDelivery{}, err
	}
	c.Object = object(in.ID)
	if err := s.resume(ctx, tx, in.ID); err != nil {
		return WebhookDelivery{}, err
	}
	return readDelivery(ctx, tx, c, byDelivery{in.ID, messageID(e.ID)})
}

const requeue = `UPDATE webhook_deliveries SET state = 'pending', attempts = 0, next_at = $2, status = 0, error = '', response = '' WHERE endpoint = $1 `

func (s *service) replay(ctx context.Context, tx store.Tx, c *api.Call, in byDelivery) (WebhookDelivery, error) {
	if _, err := db.Exec(ctx, tx, "replay a webhook", requeue+`AND id = $3`, in.ID, s.Now(), in.Delivery); err != nil {
		return WebhookDelivery{}, err
	}
	c.Object, c.After = object(in.ID), map[string]string{"delivery": in.Delivery}
	if err := s.resume(ctx, tx, in.ID); err != nil {
		return WebhookDelivery{}, err
	}
	return readDelivery(ctx, tx, c, in)
}

// WebhookReplay is the result of replaying an endpoint's failures.
type WebhookReplay struct {
	Queued int64 `doc:"How many deliveries are due again." json:"queued"`
}

func (s *service) replayFailed(ctx context.Context, tx store.Tx, c *api.Call, in byID) (out WebhookReplay, err error) {
	const most = 10_000
	if err := mustExist(ctx, tx, in.ID); err != nil {
		return out, err
	}
	c.Object = object(in.ID)
	if err := s.resume(ctx, tx, in.ID); err != nil {
		return out, err
	}
	out.Queued, err = db.Exec(ctx, tx, "replay failed webhooks", requeue+`AND id IN (SELECT id FROM webhook_deliveries
		WHERE endpoint = $1 AND state <> 'delivered' AND attempts > 0 ORDER BY state, next_at LIMIT $3)`, in.ID, s.Now(), most)
	return out, err
}
