package projection

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/internal/pure/journal"
)

// Primary keys.
const (
	natEventKey = `public, at, region, nas, first_port, private, session_id, op`
	natSpanKey  = `region, nas, epoch, seq`
)

// maxSpans bounds the spans that one block is checked against: about half a year of them. Beyond it nothing is confirmed.
const maxSpans = 250_000

type natEvent struct {
	cgnat.Event
	public string // "" for a release of all blocks
}

type natSpan struct {
	cgnat.Span
	region, nas string
	epoch       int64
}

func addressText(text string) string {
	if ip, err := netip.ParseAddr(text); err == nil && !ip.IsUnspecified() {
		return ip.Unmap().WithZone("").String()
	}
	return ""
}

// addPortBlocks folds in the NAT events of an entry. One that cannot be read counts as lost records.
func (b *batch) addPortBlocks(r *ledgerRow, e *journal.Entry) {
	p, err := e.PortBlocks()
	if err != nil {
		p = journal.PortBlocks{NAS: e.Session.NAS, To: time.UnixMicro(e.At).Unix()}
	}
	heard := cgnat.Span{Seq: r.Seq, From: instant(p.From), To: instant(p.To), Unbroken: p.Unbroken}
	for i, x := range p.Events {
		event := natEvent{cgnat.Event{Region: r.Region, NAS: p.NAS, Private: addressText(x.Private),
			SessionID: x.SessionID, FirstPort: int(x.First), LastPort: int(x.Last),
			At: instant(x.At), Op: int(x.Op), Epoch: r.Epoch, Seq: r.Seq, Place: int64(i), Timely: heard.Timely(instant(x.At))}, addressText(x.Public)}
		all := x.First == 0 && x.Last == 0
		switch {
		case all && x.Op == journal.BlockReleased && event.Private != "":
			if x.SessionID != "" { // a session has its blocks on whichever address
				event.public = ""
			}
		case all && x.Op == journal.MarkTranslated && p.To == 0:
			event.Op = cgnat.Translated
		case all && x.Op == journal.MarkUnread && p.To == 0:
			event.Op = cgnat.Unread
		case all || event.public == "" || x.Last != 0 && x.Last < x.First:
			heard.Unbroken = false
			continue
		}
		b.natEvents = append(b.natEvents, event)
	}
	if p.To != 0 {
		b.natSpans = append(b.natSpans, natSpan{heard, r.Region, p.NAS, r.Epoch})
	}
}

// writePortBlocks keeps the first copy of an event that a region has sent twice.
func (b *batch) writePortBlocks(ctx context.Context, tx store.Tx) error {
	if rows := b.natEvents; len(rows) > 0 {
		text := func(get func(natEvent) string) []string { return db.Column(rows, get) }
		number := func(get func(natEvent) int64) []int64 { return db.Column(rows, get) }
		const columns = natEventKey + `, last_port, epoch, seq, place, timely`
		if _, err := db.Exec(ctx, tx, "project port blocks", `INSERT INTO nat_events (`+columns+`) SELECT `+columns+`
			FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[], $4::TEXT[], $5::INT8[], $6::TEXT[], $7::TEXT[],
			$8::INT8[], $9::INT8[], $10::INT8[], $11::INT8[],
				$12::INT8[], $13::BOOL[]) AS t (`+columns+`) ON CONFLICT (`+natEventKey+`) DO NOTHING`,
			text(func(e natEvent) string { return e.public }), db.Column(rows, func(e natEvent) time.Time { return e.At }),
			text(func(e natEvent) string { return e.Region }), text(func(e natEvent) string { return e.NAS }),
			number(func(e natEvent) int64 { return int64(e.FirstPort) }),
			text(func(e natEvent) string { return e.Private }), text(func(e natEvent) string { return e.SessionID }),
			number(func(e natEvent) int64 { return int64(e.Op) }),
			number(func(e natEvent) int64 { return int64(e.LastPort) }),
			number(func(e natEvent) int64 { return e.Epoch }), number(func(e natEvent) int64 { return e.Seq }),
			number(func(e natEvent) int64 { return e.Place }), db.Column(rows, func(e natEvent) bool { return e.Timely })); err != nil {
			return err
		}
	}
	rows := b.natSpans
	if len(rows) == 0 {
		return nil
	}
	const columns = natSpanKey + `, from_at, to_at, unbroken`
	_, err := db.Exec(ctx, tx, "project the spans of port blocks", `INSERT INTO nat_spans (`+columns+`) SELECT `+columns+`
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::INT8[], $5::TIMESTAMPTZ[], $6::TIMESTAMPTZ[], $7::BOOL[]) AS t (`+columns+`)
		ON CONFLICT (`+natSpanKey+`) DO NOTHING`,
		db.Column(rows, func(s natSpan) string { return s.region }), db.Column(rows, func(s natSpan) string { return s.nas }),
		db.Column(rows, func(s natSpan) int64 { return s.epoch }), db.Column(rows, func(s natSpan) int64 { return s.Seq }),
		db.Column(rows, func(s natSpan) time.Time { return s.From }), db.Column(rows, func(s natSpan) time.Time { return s.To }),
		db.Column(rows, func(s natSpan) bool { return s.Unbroken }))
	return err
}

// eventsAround returns the reports about each block of a public address that are nearest to a time, with what else
// has ended these blocks. They are of all regions, so that a contradiction is seen by a user of only one.
func eventsAround(ctx context.Context, tx store.Tx, ip netip.Addr, at time.Time) ([]cgnat.Event, error) {
	const columns = `region, nas, private, session_id, first_port, last_port, at, op, epoch, seq, place, timely`
	// nearest takes three instants of a block, because a release may be dated after the next allocation.
	nearest := func(where, order string) string {
		return `SELECT ` + columns + ` FROM (SELECT ` + columns +
			`, dense_rank() OVER (PARTITION BY region, nas, first_port, CASE WHEN first_port = 0 THEN private END
			ORDER BY ` + order + `) AS n FROM nat_events WHERE public = $1 AND op < $4 AND ` + where + `) AS e WHERE n <= 3`
	}
	events, err := db.Rows[cgnat.Event](ctx, tx, "port blocks of an address", nearest(`at < $2`, `at DESC`)+` UNION ALL `+nearest(`at > $3`, `at`)+`
		UNION ALL SELECT `+columns+` FROM nat_events WHERE public = $1 AND op < $4 AND at >= $2 AND at <= $3`,
		ip.String(), at.Add(-cgnat.Margin), at.Add(cgnat.Margin), cgnat.Ended)
	if err != nil || len(events) == 0 {
		return nil, err
	}
	private, sessions := db.Column(events, func(e cgnat.Event) string { return e.Private }),
		db.Column(events, func(e cgnat.Event) string { return e.SessionID })
	ends, err := db.Rows[cgnat.Event](ctx, tx, "releases of all blocks", `SELECT `+columns+` FROM nat_events
		WHERE private = ANY($1::TEXT[]) AND public = '' AND session_id = ANY($2::TEXT[]) AND at >= $3 AND op < $4`,
		private, sessions, slices.MinFunc(events, func(a, b cgnat.Event) int { return a.At.Compare(b.At) }).At, cgnat.Ended)
	if err != nil {
		return nil, err
	}
	var networks []string
	for _, e := range events {
		if network, ok := parseNetwork(e.Private); ok && e.SessionID != "" {
			networks = append(networks, network.String())
		}
	}
	stops, err := db.Rows[cgnat.Event](ctx, tx, "ends of the blocks' sessions", `SELECT a.region, a.nas, a.session_id,
			n.last_seen - a.clock_least * INTERVAL '1 second' AS at, $3::INT8 AS op
		FROM session_addresses AS a JOIN network_sessions AS n ON n.subscription = a.subscription AND n.started_at = a.started_at
			AND n.region = a.region AND n.nas = a.nas AND n.session_id = a.session_id
		WHERE a.network = ANY($1::TEXT[]) AND a.session_id = ANY($2::TEXT[]) AND n.cause <> 0`, networks, sessions, cgnat.Ended)
	events = slices.Concat(events, ends, stops)
	for i := range events {
		events[i].At = events[i].At.UTC()
	}
	return events, err
}

// judgeStretch says whether records of an exporter may be missing.
func judgeStretch(ctx context.Context, tx store.Tx, s *cgnat.Stretch, at time.Time) (cgnat.Doubt, error) {
	last, from := s.Limits(at)
	spans, err := db.Rows[cgnat.Span](ctx, tx, "an exporter's spans", `SELECT seq, from_at AS "from", to_at AS "to", unbroken FROM nat_spans
		WHERE region = $1 AND nas = $2 AND epoch = $3 AND seq >= $4 AND seq <= $5 AND from_at <= $6 ORDER BY seq LIMIT $7`,
		s.From.Region, s.From.NAS, s.From.Epoch, s.From.Seq, last, from, maxSpans)
	return s.Judge(spans, at), err
}
