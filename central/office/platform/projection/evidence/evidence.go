// Package evidence reads from sessions and usage records where lines were attached, and when they worked.
package evidence

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/uptime"
)

// Sighting is a session of a line.
type Sighting struct {
	Subscription string
	StartedAt    time.Time
	uptime.Place
}

// LastSeen returns each subscription's last session that began by an instant, or else its first. A connection wins over
// a call.
func LastSeen(ctx context.Context, tx store.Tx, subscriptions []string, at time.Time) (map[string]Sighting, error) {
	const own = `(started_at) FROM network_sessions WHERE subscription = t.id`
	rows, err := db.Rows[Sighting](ctx, tx, "find where lines were seen", `
		SELECT n.subscription, n.started_at, n.nas, n.nas_port AS port, n.circuit
		FROM (SELECT id, coalesce((SELECT max`+own+` AND started_at <= $2 AND called_station = ''),
				(SELECT max`+own+` AND started_at <= $2), (SELECT min`+own+`)) AS at
			FROM unnest($1::TEXT[]) AS t (id) OFFSET 0) AS x,
		LATERAL (SELECT subscription, started_at, nas, nas_port, circuit FROM network_sessions
			WHERE subscription = x.id AND started_at = x.at OFFSET 0) AS n
		ORDER BY n.circuit, n.nas_port, n.nas`, subscriptions, at)
	out := make(map[string]Sighting, len(rows))
	for _, s := range rows {
		out[s.Subscription] = s
	}
	return out, err
}

// MayBeAt returns an SQL condition that holds for each subscription that LastSeen could find at a NAS and under a prefix,
// and for few others. An empty NAS or prefix matches all. The arguments are SQL too.
func MayBeAt(subscription, nas, prefix, at string) string {
	own := ` FROM network_sessions WHERE subscription = ` + subscription
	matches := nas + ` IN ('', nas) AND (` + prefix + ` = '' OR strpos(nas_port || ' ' || circuit, ` + prefix + `) > 0)`
	latest := `(SELECT max(started_at)` + own + ` AND started_at <= ` + at + ` AND called_station = '')`
	return `coalesce((SELECT bool_or(` + matches + `)` + own + ` AND started_at = ` + latest + `), TRUE)`
}

// LastNAS returns SQL for the NAS of a subscription's last session before an instant. Both are SQL too.
func LastNAS(subscription, before string) string {
	own := ` FROM network_sessions WHERE subscription = ` + subscription
	return `coalesce((SELECT min(nas)` + own + `
		AND started_at = (SELECT max(started_at)` + own + ` AND started_at < ` + before + `)), '')`
}

// RecordedWithin is how long after its usage a region writes a record at the latest.
const RecordedWithin = 27 * time.Hour

// Worked returns, by subscription, the times around an interval in which usage records show service.
func Worked(ctx context.Context, tx store.Tx, accounts []string, from, to time.Time) (map[string]uptime.Line, error) {
	const clockAhead = time.Hour // of a NAS
	records, err := db.Values[[]byte](ctx, tx, "read usage records", `
		SELECT e.raw FROM (SELECT DISTINCT id FROM unnest($1::TEXT[]) AS a (id)) AS t,
		LATERAL (SELECT raw FROM ledger_entries WHERE account = t.id AND account <> '' AND at_us >= $2 AND at_us < $3
			AND kind IN (2, 11) AND NOT suspense OFFSET 0) AS e`,
		accounts, from.Add(-clockAhead).UnixMicro(), to.Add(RecordedWithin).UnixMicro())
	if err != nil {
		return nil, err
	}
	worked := map[string]uptime.Line{}
	for _, raw := range records {
		e, err := journal.DecodeEntry(raw)
		if err != nil {
			return nil, fmt.Errorf("decode a usage record: %w", err)
		}
		if e.Session.NAS == journal.SoldNAS {
			continue
		}
		line := worked[e.Subscription]
		if spans, proven := uptime.Worked(&e); proven {
			line.Worked = append(line.Worked, spans...)
		} else {
			line.Unproven = append(line.Unproven, spans...)
		}
		worked[e.Subscription] = line
	}
	return worked, nil
}

// CountBytes returns those of the subscriptions that have had a session with traffic in both directions.
func CountBytes(ctx context.Context, tx store.Tx, subscriptions []string) ([]string, error) {
	type line struct{ Subscription string }
	found, err := db.PerKey[line](ctx, tx, "find lines with byte counters", `SELECT subscription FROM network_sessions
		WHERE subscription = ? AND bytes_in > 0 AND bytes_out > 0 LIMIT 1`,
		db.Column(subscriptions, func(id string) []any { return []any{id} }))
	return db.Column(found, func(l line) string { return l.Subscription }), err
}

// Projected reports whether the projections have a region's ledger up to an entry.
func Projected(ctx context.Context, tx store.Tx, region string, epoch, seq uint64) (bool, error) {
	return db.Value[bool](ctx, tx, "read a projection's cursor", `SELECT
		coalesce((SELECT seq FROM projection_cursors WHERE region = $1 AND epoch = $2), 0) >= $3
		AND NOT EXISTS (SELECT 1 FROM projection_state WHERE id = 1 AND rebuilding)`, region, epoch, seq)
}
