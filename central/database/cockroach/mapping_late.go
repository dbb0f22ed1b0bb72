package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

func (t regionStore) Late(ctx context.Context, region string, epoch uint64) (regions.LateLedger, error) {
	return row(ctx, t.tx, "late ledger", func(r pgx.CollectableRow) (l regions.LateLedger, err error) {
		var hash []byte
		err = r.Scan(&l.Region, &l.Epoch, &l.Seq, &hash, &l.Forks, &l.Approved, &l.ApprovedAt, &l.Reason)
		copy(l.Hash[:], hash)
		return l, err
	}, `SELECT region, epoch, seq, hash, forks, approved, approved_at, reason FROM late_ledgers WHERE region = $1 AND epoch = $2`, region, int64(epoch))
}

func (t regionStore) SaveLate(ctx context.Context, l regions.LateLedger) error {
	_, err := t.exec(ctx, "save a late ledger", `INSERT INTO late_ledgers (region, epoch, seq, hash, forks, approved, approved_at, reason) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
		ON CONFLICT (region, epoch) DO UPDATE SET seq = excluded.seq, hash = excluded.hash, forks = excluded.forks,
			approved = excluded.approved, approved_at = excluded.approved_at, reason = excluded.reason`,
		l.Region, int64(l.Epoch), int64(l.Seq), l.Hash[:], int64(l.Forks), int64(l.Approved), l.ApprovedAt, l.Reason)
	return err
}

const lateColumns = `region, epoch, seq, raw, hash, fault, kind, account, subscription, unit, session, at_us, received_at, settled_at, counted, lost, void, carried, why, balance, owed`

func (t regionStore) PutLate(ctx context.Context, in []regions.LateEntry) error {
	text := func(get func(*journal.Entry) string) []string {
		return column(in, func(e regions.LateEntry) string { return get(entryOf(&e.Record)) })
	}
	_, err := t.exec(ctx, "keep late entries", `INSERT INTO late_entries (`+lateColumns+`)
		SELECT region, epoch, seq, raw, hash, fault, kind, account, subscription, unit, session, at_us, received_at, 0, 0, 0, 0, FALSE, '', 0, 0
		FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[], $4::BYTEA[], $5::BYTEA[], $6::TEXT[], $7::INT2[], $8::TEXT[], $9::TEXT[], $10::TEXT[], $11::TEXT[], $12::INT8[], $13::INT8[])
			AS t (region, epoch, seq, raw, hash, fault, kind, account, subscription, unit, session, at_us, received_at)`,
		column(in, func(e regions.LateEntry) string { return e.Region }), column(in, func(e regions.LateEntry) int64 { return int64(e.Epoch) }),
		column(in, func(e regions.LateEntry) int64 { return int64(e.Seq) }), column(in, func(e regions.LateEntry) []byte { return e.Raw }),
		column(in, func(e regions.LateEntry) []byte { return e.Hash[:] }), column(in, func(e regions.LateEntry) string { return e.Fault }),
		column(in, func(e regions.LateEntry) int16 { return int16(entryOf(&e.Record).Kind) }),
		text(func(e *journal.Entry) string { return e.Account }), text(func(e *journal.Entry) string { return e.Subscription }),
		text(func(e *journal.Entry) string { return string(e.Unit) }), text(sessionOf),
		column(in, func(e regions.LateEntry) int64 { return entryOf(&e.Record).At }), column(in, func(e regions.LateEntry) int64 { return e.ReceivedAt }))
	return err
}

func (t regionStore) LateHash(ctx context.Context, region string, epoch, seq uint64) (h journal.Hash, err error) {
	b, err := row(ctx, t.tx, "late entry's hash", pgx.RowTo[[]byte], `SELECT hash FROM late_entries WHERE region = $1 AND epoch = $2 AND seq = $3`, region, int64(epoch), int64(seq))
	copy(h[:], b)
	return h, err
}

func (t regionStore) PutForks(ctx context.Context, in []regions.Fork) (int, error) {
	n, err := t.exec(ctx, "keep a fork", `INSERT INTO late_forks (region, epoch, seq, hash, raw, reason, received_at)
		SELECT region, epoch, seq, hash, raw, reason, received_at FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[], $4::BYTEA[], $5::BYTEA[], $6::TEXT[], $7::INT8[])
			AS t (region, epoch, seq, hash, raw, reason, received_at) ON CONFLICT (region, epoch, seq, hash) DO NOTHING`,
		column(in, func(f regions.Fork) string { return f.Region }), column(in, func(f regions.Fork) int64 { return int64(f.Epoch) }),
		column(in, func(f regions.Fork) int64 { return int64(f.Seq) }), column(in, func(f regions.Fork) []byte { return f.Hash[:] }),
		column(in, func(f regions.Fork) []byte { return f.Raw }), column(in, func(f regions.Fork) string { return f.Reason }),
		column(in, func(f regions.Fork) int64 { return f.ReceivedAt }))
	return int(n), err
}

func (t regionStore) Forks(ctx context.Context, region string, epoch uint64, limit int) ([]regions.Fork, error) {
	return rows(ctx, t.tx, "forks", func(r pgx.CollectableRow) (f regions.Fork, err error) {
		var hash []byte
		err = r.Scan(&f.Region, &f.Epoch, &f.Seq, &hash, &f.Raw, &f.Reason, &f.ReceivedAt)
		copy(f.Hash[:], hash)
		return f, err
	}, `SELECT region, epoch, seq, hash, raw, reason, received_at FROM late_forks WHERE region = $1 AND epoch = $2 ORDER BY seq, hash LIMIT $3`, region, int64(epoch), limit)
}

// scanLate reads a late entry; what its content cannot be accepted for is in fault.
func scanLate(r pgx.CollectableRow) (e regions.LateEntry, err error) {
	var hash []byte
	err = r.Scan(&e.Region, &e.Epoch, &e.Seq, &e.Raw, &hash, &e.Fault, &e.ReceivedAt, &e.SettledAt,
		&e.Counted, &e.Lost, &e.Void, &e.Carried, &e.Why, &e.Summed)
	copy(e.Hash[:], hash)
	if x, odd := journal.DecodeEntry(e.Raw); err == nil && odd == nil {
		e.Entry = &x
	}
	return e, err
}

const lateRow = `SELECT region, epoch, seq, raw, hash, fault, received_at, settled_at, counted, lost, void, carried, why, summed
	FROM late_entries `

func (t regionStore) LateEntries(ctx context.Context, region string, epoch, after uint64, limit int) ([]regions.LateEntry, error) {
	return rows(ctx, t.tx, "late entries", scanLate, lateRow+`WHERE region = $1 AND epoch = $2 AND seq > $3 ORDER BY seq LIMIT $4`, region, int64(epoch), int64(after), limit)
}

func (t regionStore) LateAccounts(ctx context.Context, region string, epoch, upTo uint64, after string, limit int) ([]string, error) {
	return rows(ctx, t.tx, "accounts with late entries", pgx.RowTo[string], `SELECT DISTINCT account FROM late_entries
		WHERE region = $1 AND epoch = $2 AND settled_at = 0 AND account <> '' AND seq <= $3 AND account > $4 ORDER BY account LIMIT $5`,
		region, int64(epoch), int64(upTo), after, limit)
}

func (t regionStore) LateOf(ctx context.Context, region string, epoch, upTo uint64, account string, limit int) ([]regions.LateEntry, error) {
	return rows(ctx, t.tx, "late entries of an account", scanLate, lateRow+`WHERE region = $1 AND epoch = $2 AND settled_at = 0 AND account <> '' AND account = $3 AND seq <= $4
		ORDER BY seq LIMIT $5`, region, int64(epoch), account, int64(upTo), limit)
}

func (t regionStore) SettleLate(ctx context.Context, in []regions.LateEntry) error {
	number := func(get func(*regions.LateEntry) int64) []int64 {
		return column(in, func(e regions.LateEntry) int64 { return get(&e) })
	}
	return t.execN(ctx, len(in), store.ErrConflict, "settle late entries", `UPDATE late_entries AS l SET settled_at = t.settled_at, counted = t.counted, lost = t.lost, void = t.void,
			carried = t.carried, why = t.why, balance = t.balance, owed = t.owed, summed = t.summed
		FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[], $4::INT8[], $5::INT8[], $6::INT8[], $7::INT8[], $8::BOOL[], $9::TEXT[], $10::INT8[], $11::INT8[],
			$12::BOOL[]) AS t (region, epoch, seq, settled_at, counted, lost, void, carried, why, balance, owed, summed)
		WHERE l.region = t.region AND l.epoch = t.epoch AND l.seq = t.seq AND l.settled_at = 0`,
		column(in, func(e regions.LateEntry) string { return e.Region }), number(func(e *regions.LateEntry) int64 { return int64(e.Epoch) }),
		number(func(e *regions.LateEntry) int64 { return int64(e.Seq) }), number(func(e *regions.LateEntry) int64 { return e.SettledAt }),
		number(func(e *regions.LateEntry) int64 { return e.Counted }), number(func(e *regions.LateEntry) int64 { return e.Lost }), number(func(e *regions.LateEntry) int64 { return e.Void }),
		column(in, func(e regions.LateEntry) bool { return e.Carried }), column(in, func(e regions.LateEntry) string { return e.Why }),
		number((*regions.LateEntry).Balance), number((*regions.LateEntry).Owed), column(in, func(e regions.LateEntry) bool { return e.Summed }))
}

func (t regionStore) LateSettled(ctx context.Context, account string, from, to int64, limit int) ([]regions.LateEntry, error) {
	return rows(ctx, t.tx, "settled late entries", scanLate, lateRow+`WHERE account = $1 AND settled_at <> 0 AND settled_at >= $2 AND settled_at < $3
		ORDER BY settled_at, region, epoch, seq LIMIT $4`, account, from, to, limit)
}

func (t regionStore) LateBefore(ctx context.Context, account string, unit journal.Unit, before int64) (balance, owed int64, err error) {
	sums, err := row(ctx, t.tx, "sum of late entries", func(r pgx.CollectableRow) (s [2]int64, err error) {
		return s, r.Scan(&s[0], &s[1])
	}, `SELECT coalesce(sum(balance), 0)::INT8, coalesce(sum(owed), 0)::INT8 FROM late_entries WHERE account = $1 AND settled_at <> 0 AND settled_at < $2 AND unit = $3`,
		account, before, string(unit))
	return sums[0], sums[1], err
}

func (t regionStore) LateService(ctx context.Context, subscriptions []string) ([]journal.Entry, error) {
	return rows(ctx, t.tx, "late fees and allowances of subscriptions", func(r pgx.CollectableRow) (e journal.Entry, err error) {
		var raw []byte
		if err := r.Scan(&raw); err != nil {
			return e, err
		}
		return journal.DecodeEntry(raw)
	}, `SELECT raw FROM (SELECT subscription, region, epoch, seq, raw FROM late_entries WHERE subscription = ANY($1::TEXT[]) AND kind IN (4, 14, 18, 19, 20) AND carried AND void = 0
			UNION ALL SELECT subscription, region, epoch, seq, raw FROM late_entries WHERE subscription = ANY($1::TEXT[]) AND kind = 28 AND carried AND void = 0) AS e
		ORDER BY subscription, region, epoch, seq`, subscriptions) // recurring, given, one_time, credit, owed; fee_begun
}

func (t regionStore) SessionCharges(ctx context.Context, region string, epoch uint64, account string, sessions []string) ([]regions.Elsewhere, error) {
	if err := ledgerStore(t).refuseArchivedSessions(ctx, account, sessions); err != nil {
		return nil, err
	}
	return rows(ctx, t.tx, "charges of sessions", func(r pgx.CollectableRow) (e regions.Elsewhere, err error) {
		return e, r.Scan(&e.Session, &e.By)
	}, `SELECT session, 'epoch ' || max(epoch)::TEXT || ' of region ' || max(region) FROM ledger_entries
			WHERE account = $1 AND account <> '' AND session = ANY($2::TEXT[]) AND kind IN (3, 10) AND (region <> $3 OR epoch > $4) AND NOT suspense GROUP BY session
		UNION ALL SELECT DISTINCT nas || '/' || session_id || '@' || session_start::TEXT, 'a correction' FROM corrections
			WHERE account = $1 AND up_to > 0 AND nas || '/' || session_id || '@' || session_start::TEXT = ANY($2::TEXT[])`,
		account, sessions, region, int64(epoch)) // charge, overrun
}

// Late implements verify.CentreReader.
func (r *Reader) Late(ctx context.Context, region string, fn func(verify.LateEntry) error) error {
	return walk(func(last *regions.LateEntry) ([]regions.LateEntry, error) {
		if last == nil {
			last = &regions.LateEntry{}
		}
		return rows(ctx, r.t, "late entries", scanLate, lateRow+`WHERE region = $1 AND (epoch, seq) > ($2, $3) ORDER BY epoch, seq LIMIT $4`,
			region, int64(last.Epoch), int64(last.Seq), readerPage)
	}, func(e regions.LateEntry) error { return fn(e.Verified()) })
}
