package webhooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/send/webhook"
)

const (
	maxEndpoints  = 20 // each adds a row to the transaction of an event
	secretPurpose = "webhook signing key"
	secretOverlap = 24 * time.Hour
)

// WebhookSettings are what staff choose for an endpoint.
type WebhookSettings struct {
	Name   string   `json:"name" maxLength:"100" minLength:"1"`
	URL    string   `doc:"A private address must be in private_targets of the centre's configuration." json:"url" maxLength:"2000"`
	Events []string `doc:"Event types, or groups such as payment.*. Empty for all." json:"events,omitempty" maxItems:"200"`
	Paused bool     `doc:"Events are queued, but not sent." json:"paused,omitempty"`
}

// WebhookEndpoint is a receiver of events.
type WebhookEndpoint struct {
	ID string `json:"id"`
	WebhookSettings
	Secret    string    `db:"-" doc:"The signing secret. It is returned once, when it is made." json:"secret,omitempty"`
	Pending   int64     `doc:"Deliveries that wait to be sent." json:"pending"`
	Failed    int64     `doc:"Deliveries that were given up." json:"failed"`
	Error     string    `doc:"The last error of a delivery that waits for a retry." json:"error,omitempty"`
	CreatedAt time.Time `json:"created_at"`
}

type byID struct {
	ID string `json:"-" path:"id"`
}

type webhookChange struct {
	ID string `json:"-" path:"id"`
	WebhookSettings
}

// readEndpoints reads the endpoints that the rest of a statement selects, each with the error of its latest retry.
func readEndpoints(ctx context.Context, tx store.Tx, rest string, args ...any) ([]WebhookEndpoint, error) {
	list, err := db.Rows[WebhookEndpoint](ctx, tx, "read webhook endpoints", `SELECT id, name, url, events, paused, created_at,
			(SELECT count(*) FROM webhook_deliveries AS d WHERE d.endpoint = e.id AND d.state = 'pending') AS pending,
			(SELECT count(*) FROM webhook_deliveries AS d WHERE d.endpoint = e.id AND d.state = 'failed') AS failed
		FROM webhook_endpoints AS e `+rest, args...)
	if err != nil {
		return nil, err
	}
	var waiting [][]any
	for _, e := range list {
		if e.Pending > 0 {
			waiting = append(waiting, []any{e.ID})
		}
	}
	retries, err := db.PerKey[struct{ Endpoint, Error string }](ctx, tx, "read the errors of webhook endpoints", `SELECT endpoint, error
		FROM webhook_deliveries WHERE endpoint = ? AND state = 'pending' AND attempts > 0 ORDER BY next_at DESC LIMIT 1`, waiting)
	for _, r := range retries {
		list[slices.IndexFunc(list, func(e WebhookEndpoint) bool { return e.ID == r.Endpoint })].Error = r.Error
	}
	return list, err
}

func listEndpoints(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[WebhookEndpoint], error) {
	var name, id string
	if err := db.ParseCursor(in.After, &name, &id); err != nil {
		return api.List[WebhookEndpoint]{}, err
	}
	list, err := readEndpoints(ctx, tx, `WHERE (name, id) > ($1, $2) ORDER BY name, id LIMIT $3`, name, id, in.Limit+1)
	return api.ListOf(list, in.Limit, func(e WebhookEndpoint) string { return db.Cursor(e.Name, e.ID) }), err
}

func readEndpoint(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (WebhookEndpoint, error) {
	found, err := readEndpoints(ctx, tx, `WHERE id = $1`, in.ID)
	if len(found) == 0 {
		return WebhookEndpoint{}, noEndpoint(cmp.Or(err, store.ErrNotFound), in.ID)
	}
	return found[0], err
}

// mustExist is cheaper than readEndpoint, which counts deliveries.
func mustExist(ctx context.Context, tx store.Tx, id string) error {
	_, err := db.Value[string](ctx, tx, "find a webhook endpoint", `SELECT id FROM webhook_endpoints WHERE id = $1`, id)
	return noEndpoint(err, id)
}

func noEndpoint(err error, id string) error {
	if errors.Is(err, store.ErrNotFound) {
		return fault.Missing("id", id, "the webhook endpoint", "choose one from the list of endpoints")
	}
	return err
}

// audited leaves out the address's path and query, which may hold a token.
func (w WebhookSettings) audited() WebhookSettings {
	if u, err := url.Parse(w.URL); err == nil {
		w.URL = u.Scheme + "://" + u.Host
	}
	return w
}

func object(id string) string { return "webhook/" + id }

// checked returns the settings as they are stored.
func (s *service) checked(in WebhookSettings) (WebhookSettings, error) {
	in.Name, in.URL = strings.TrimSpace(in.Name), strings.TrimSpace(in.URL)
	if in.Name == "" {
		return in, fault.Bad("name", "", "this field is required", "fill it in")
	}
	if err := s.guard.CheckURL(in.URL); errors.Is(err, webhook.ErrPrivate) {
		return in, fault.Bad("url", "", err.Error(), "use a public address, or add this one to private_targets in the centre's configuration")
	} else if err != nil {
		return in, fault.Bad("url", "", err.Error(), "enter an address such as https://crm.example.com/hooks")
	}
	for _, entry := range in.Events {
		if !slices.ContainsFunc(Types(), func(kind string) bool { return matches([]string{entry}, kind) }) {
			return in, fault.Bad("events", entry, "there is no such event type", "choose from GET /v1/webhooks/event-types, or name a group such as payment.*")
		}
	}
	in.Events = append([]string{}, slices.Compact(slices.Sorted(slices.Values(in.Events)))...)
	return in, nil
}

func (s *service) create(ctx context.Context, tx store.Tx, c *api.Call, in WebhookSettings) (e WebhookEndpoint, err error) {
	if in, err = s.checked(in); err != nil {
		return e, err
	}
	count, err := db.Value[int](ctx, tx, "count webhook endpoints", `SELECT count(*) FROM webhook_endpoints`)
	if err != nil {
		return e, err
	}
	if count >= maxEndpoints {
		return e, fault.Bad("url", "", fmt.Sprintf("there are already %d endpoints", maxEndpoints), "delete one first")
	}
	e = WebhookEndpoint{ID: s.NewID(), WebhookSettings: in, CreatedAt: s.Now().UTC().Truncate(time.Microsecond)}
	sealed, err := s.newSecret(c, &e)
	if err != nil {
		return e, err
	}
	if _, err := db.Exec(ctx, tx, "add a webhook endpoint", `INSERT INTO webhook_endpoints (id, name, url, events, paused, secret, created_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7)`, e.ID, e.Name, e.URL, e.Events, e.Paused, sealed, e.CreatedAt); err != nil {
		return e, err
	}
	_, err = db.Exec(ctx, tx, "add a webhook endpoint's lease", `INSERT INTO webhook_leases (endpoint, holder, free_at)
		VALUES ($1, '', $2)`, e.ID, time.Unix(0, 0))
	return e, err
}

// newSecret puts a secret into the response alone, and returns it sealed.
func (s *service) newSecret(c *api.Call, e *WebhookEndpoint) ([]byte, error) {
	c.Object, c.Stored, c.After = object(e.ID), *e, e.audited()
	secret := webhook.NewSecret()
	e.Secret = secret.Text()
	return s.DataKey.Seal(secretPurpose, e.ID, secret)
}

func (s *service) rotate(ctx context.Context, tx store.Tx, c *api.Call, in byID) (WebhookEndpoint, error) {
	e, err := readEndpoint(ctx, tx, c, in)
	if err != nil {
		return e, err
	}
	sealed, err := s.newSecret(c, &e)
	if err != nil {
		return e, err
	}
	_, err = db.Exec(ctx, tx, "replace a webhook secret", `UPDATE webhook_endpoints SET old_secret = secret, old_secret_until = $3, secret = $2 WHERE id = $1`,
		e.ID, sealed, s.Now().Add(secretOverlap))
	return e, err
}

func (s *service) change(ctx context.Context, tx store.Tx, c *api.Call, in webhookChange) (WebhookEndpoint, error) {
	e, err := readEndpoint(ctx, tx, c, byID{in.ID})
	if err != nil {
		return e, err
	}
	c.Object, c.Before = object(e.ID), e.audited()
	if e.WebhookSettings, err = s.checked(in.WebhookSettings); err != nil {
		return e, err
	}
	c.After = e.audited()
	if err := s.resume(ctx, tx, e.ID); err != nil {
		return e, err
	}
	_, err = db.Exec(ctx, tx, "change a webhook endpoint", `UPDATE webhook_endpoints SET name = $2, url = $3, events = $4, paused = $5 WHERE id = $1`,
		e.ID, e.Name, e.URL, e.Events, e.Paused)
	return e, err
}

// deleteEndpoint leaves the deliveries, which may be many, to the purge.
func deleteEndpoint(ctx context.Context, tx store.Tx, c *api.Call, in byID) (WebhookEndpoint, error) {
	e, err := readEndpoint(ctx, tx, c, in)
	if err != nil {
		return e, err
	}
	c.Object, c.After = object(e.ID), e.audited()
	_, err = db.Exec(ctx, tx, "delete a webhook endpoint", `DELETE FROM webhook_endpoints WHERE id = $1`, e.ID)
	return e, err
}
