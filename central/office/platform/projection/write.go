package projection

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
)

// Primary keys.
const (
	sessionKeyColumns = `subscription, started_at, region, nas, session_id`
	addressColumns    = `network, started_at, subscription, region, nas, session_id`
)

// write adds a batch to the tables, with one statement for each.
func (b *batch) write(ctx context.Context, tx store.Tx) error {
	for _, table := range []func(context.Context, store.Tx) error{b.writeSessions, b.writeAddresses, b.writeTraffic,
		b.writeCharges, b.writeMovements, b.writePromotions,
		b.writePortBlocks, b.writeAddressChanges} {
		if err := table(ctx, tx); err != nil {
			return err
		}
	}
	return nil
}

// sortedKeys orders a map's keys by the first column of their table, so that a statement walks the
// index once.
func sortedKeys[K comparable, V any](m map[K]V, first func(*K) string) []K {
	keys := slices.Collect(maps.Keys(m))
	slices.SortFunc(keys, func(a, b K) int { return strings.Compare(first(&a), first(&b)) })
	return keys
}

// newestAttributes assigns the columns that a session takes from its newest record.
func newestAttributes() string {
	var set []string
	for column := range strings.FieldsSeq("account service cause ipv4 ipv6 ipv6_prefixes mac calling_station called_station nas_port circuit") {
		set = append(set, column+" = CASE WHEN excluded.last_seen >= n.last_seen THEN excluded."+column+" ELSE n."+column+" END")
	}
	return strings.Join(set, ", ")
}

func (b *batch) writeSessions(ctx context.Context, tx store.Tx) error {
	if len(b.sessions) == 0 {
		return nil
	}
	rows := db.Column(sortedKeys(b.sessions, func(k *sessionKey) string { return k.Subscription }), func(k sessionKey) *Session { return new(b.sessions[k]) })
	text := func(get func(*Session) string) []string { return db.Column(rows, get) }
	number := func(get func(*Session) int64) []int64 { return db.Column(rows, get) }
	_, err := db.Exec(ctx, tx, "project sessions", `INSERT INTO network_sessions AS n (`+sessionColumns+`) SELECT `+sessionColumns+`
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[],
		$8::TIMESTAMPTZ[], $9::INT8[], $10::INT8[], $11::INT8[], $12::INT8[],
			$13::TEXT[], $14::TEXT[], $15::TEXT[], $16::TEXT[], $17::TEXT[], $18::TEXT[], $19::TEXT[], $20::TEXT[]) AS t (`+sessionColumns+`)
		ON CONFLICT (`+sessionKeyColumns+`) DO UPDATE SET last_seen = greatest(n.last_seen, excluded.last_seen),
			seconds = greatest(n.seconds, excluded.seconds), bytes_in = greatest(n.bytes_in, excluded.bytes_in),
			bytes_out = greatest(n.bytes_out, excluded.bytes_out), `+newestAttributes(),
		text(func(s *Session) string { return s.Subscription }), db.Column(rows, func(s *Session) time.Time { return s.StartedAt }),
		text(func(s *Session) string { return s.Region }), text(func(s *Session) string { return s.NAS }), text(func(s *Session) string { return s.SessionID }),
		text(func(s *Session) string { return s.Account }), text(func(s *Session) string { return s.Service }),
		db.Column(rows, func(s *Session) time.Time { return s.LastSeen }),
		number(func(s *Session) int64 { return s.Seconds }), number(func(s *Session) int64 { return s.BytesIn }),
		number(func(s *Session) int64 { return s.BytesOut }), number(func(s *Session) int64 { return s.Cause }),
		text(func(s *Session) string { return s.IPv4 }), text(func(s *Session) string { return s.IPv6 }),
		text(func(s *Session) string { return s.IPv6Prefixes }),
		text(func(s *Session) string { return s.MAC }), text(func(s *Session) string { return s.CallingStation }),
		text(func(s *Session) string { return s.CalledStation }), text(func(s *Session) string { return s.NASPort }),
		text(func(s *Session) string { return s.Circuit }))
	return err
}

func (b *batch) writeAddresses(ctx context.Context, tx store.Tx) error {
	if len(b.addresses) == 0 {
		return nil
	}
	keys := sortedKeys(b.addresses, func(k *addressKey) string { return k.Network })
	text := func(get func(addressKey) string) []string { return db.Column(keys, get) }
	times := func(get func(addressKey) time.Time) []time.Time { return db.Column(keys, get) }
	const columns = addressColumns + `, first_seen, last_seen, clock_least, clock_most, clock_unknown`
	newest := func(column string) string {
		return column + ` = CASE WHEN excluded.last_seen >= a.last_seen THEN excluded.` + column + ` ELSE a.` + column + ` END`
	}
	_, err := db.Exec(ctx, tx, "project addresses", `INSERT INTO session_addresses AS a (`+columns+`) SELECT `+columns+`
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TIMESTAMPTZ[],
		$8::TIMESTAMPTZ[], $9::INT8[], $10::INT8[], $11::BOOL[]) AS t (`+columns+`)
		ON CONFLICT (`+addressColumns+`) DO UPDATE SET first_seen = least(a.first_seen, excluded.first_seen),
			last_seen = greatest(a.last_seen, excluded.last_seen),
			`+newest("clock_least")+`, `+newest("clock_most")+`, `+newest("clock_unknown"),
		text(func(k addressKey) string { return k.Network }), times(func(k addressKey) time.Time { return k.StartedAt }),
		text(func(k addressKey) string { return k.Subscription }), text(func(k addressKey) string { return k.Region }),
		text(func(k addressKey) string { return k.NAS }), text(func(k addressKey) string { return k.SessionID }),
		times(func(k addressKey) time.Time { return b.addresses[k].FirstSeen }), times(func(k addressKey) time.Time { return b.addresses[k].LastSeen }),
		db.Column(keys, func(k addressKey) int64 { return b.addresses[k].Clock.Least }),
		db.Column(keys, func(k addressKey) int64 { return b.addresses[k].Clock.Most }),
		db.Column(keys, func(k addressKey) bool { return b.addresses[k].Clock.Unknown }))
	return err
}

func (b *batch) writeTraffic(ctx context.Context, tx store.Tx) error {
	if len(b.traffic) == 0 {
		return nil
	}
	keys := sortedKeys(b.traffic, func(k *trafficKey) string { return k.Subscription })
	_, err := db.Exec(ctx, tx, "project traffic", `INSERT INTO daily_traffic AS d (subscription, day, bytes_in, bytes_out, seconds)
		SELECT subscription, day, bytes_in, bytes_out, seconds
		FROM unnest($1::TEXT[], $2::DATE[], $3::INT8[], $4::INT8[], $5::INT8[]) AS t (subscription, day, bytes_in, bytes_out, seconds)
		ON CONFLICT (subscription, day) DO UPDATE SET bytes_in = d.bytes_in + excluded.bytes_in,
		bytes_out = d.bytes_out + excluded.bytes_out, seconds = d.seconds + excluded.seconds`,
		db.Column(keys, func(k trafficKey) string { return k.Subscription }), db.Column(keys, func(k trafficKey) time.Time { return k.Day }),
		db.Column(keys, func(k trafficKey) int64 { return b.traffic[k].BytesIn }), db.Column(keys, func(k trafficKey) int64 { return b.traffic[k].BytesOut }),
		db.Column(keys, func(k trafficKey) int64 { return b.traffic[k].Seconds }))
	if err != nil {
		return err
	}
	return corerows.NoteDays(ctx, tx, db.Column(keys, func(k trafficKey) time.Time { return k.Day }), corerows.TrafficChanged)
}

// chargeRow is what is added to a row of daily_charges. The amount is the Share's.
type chargeRow struct {
	Charge
	Share
	unit, taxCode string
	from, to      time.Time
}

func (b *batch) writeCharges(ctx context.Context, tx store.Tx) error {
	return addToCharges(ctx, tx, db.Column(sortedKeys(b.details, func(k *Charge) string { return k.Account }), func(key Charge) chargeRow {
		d := b.details[key]
		row := chargeRow{Charge: key, Share: d.total(), unit: d.unit, taxCode: d.taxCode, from: Instant(d.from), to: Instant(d.to)}
		row.Timeline = d.timeline()
		return row
	}))
}

func addToCharges(ctx context.Context, tx store.Tx, rows []chargeRow) error {
	if len(rows) == 0 {
		return nil
	}
	text := func(get func(chargeRow) string) []string { return db.Column(rows, get) }
	number := func(get func(chargeRow) int64) []int64 { return db.Column(rows, get) }
	times := func(get func(chargeRow) time.Time) []time.Time { return db.Column(rows, get) }
	const columns = chargeKey + `, amount, discount, quantity, unit, tax_code, first_at, last_at, period_start, period_end, timeline`
	_, err := db.Exec(ctx, tx, "project charges", `INSERT INTO daily_charges AS c (`+columns+`) SELECT `+columns+`
		FROM unnest($1::TEXT[], $2::DATE[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[], $8::TEXT[], $9::INT8[], $10::INT8[], $11::INT8[],
			$12::TEXT[], $13::TEXT[], $14::TIMESTAMPTZ[], $15::TIMESTAMPTZ[], $16::TIMESTAMPTZ[], $17::TIMESTAMPTZ[], $18::BYTEA[]) AS t (`+columns+`)
		ON CONFLICT (`+chargeKey+`) DO UPDATE SET amount = c.amount + excluded.amount, discount = c.discount + excluded.discount,
			quantity = c.quantity + excluded.quantity, unit = excluded.unit, tax_code = excluded.tax_code,
			first_at = least(c.first_at, excluded.first_at), last_at = greatest(c.last_at, excluded.last_at),
			period_start = least(c.period_start, excluded.period_start), period_end = greatest(c.period_end, excluded.period_end),
			timeline = CASE WHEN length(c.timeline) < $19 THEN c.timeline || excluded.timeline ELSE c.timeline END`,
		text(func(r chargeRow) string { return r.Account }), times(func(r chargeRow) time.Time { return r.Day }),
		text(func(r chargeRow) string { return r.Subscription }), text(func(r chargeRow) string { return string(r.Kind) }),
		text(func(r chargeRow) string { return r.Offering }), text(func(r chargeRow) string { return r.Component }),
		text(func(r chargeRow) string { return string(r.Currency) }), text(func(r chargeRow) string { return r.Invoice }),
		number(func(r chargeRow) int64 { return int64(r.Share.Amount) }), number(func(r chargeRow) int64 { return int64(r.Discount) }),
		number(func(r chargeRow) int64 { return r.Quantity }), text(func(r chargeRow) string { return r.unit }),
		text(func(r chargeRow) string { return r.taxCode }),
		times(func(r chargeRow) time.Time { return r.FirstAt }), times(func(r chargeRow) time.Time { return r.LastAt }),
		times(func(r chargeRow) time.Time { return r.from }), times(func(r chargeRow) time.Time { return r.to }),
		db.Column(rows, func(r chargeRow) []byte { return r.Timeline }), maxTimeline)
	if err != nil {
		return err
	}
	return noteCharges(ctx, tx, db.Column(rows, func(r chargeRow) chargeDay {
		return chargeDay{r.Day, string(r.Kind), r.Account}
	}))
}
