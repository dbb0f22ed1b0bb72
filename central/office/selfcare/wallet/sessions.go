package wallet

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/central/office/selfcare/portal"
)

// Connection is a network session, as far as its usage has been recorded.
type Connection struct {
	Login     string    `json:"login"`
	StartedAt time.Time `json:"started_at"`
	Seconds   int64     `json:"seconds"`
	Download  int64     `json:"download_bytes"`
	Upload    int64     `json:"upload_bytes"`
	Address   string    `doc:"The IP address." json:"address,omitempty"`
	Service   string    `doc:"As the plan names it, such as voice or a traffic class. Absent for internet." json:"service,omitempty"`
}

func (s *service) listConnections(ctx context.Context, c *portal.Call, in accountPage) (out api.List[Connection], _ error) {
	if err := agentNeeds(c, access.SessionsRead); err != nil {
		return out, err
	}
	found, err := store.Read(ctx, s.DB, "wallet.sessions", func(ctx context.Context, tx store.Tx) ([]projection.Session, error) {
		ids, err := db.Values[string](ctx, tx, "list an account's subscriptions",
			`SELECT id FROM published.subscriptions WHERE account = $1`, in.Account)
		if err != nil {
			return nil, err
		}
		return projection.Sessions(ctx, tx, projection.SessionFilter{Subscriptions: ids, After: in.After, Limit: in.Limit + 1})
	})
	projection.AddToday(ctx, s.Env, found)
	page := api.ListOf(found, in.Limit, projection.Session.Cursor)
	return api.List[Connection]{Next: page.Next, Items: db.Column(page.Items, func(x projection.Session) Connection {
		if x.Service == "internet" {
			x.Service = ""
		}
		return Connection{
			Service: x.Service, Login: x.Login, StartedAt: x.StartedAt, Seconds: x.Seconds, Download: x.BytesOut,
			Upload: x.BytesIn, Address: cmp.Or(x.IPv4, x.IPv6, x.IPv6Prefixes),
		}
	})}, err
}
