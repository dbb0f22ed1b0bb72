package projection

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// SessionsKeptSince returns the time before which session records may be deleted. It is zero if none ever were.
func SessionsKeptSince(ctx context.Context, tx store.Tx) (time.Time, error) {
	if has, err := cockroach.HasArchive(ctx, tx); err != nil || !has {
		return time.Time{}, err
	}
	found, err := db.Values[time.Time](ctx, tx, "the retention of sessions", `SELECT kept_since FROM session_retention WHERE id = 1`)
	if len(found) == 0 {
		return time.Time{}, err
	}
	return found[0].UTC(), nil
}

// dropExpired keeps a rebuild from bringing deleted sessions back.
func (b *batch) dropExpired(ctx context.Context, tx store.Tx) error {
	since, err := SessionsKeptSince(ctx, tx)
	b.dropBefore(since)
	return err
}

func (b *batch) dropBefore(since time.Time) {
	for k := range b.sessions {
		if b.sessions[k].LastSeen.Before(since) {
			delete(b.sessions, k)
		}
	}
	maps.DeleteFunc(b.addresses, func(_ addressKey, s span) bool { return s.LastSeen.Before(since) })
	b.changes = slices.DeleteFunc(b.changes, func(c addressChange) bool { return c.To.Before(since) })
	b.natEvents = slices.DeleteFunc(b.natEvents, func(e natEvent) bool { return e.At.Before(since) })
	b.natSpans = slices.DeleteFunc(b.natSpans, func(s natSpan) bool { return s.To.Before(since) })
}

// sameSpan compares when an address was first and last seen. For a session that began before the retention, the first
// time depends on which of its expired records were counted.
func (d *digest) sameSpan(want [2]int64, started, first, last time.Time) bool {
	return want[1] == last.Unix() && (want[0] == first.Unix() || started.Before(d.keptSince))
}

// expireSessions deletes a range of the expired sessions, addresses or port blocks. The
// first step records the new limit, so verify and lookups know of it before a row is missing.
func (p *Projector) expireSessions(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
	tables := []struct{ name, first, key, last string }{
		{"session_addresses", "network", addressColumns, "last_seen"}, {"network_sessions", "subscription", sessionKeyColumns, "last_seen"},
		{"nat_events", "public", natEventKey, "at"}, {"nat_spans", "region", natSpanKey, "to_at"}, {"former_addresses", "subscription", formerKey, "until_at"},
		{"address_changes", "network", changeKey, "to_at"},
	}
	var table int
	var from string
	keep := p.env.RetentionInForce().Sessions
	if progress.Finished = keep == 0; progress.Finished {
		return nil
	}
	if progress.Checkpoint == "" {
		progress.Checkpoint = db.Cursor(table, from)
		_, err := db.Exec(ctx, tx, "move the retention of sessions", `INSERT INTO session_retention AS r (id, kept_since) VALUES (1, $1)
			ON CONFLICT (id) DO UPDATE SET kept_since = greatest(r.kept_since, excluded.kept_since)`,
			p.env.Now().Add(-keep).Truncate(time.Second))
		return err
	}
	if err := db.ParseCursor(progress.Checkpoint, &table, &from); err != nil {
		return err
	}
	since, err := SessionsKeptSince(ctx, tx)
	if err != nil {
		return err
	}
	t := tables[table]
	const scanned = 10 * batchSize
	next, err := db.Values[string](ctx, tx, "a range of "+t.name, `SELECT `+t.first+` FROM `+t.name+` WHERE `+t.first+
		` > $1 ORDER BY `+t.first+` LIMIT 1 OFFSET $2`, from, scanned)
	if err != nil {
		return err
	}
	upTo := append(next, "\U0010FFFF")[0]
	n, err := db.Exec(ctx, tx, "expire "+t.name, `DELETE FROM `+t.name+` WHERE (`+t.key+`) IN (SELECT `+t.key+` FROM `+t.name+`
		WHERE `+t.first+` >= $1 AND `+t.first+` <= $2 AND `+t.last+` < $3 ORDER BY `+t.key+` LIMIT $4)`, from, upTo, since, batchSize)
	switch progress.Done += n; {
	case n == batchSize: // the range has more
	case len(next) > 0:
		from = upTo
	default:
		table, from = table+1, ""
	}
	progress.Checkpoint, progress.Finished = db.Cursor(table, from), table == len(tables)
	return err
}
