package projection

import (
	"context"
	"net/netip"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection/natlog"
	"meridian/internal/pure/journal"
)

// Primary keys.
const (
	natEventKey = `public, at, region, nas, first_port, private, session_id, op`
	natSpanKey  = `region, nas, epoch, seq`
)

type natEvent struct {
	natlog.Event
	public string // "" for a release of all blocks
}

type natSpan struct {
	natlog.Span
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
	heard := natlog.Span{Seq: r.Seq, From: Instant(p.From), To: Instant(p.To), Unbroken: p.Unbroken}
	for i, x := range p.Events {
		event := natEvent{natlog.Event{Region: r.Region, NAS: p.NAS, Private: addressText(x.Private),
			SessionID: x.SessionID, FirstPort: int(x.First), LastPort: int(x.Last),
			At: Instant(x.At), Op: int(x.Op), Epoch: r.Epoch, Seq: r.Seq, Place: int64(i), Timely: heard.Timely(Instant(x.At))}, addressText(x.Public)}
		all := x.First == 0 && x.Last == 0
		switch {
		case all && x.Op == journal.BlockReleased && event.Private != "":
			if x.SessionID != "" { // a session has its blocks on whichever address
				event.public = ""
			}
		case all && x.Op == journal.MarkTranslated && p.To == 0:
			event.Op = natlog.Translated
		case all && x.Op == journal.MarkUnread && p.To == 0:
			event.Op = natlog.Unread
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
