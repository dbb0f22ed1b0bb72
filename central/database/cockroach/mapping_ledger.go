package cockroach

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/regions"
	"meridian/central/database/internal/seam"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

type ledgerStore struct{ *tx }

const entryColumns = `region, epoch, seq, raw, hash, kind, account, subscription, bucket, unit, amount, at_us, session, cut, ref, suspense`

// entryOf gives the entry of a record, an empty one when it cannot be read.
func entryOf(r *ledger.Record) *journal.Entry {
	if r.Entry == nil {
		return &journal.Entry{}
	}
	return r.Entry
}

// pointers spares the columns of large rows a copy of each.
func pointers[R any](rows []R) []*R {
	out := make([]*R, len(rows))
	for i := range rows {
		out[i] = &rows[i]
	}
	return out
}

// AppendEntries has the arrays in the list of what is selected, where both servers walk them
// side by side. In a FROM PostgreSQL stores each as a table first.
func (t ledgerStore) AppendEntries(ctx context.Context, records []ledger.Record) error {
	if t.copies(len(records)) {
		return t.copyEntries(ctx, "ledger_entries", records)
	}
	in := pointers(records)
	text := func(get func(*journal.Entry) string) []string {
		return column(in, func(r *ledger.Record) string { return get(entryOf(r)) })
	}
	number := func(get func(*journal.Entry) int64) []int64 {
		return column(in, func(r *ledger.Record) int64 { return get(entryOf(r)) })
	}
	_, err := t.exec(ctx, "append entries", `INSERT INTO ledger_entries (`+entryColumns+`)
		SELECT unnest($1::TEXT[]), unnest($2::INT8[]), unnest($3::INT8[]), unnest($4::BYTEA[]), unnest($5::BYTEA[]), unnest($6::INT2[]), unnest($7::TEXT[]), unnest($8::TEXT[]),
			unnest($9::TEXT[]), unnest($10::TEXT[]), unnest($11::INT8[]), unnest($12::INT8[]), unnest($13::TEXT[]), unnest($14::INT8[]), unnest($15::TEXT[]), unnest($16::BOOL[])`,
		column(in, func(r *ledger.Record) string { return r.Region }), column(in, func(r *ledger.Record) int64 { return int64(r.Epoch) }),
		column(in, func(r *ledger.Record) int64 { return int64(r.Seq) }), column(in, func(r *ledger.Record) []byte { return r.Raw }),
		column(in, func(r *ledger.Record) []byte { return r.Hash[:] }), column(in, func(r *ledger.Record) int16 { return int16(entryOf(r).Kind) }),
		text(func(e *journal.Entry) string { return e.Account }), text(func(e *journal.Entry) string { return e.Subscription }),
		text(func(e *journal.Entry) string { return e.Bucket }), text(func(e *journal.Entry) string { return string(e.Unit) }),
		number(func(e *journal.Entry) int64 { return e.Amount }), number(func(e *journal.Entry) int64 { return e.At }),
		text(sessionOf), number(func(e *journal.Entry) int64 { return int64(e.Cut) }),
		text(func(e *journal.Entry) string { return e.Ref }), column(in, func(r *ledger.Record) bool { return r.Suspense }))
	return err
}

func sessionOf(e *journal.Entry) string {
	if e.Session == (journal.SessionKey{}) {
		return ""
	}
	return e.Session.String()
}

func (t ledgerStore) EntryHash(ctx context.Context, p ledger.Place) (h journal.Hash, err error) {
	b, err := row(ctx, t.tx, "entry's hash", pgx.RowTo[[]byte], `SELECT hash FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq = $3`,
		p.Region, int64(p.Epoch), int64(p.Seq))
	copy(h[:], b)
	return h, t.orArchived(ctx, p, err)
}

func (t ledgerStore) InsertJournals(ctx context.Context, in []journal.Journal) error {
	if t.db.cfg.DeriveUsageJournals {
		in = withoutDerivable(in)
	}
	if t.copies(len(in)) {
		return t.copyJournals(ctx, in)
	}
	var sources, codes, units []string
	var numbers []int16
	var amounts []int64
	for i := range in {
		for n, p := range in[i].Postings {
			sources, numbers = append(sources, in[i].Source), append(numbers, int16(n))
			codes, units, amounts = append(codes, p.Account), append(units, string(p.Unit)), append(amounts, p.Amount)
		}
	}
	return t.later(ctx, "insert journals", `WITH heads AS (INSERT INTO journals (source, at_us, kind)
			SELECT unnest($6::TEXT[]), unnest($7::INT8[]), unnest($8::TEXT[]) RETURNING 1)
		INSERT INTO postings (source, n, account, unit, amount)
		SELECT unnest($1::TEXT[]), unnest($2::INT2[]), unnest($3::TEXT[]), unnest($4::TEXT[]), unnest($5::INT8[])`,
		sources, numbers, codes, units, amounts,
		column(in, func(j journal.Journal) string { return j.Source }),
		column(in, func(j journal.Journal) int64 { return j.At }),
		column(in, func(j journal.Journal) string { return j.Kind }))
}

// OwnSlot implements ledger.SlotOwner.
func (t ledgerStore) OwnSlot() int16 { return t.slot }

func (t ledgerStore) BalancesOf(ctx context.Context, codes []string, unit journal.Unit) (map[string]int64, error) {
	found, err := rows(ctx, t.tx, "balances", func(r pgx.CollectableRow) (b ledger.Balance, err error) {
		return b, r.Scan(&b.Account, &b.Amount)
	}, `SELECT account, sum(amount)::INT8 FROM ledger_balances WHERE account = ANY($1::TEXT[]) AND unit = $2 GROUP BY account`, codes, string(unit))
	out := make(map[string]int64, len(found))
	for _, b := range found {
		out[b.Account] = b.Amount
	}
	return out, err
}

func (t ledgerStore) InsertReviews(ctx context.Context, in []ledger.Review) error {
	_, err := t.exec(ctx, "queue reviews", `INSERT INTO reviews (region, epoch, seq, at_us, reason)
		SELECT region, epoch, seq, at_us, reason FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[], $4::INT8[], $5::TEXT[]) AS t (region, epoch, seq, at_us, reason)`,
		column(in, func(r ledger.Review) string { return r.Region }), column(in, func(r ledger.Review) int64 { return int64(r.Epoch) }),
		column(in, func(r ledger.Review) int64 { return int64(r.Seq) }), column(in, func(r ledger.Review) int64 { return r.At }),
		column(in, func(r ledger.Review) string { return r.Reason }))
	return err
}

func (t ledgerStore) Reviews(ctx context.Context, limit int) ([]ledger.Review, error) {
	return rows(ctx, t.tx, "reviews", func(r pgx.CollectableRow) (v ledger.Review, err error) {
		return v, r.Scan(&v.Region, &v.Epoch, &v.Seq, &v.At, &v.Reason)
	}, `SELECT region, epoch, seq, at_us, reason FROM reviews ORDER BY region, epoch, seq LIMIT $1`, limit)
}

func (t ledgerStore) BucketsBefore(ctx context.Context, account string, before int64) ([]journal.Total, error) {
	totals, err := rows(ctx, t.tx, "totals of buckets", func(r pgx.CollectableRow) (v journal.Total, err error) {
		return v, r.Scan(&v.Bucket, &v.Subscription, &v.Unit, &v.Kind, &v.Amount, &v.First, &v.Last)
	}, `SELECT bucket, subscription, unit, kind, sum(amount)::INT8, min(at_us), max(at_us) FROM ledger_entries
		WHERE account = $1 AND account <> '' AND at_us < $2 AND NOT suspense
		GROUP BY bucket, subscription, unit, kind ORDER BY bucket, subscription, unit, kind`, account, before)
	if err != nil {
		return nil, err
	}
	return t.withArchived(ctx, account, before, totals)
}

// scanRecord reads region, epoch, seq, raw, hash.
func scanRecord(r pgx.CollectableRow) (rec ledger.Record, err error) {
	var hash []byte
	if err := r.Scan(&rec.Region, &rec.Epoch, &rec.Seq, &rec.Raw, &hash); err != nil {
		return rec, err
	}
	copy(rec.Hash[:], hash)
	e, err := journal.DecodeEntry(rec.Raw)
	if err != nil {
		return rec, fmt.Errorf("entry %s/%d/%d: %w", rec.Region, rec.Epoch, rec.Seq, err)
	}
	rec.Entry = &e
	return rec, nil
}

func (t ledgerStore) Entry(ctx context.Context, p ledger.Place) (ledger.Record, error) {
	found, err := row(ctx, t.tx, "entry", func(r pgx.CollectableRow) (rec ledger.Record, err error) {
		var hash []byte
		if err := r.Scan(&rec.Raw, &hash, &rec.Suspense); err != nil {
			return rec, err
		}
		rec.Region, rec.Epoch, rec.Seq = p.Region, p.Epoch, p.Seq
		copy(rec.Hash[:], hash)
		if e, err := journal.DecodeEntry(rec.Raw); err == nil { // bytes that cannot be read have no entry
			rec.Entry = &e
		}
		return rec, nil
	}, `SELECT raw, hash, suspense FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq = $3`, p.Region, int64(p.Epoch), int64(p.Seq))
	return found, t.orArchived(ctx, p, err)
}

func (t ledgerStore) RemainingOf(ctx context.Context, account string, from, to int64, limit int) ([]ledger.Record, error) {
	if records, found, err := t.entriesAhead(ctx, account, from, to, limit); found || err != nil {
		return records, err
	}
	return rows(ctx, t.tx, "entries of an account", scanRecord, `SELECT region, epoch, seq, raw, hash FROM ledger_entries
		WHERE account = $1 AND account <> '' AND at_us >= $2 AND at_us < $3 AND NOT suspense
		ORDER BY at_us, region, epoch, seq LIMIT $4`, account, from, to, limit)
}

type feedStore struct{ *tx }

func (t feedStore) CreateHead(ctx context.Context, region string) error {
	_, err := t.exec(ctx, "create a feed", `INSERT INTO feed_heads (region, last) VALUES ($1, 0)`, region)
	return err
}

func (t feedStore) Heads(ctx context.Context) ([]feed.Head, error) {
	return rows(ctx, t.tx, "feeds", func(r pgx.CollectableRow) (h feed.Head, err error) {
		return h, r.Scan(&h.Region, &h.Last)
	}, `SELECT region, last FROM feed_heads ORDER BY region`)
}

func (t feedStore) Last(ctx context.Context, region string) (uint64, error) {
	sql := `SELECT last FROM feed_heads WHERE region = $1`
	if t.write {
		sql += ` FOR UPDATE`
	}
	return row(ctx, t.tx, "feed's head", pgx.RowTo[uint64], sql, region)
}

func (t feedStore) Append(ctx context.Context, in []feed.Change) error {
	return portions(in, bodySize, func(from int, part []feed.Change) error {
		if from > 0 { // so that only one portion is encoded at a time
			if err := t.wait(ctx); err != nil {
				return err
			}
		}
		return t.append(ctx, part)
	})
}

func bodySize(c feed.Change) int { return len(c.Body) }

func (t feedStore) append(ctx context.Context, in []feed.Change) error {
	return t.later(ctx, "append to the feed", `INSERT INTO feed_pending (region, rank, kind, entity, version, body, account)
		SELECT region, rank, kind, entity, version, body, account
		FROM unnest($1::TEXT[], $2::INT2[], $3::TEXT[], $4::TEXT[], $5::INT8[], $6::BYTEA[], $7::TEXT[]) AS t (region, rank, kind, entity, version, body, account)`,
		column(in, func(c feed.Change) string { return c.Region }), column(in, func(c feed.Change) int16 { return feed.Rank(&c) }),
		column(in, func(c feed.Change) string { return string(c.Kind) }), column(in, func(c feed.Change) string { return c.ID }),
		column(in, func(c feed.Change) int64 { return int64(c.Version) }), column(in, func(c feed.Change) []byte { return c.Body }),
		column(in, func(c feed.Change) string {
			if c.Class != feed.Spare { // it is what tells these from urgent ones
				return ""
			}
			return c.Account
		}))
}

func (t feedStore) Hasten(ctx context.Context, region string, accounts []string) error {
	return t.later(ctx, "hasten feed rows", `UPDATE feed_pending SET account = '' WHERE region = $1 AND account = ANY($2::TEXT[]) AND account <> ''`,
		region, accounts)
}

func (t feedStore) Withdraw(ctx context.Context, in []feed.Order) error {
	_, err := t.exec(ctx, "withdraw feed rows", `DELETE FROM feed_pending AS p USING unnest($1::TEXT[], $2::TEXT[]) AS d (region, entity)
		WHERE p.region = d.region AND p.rank = $3 AND p.kind = 'order' AND p.entity = d.entity`,
		column(in, func(o feed.Order) string { return o.Region }), column(in, func(o feed.Order) string { return o.ID }), feed.Rank(&feed.Change{Kind: feedrow.KindOrder}))
	return err
}

// Waiting asks for each region by itself: one subquery for all of them, that names the region of
// the row around it, is a join on CockroachDB, which reads all that is pending.
func (t feedStore) Waiting(ctx context.Context) ([]string, error) {
	heads, err := t.Heads(ctx)
	if err != nil {
		return nil, err
	}
	var out []string
	for some := range slices.Chunk(heads, 100) { // the servers parse some thousands at most
		waiting, err := rows(ctx, t.tx, "waiting feeds", pgx.RowTo[string], seam.WaitingFeeds(len(some)), column(some, func(h feed.Head) any { return h.Region })...)
		if err != nil {
			return nil, err
		}
		out = append(out, waiting...)
	}
	slices.Sort(out)
	return out, nil
}

func (t feedStore) Pending(ctx context.Context, region string, class feed.Class, limit int) (changes []feed.Change, more bool, err error) {
	changes, err = someRows(ctx, t.tx, "pending feed rows", bodySize, func(r pgx.CollectableRow) (c feed.Change, err error) {
		c.Region, c.Class = region, class
		return c, r.Scan(&c.Kind, &c.ID, &c.Version, &c.Body)
	}, `SELECT kind, entity, version, body FROM feed_pending WHERE region = $1 AND class = $2 ORDER BY rank, kind, version, entity LIMIT $3`,
		region, int16(class), limit)
	octets := 0
	for i := range changes {
		octets += bodySize(changes[i])
	}
	return changes, len(changes) == limit || octets >= maxRead, err
}

// Waits has the order of the key: by the index of classes all that is of a kind would be read.
func (t feedStore) Waits(ctx context.Context, region string, refs []feed.Ref) ([]bool, error) {
	ranks, from, below := make([]int16, len(refs)), make([]string, len(refs)), make([]string, len(refs))
	for i, r := range refs {
		ranks[i], from[i], below[i] = r.Place()
	}
	return rows(ctx, t.tx, "what waits among the bulk", pgx.RowTo[bool], `SELECT (SELECT p.region FROM feed_pending AS p
			WHERE p.region = $1 AND p.rank = e.rank AND p.kind = e.kind AND p.entity >= e.low AND p.entity < e.high
			ORDER BY p.entity, p.version LIMIT 1) IS NOT NULL
		FROM unnest($2::INT2[], $3::TEXT[], $4::TEXT[], $5::TEXT[]) WITH ORDINALITY AS e (rank, kind, low, high, n) ORDER BY e.n`, region,
		ranks, column(refs, func(r feed.Ref) string { return string(r.Kind) }), from, below)
}

func (t feedStore) Number(ctx context.Context, region string, last uint64, in []feed.Change) error {
	numbers := make([]int64, len(in))
	for i := range in {
		numbers[i] = int64(last) + int64(i) + 1
	}
	kinds, ids := column(in, func(c feed.Change) string { return string(c.Kind) }), column(in, func(c feed.Change) string { return c.ID })
	versions := column(in, func(c feed.Change) int64 { return int64(c.Version) })
	if err := portions(in, bodySize, func(from int, part []feed.Change) error {
		to := from + len(part)
		_, err := t.exec(ctx, "number feed rows", `INSERT INTO feed_rows (region, number, kind, entity, version, body)
			SELECT $1::TEXT, number, kind, entity, version, body
			FROM unnest($2::INT8[], $3::TEXT[], $4::TEXT[], $5::INT8[], $6::BYTEA[]) AS t (number, kind, entity, version, body)`,
			region, numbers[from:to], kinds[from:to], ids[from:to], versions[from:to], column(part, func(c feed.Change) []byte { return c.Body }))
		return err
	}); err != nil {
		return err
	}
	// The filter by ANY matters when PostgreSQL's statistics say that the table is empty: it then compares each pending row with the whole batch.
	if err := t.execN(ctx, len(in), store.ErrConflict, "take pending feed rows", `DELETE FROM feed_pending AS p
		USING unnest($1::TEXT[], $2::INT2[], $3::TEXT[], $4::TEXT[], $5::INT8[]) AS d (region, rank, kind, entity, version)
		WHERE p.entity = ANY($4::TEXT[]) AND p.region = d.region AND p.rank = d.rank AND p.kind = d.kind AND p.entity = d.entity AND p.version = d.version`,
		column(in, func(feed.Change) string { return region }), column(in, func(c feed.Change) int16 { return feed.Rank(&c) }), kinds, ids, versions); err != nil {
		return err
	}
	return t.execN(ctx, 1, store.ErrConflict, "move the feed's head", `UPDATE feed_heads SET last = $3 WHERE region = $1 AND last = $2`,
		region, int64(last), int64(last)+int64(len(in)))
}

func (t feedStore) Numbers(ctx context.Context, kind feedrow.Kind, ids []string) ([]feed.Number, error) {
	heads, err := t.Heads(ctx)
	if err != nil {
		return nil, err
	}
	return rows(ctx, t.tx, "numbers of entities", func(r pgx.CollectableRow) (n feed.Number, err error) {
		return n, r.Scan(&n.Region, &n.ID, &n.Number)
	}, `SELECT region, entity, max(number) FROM feed_rows WHERE region = ANY($1::TEXT[]) AND kind = $2 AND entity = ANY($3::TEXT[])
		GROUP BY region, entity ORDER BY region, entity`, column(heads, func(h feed.Head) string { return h.Region }), string(kind), ids)
}

func (t feedStore) NextOrder(ctx context.Context, region string, after uint64) (uint64, error) {
	return row(ctx, t.tx, "next order", pgx.RowTo[uint64], `SELECT COALESCE(min(number), 0) FROM feed_rows WHERE region = $1 AND kind = 'order' AND number > $2`,
		region, int64(after))
}

// Overtaken looks behind each row's own version in the index, where there is nothing most of
// the time: no row is read then. It asks only for the newest of an entity's rows, because
// CockroachDB reads every match.
func (t feedStore) Overtaken(ctx context.Context, region string, upto uint64, in []feedrow.Row) ([]bool, error) {
	newest := make(map[feed.Ref]uint64, len(in))
	for _, r := range in {
		if ref := (feed.Ref{Kind: r.Kind, ID: r.ID}); r.Number <= upto {
			newest[ref] = max(newest[ref], r.Version)
		}
	}
	out := make([]bool, len(in))
	var asked []int
	for i, r := range in {
		if out[i] = r.Version < newest[feed.Ref{Kind: r.Kind, ID: r.ID}]; !out[i] {
			asked = append(asked, i)
		}
	}
	found, err := rows(ctx, t.tx, "newer versions", pgx.RowTo[bool], `SELECT EXISTS (SELECT 1 FROM feed_rows AS f
			WHERE f.region = $1 AND f.kind = e.kind AND f.entity = e.entity AND f.version > e.version AND f.number <= $2)
		FROM unnest($3::TEXT[], $4::TEXT[], $5::INT8[]) WITH ORDINALITY AS e (kind, entity, version, n) ORDER BY e.n`, region, int64(upto),
		column(asked, func(i int) string { return string(in[i].Kind) }), column(asked, func(i int) string { return in[i].ID }),
		column(asked, func(i int) int64 { return int64(in[i].Version) }))
	for n, newer := range found {
		out[asked[n]] = newer
	}
	return out, err
}

type regionStore struct{ *tx }

func (t regionStore) Insert(ctx context.Context, r regions.Region) error {
	if _, err := t.exec(ctx, "insert region", `INSERT INTO regions (name, epoch, revoked, created_at) VALUES ($1, $2, $3, $4)`,
		r.Name, int64(r.Epoch), r.Revoked, r.CreatedAt); err != nil {
		return err
	}
	_, err := t.exec(ctx, "insert epoch", `INSERT INTO epochs (region, epoch, prev_hash, seq, hash, raft_term, started_at) VALUES ($1, $2, $3, $4, $5, $6, $7)`,
		r.Name, int64(r.Epoch), r.PrevHash[:], int64(r.Seq), r.Hash[:], int64(r.RaftTerm), r.CreatedAt)
	return err
}

const regionQuery = `SELECT r.name, r.revoked, r.epoch, e.prev_hash, e.seq, e.hash, e.raft_term, r.created_at, coalesce(h.reason, ''), e.closed_until
	FROM regions AS r JOIN epochs AS e ON e.region = r.name AND e.epoch = r.epoch LEFT JOIN region_holds AS h ON h.region = r.name`

func scanRegion(row pgx.CollectableRow) (r regions.Region, err error) {
	var prev, hash []byte
	err = row.Scan(&r.Name, &r.Revoked, &r.Epoch, &prev, &r.Seq, &hash, &r.RaftTerm, &r.CreatedAt, &r.Held, &r.ClosedUntil)
	copy(r.PrevHash[:], prev)
	copy(r.Hash[:], hash)
	return r, err
}

func (t regionStore) Get(ctx context.Context, name string, lock bool) (regions.Region, error) {
	sql := regionQuery + ` WHERE r.name = $1`
	if lock && t.write {
		sql += ` FOR UPDATE OF e`
		if store.IsSnapshot(ctx) && !isCockroach(t.conn) {
			sql += ` FOR SHARE OF r` // fails if the region was closed, or got another epoch, after the snapshot
		}
	}
	return row(ctx, t.tx, "region", scanRegion, sql, name)
}

func (t regionStore) Current(ctx context.Context, name string) (epoch uint64, revoked bool, err error) {
	r, err := row(ctx, t.tx, "region", func(row pgx.CollectableRow) (r regions.Region, err error) {
		return r, row.Scan(&r.Epoch, &r.Revoked)
	}, `SELECT epoch, revoked FROM regions WHERE name = $1`, name)
	return r.Epoch, r.Revoked, err
}

func (t regionStore) List(ctx context.Context) ([]regions.Region, error) {
	return rows(ctx, t.tx, "regions", scanRegion, regionQuery+` ORDER BY r.name`)
}

func (t regionStore) SetTerm(ctx context.Context, name string, term uint64) error {
	return t.execN(ctx, 1, store.ErrNotFound, "record the raft term", `UPDATE epochs AS e SET raft_term = $2
		FROM regions AS r WHERE r.name = $1 AND e.region = r.name AND e.epoch = r.epoch`, name, int64(term))
}

func (t regionStore) MoveCursor(ctx context.Context, name string, epoch, from, to uint64, hash journal.Hash) error {
	return t.execN(ctx, 1, store.ErrConflict, "move the cursor", `UPDATE epochs SET seq = $4, hash = $5 WHERE region = $1 AND epoch = $2 AND seq = $3`,
		name, int64(epoch), int64(from), int64(to), hash[:])
}
