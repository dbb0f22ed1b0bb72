package projection

import (
	"context"
	"net/netip"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

const formerKey = `subscription, until_at`

// keepFormerAddresses is an observe.Observer. Without it, a fixed address would be traced to today's holder.
func keepFormerAddresses(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.AddressChanged && c.FormerAddress != "" {
			if _, err := db.Exec(ctx, tx, "keep a former address",
				`INSERT INTO former_addresses (subscription, until_at, region, address) VALUES ($1, $2, $3, $4)
				ON CONFLICT (`+formerKey+`) DO NOTHING`, c.Subscription, time.UnixMicro(c.At), c.Region, c.FormerAddress); err != nil {
				return err
			}
		}
	}
	return nil
}

// FixedAddress is a time in which a subscription had a fixed address. To is nil while it lasts.
type FixedAddress struct {
	Region, Subscription, Account string
	From, To                      *time.Time
}

// FixedAt returns the subscriptions of some regions whose fixed address it was within the second of a time. An address
// is held since the subscription's last change of address, which is an event.
func FixedAt(ctx context.Context, tx store.Tx, regions []string, ip netip.Addr, at time.Time) ([]FixedAddress, error) {
	rows, err := db.Rows[struct {
		Region, Subscription, Account string
		CreatedAt, ClosedAt           int64
		Since, UntilAt                *time.Time
	}](ctx, tx, "fixed addresses", `SELECT h.region, h.subscription, s.account, s.created_at, s.closed_at, h.until_at,
			(SELECT max(e.at) FROM events AS e WHERE e.customer = a.customer AND e.subscription = s.id AND e.kind = $4
				AND (h.until_at IS NULL OR e.at < h.until_at)) AS since
		FROM (SELECT home AS region, id AS subscription, NULL::TIMESTAMPTZ AS until_at FROM published.subscriptions
		WHERE home = ANY($1::TEXT[]) AND address = $2 AND address <> ''
			UNION ALL SELECT region, subscription, until_at FROM former_addresses WHERE address = $2 AND region = ANY($1::TEXT[]) AND until_at > $3) AS h
		JOIN published.subscriptions AS s ON s.id = h.subscription JOIN published.accounts AS a ON a.id = s.account ORDER BY h.subscription`,
		regions, ip.String(), at, string(observe.AddressChanged))
	var out []FixedAddress
	for _, r := range rows {
		from, to := time.UnixMicro(r.CreatedAt), r.UntilAt
		if r.Since != nil {
			from = *r.Since
		}
		if to == nil && r.ClosedAt != 0 {
			to = new(time.UnixMicro(r.ClosedAt))
		}
		if from.Unix() > at.Unix() || to != nil && !to.After(at) {
			continue
		}
		h := FixedAddress{Region: r.Region, Subscription: r.Subscription, Account: r.Account, From: new(Instant(from.Unix()))}
		if to != nil {
			h.To = new(Instant(to.Unix()))
		}
		out = append(out, h)
	}
	return out, err
}

// ExportAddresses returns the former fixed addresses of subscriptions, and the reports of their sessions' port blocks.
// It leaves out a report that could be about another subscriber with the same private address.
func ExportAddresses(ctx context.Context, tx store.Tx, subscriptions []string) (any, error) {
	type former struct {
		Subscription string    `json:"subscription"`
		Address      string    `json:"address"`
		UntilAt      time.Time `json:"until"`
	}
	type report struct {
		Subscription string    `json:"subscription"`
		At           time.Time `json:"at"`
		Event        string    `json:"event"`
		Private      string    `json:"private"`
		Public       string    `json:"public"`
		FirstPort    int       `json:"first_port"`
		LastPort     int       `json:"last_port"`
	}
	fixed, err := db.Rows[former](ctx, tx, "former addresses", `SELECT subscription, address, until_at FROM former_addresses
		WHERE subscription = ANY($1::TEXT[]) ORDER BY `+formerKey, subscriptions)
	if err != nil {
		return nil, err
	}
	blocks, err := db.Rows[report](ctx, tx, "port blocks of sessions", `SELECT DISTINCT n.subscription, e.at, e.private, e.public, e.first_port, e.last_port,
			CASE e.op WHEN 1 THEN 'allocated' WHEN 2 THEN 'released' ELSE 'held' END AS event
		FROM network_sessions AS n JOIN nat_events AS e ON e.private = n.ipv4 AND e.region = n.region AND e.at >= n.started_at AND e.at <= n.last_seen
		WHERE n.subscription = ANY($1::TEXT[]) AND n.ipv4 <> '' AND (e.nas = n.nas AND e.session_id = n.session_id OR NOT EXISTS (
			SELECT 1 FROM session_addresses AS o WHERE o.network = n.ipv4 || '/32' AND o.region = n.region AND o.subscription <> n.subscription
				AND o.first_seen <= n.last_seen AND o.last_seen >= n.started_at AND (o.nas = n.nas OR e.nas <> n.nas)))
		ORDER BY n.subscription, e.at, e.public, e.first_port, event`, subscriptions)
	return map[string]any{"former_fixed": append([]former{}, fixed...), "port_blocks": append([]report{}, blocks...)}, err
}

// EraseAddresses deletes the former fixed addresses of subscriptions. Port blocks expire with the sessions.
func EraseAddresses(ctx context.Context, tx store.Tx, subscriptions []string) error {
	_, err := db.Exec(ctx, tx, "erase former addresses", `DELETE FROM former_addresses WHERE subscription = ANY($1::TEXT[])`, subscriptions)
	return err
}
