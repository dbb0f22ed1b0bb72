package iplookup

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/projection/natlog"
)

// maxSpans bounds the spans that one block is checked against: about half a year of them. Beyond it nothing is confirmed.
const maxSpans = 250_000

// eventsAround returns the reports about each block of a public address that are nearest to a time, with what else
// has ended these blocks. They are of all regions, so that a contradiction is seen by a user of only one.
func eventsAround(ctx context.Context, tx store.Tx, ip netip.Addr, at time.Time) ([]natlog.Event, error) {
	const columns = `region, nas, private, session_id, first_port, last_port, at, op, epoch, seq, place, timely`
	// nearest takes three instants of a block, because a release may be dated after the next allocation.
	nearest := func(where, order string) string {
		return `SELECT ` + columns + ` FROM (SELECT ` + columns +
			`, dense_rank() OVER (PARTITION BY region, nas, first_port, CASE WHEN first_port = 0 THEN private END
			ORDER BY ` + order + `) AS n FROM published.nat_events WHERE public = $1 AND op < $4 AND ` + where + `) AS e WHERE n <= 3`
	}
	events, err := db.Rows[natlog.Event](ctx, tx, "port blocks of an address", nearest(`at < $2`, `at DESC`)+` UNION ALL `+nearest(`at > $3`, `at`)+`
		UNION ALL SELECT `+columns+` FROM published.nat_events WHERE public = $1 AND op < $4 AND at >= $2 AND at <= $3`,
		ip.String(), at.Add(-natlog.Margin), at.Add(natlog.Margin), natlog.Ended)
	if err != nil || len(events) == 0 {
		return nil, err
	}
	private, sessions := db.Column(events, func(e natlog.Event) string { return e.Private }),
		db.Column(events, func(e natlog.Event) string { return e.SessionID })
	ends, err := db.Rows[natlog.Event](ctx, tx, "releases of all blocks", `SELECT `+columns+` FROM published.nat_events
		WHERE private = ANY($1::TEXT[]) AND public = '' AND session_id = ANY($2::TEXT[]) AND at >= $3 AND op < $4`,
		private, sessions, slices.MinFunc(events, func(a, b natlog.Event) int { return a.At.Compare(b.At) }).At, natlog.Ended)
	if err != nil {
		return nil, err
	}
	var networks []string
	for _, e := range events {
		if network, ok := projection.ParseNetwork(e.Private); ok && e.SessionID != "" {
			networks = append(networks, network.String())
		}
	}
	stops, err := db.Rows[natlog.Event](ctx, tx, "ends of the blocks' sessions", `SELECT a.region, a.nas, a.session_id,
			n.last_seen - a.clock_least * INTERVAL '1 second' AS at, $3::INT8 AS op
		FROM published.session_addresses AS a JOIN published.network_sessions AS n ON n.subscription = a.subscription AND n.started_at = a.started_at
			AND n.region = a.region AND n.nas = a.nas AND n.session_id = a.session_id
		WHERE a.network = ANY($1::TEXT[]) AND a.session_id = ANY($2::TEXT[]) AND n.cause <> 0`, networks, sessions, natlog.Ended)
	events = slices.Concat(events, ends, stops)
	for i := range events {
		events[i].At = events[i].At.UTC()
	}
	return events, err
}

// judgeStretch says whether records of an exporter may be missing.
func judgeStretch(ctx context.Context, tx store.Tx, s *cgnat.Stretch, at time.Time) (cgnat.Doubt, error) {
	last, from := s.Limits(at)
	spans, err := db.Rows[natlog.Span](ctx, tx, "an exporter's spans", `SELECT seq, from_at AS "from", to_at AS "to", unbroken FROM published.nat_spans
		WHERE region = $1 AND nas = $2 AND epoch = $3 AND seq >= $4 AND seq <= $5 AND from_at <= $6 ORDER BY seq LIMIT $7`,
		s.From.Region, s.From.NAS, s.From.Epoch, s.From.Seq, last, from, maxSpans)
	return s.Judge(spans, at), err
}
