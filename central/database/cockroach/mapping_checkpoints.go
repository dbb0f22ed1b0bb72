package cockroach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Checkpoints keep the cost of an opening balance independent of the account's age. They follow each ledger by a
// cursor, outside the ingest transaction, and a read adds the entries that they do not include yet.

// checkpointBatch is how many entries one query sums up when the checkpoints are verified.
const checkpointBatch = 20_000

// checkpointStep is how many entries one transaction adds to the checkpoints. Each may change another account's row.
const checkpointStep = 4000

// kindTotals has the sum of each kind of entry at the kind's number, and the debt at 0.
type kindTotals []int64

func (k kindTotals) at(i int) int64 {
	if i < len(k) {
		return k[i]
	}
	return 0
}

func (k kindTotals) plus(other kindTotals) (kindTotals, error) {
	out := make(kindTotals, max(len(k), len(other)))
	for i := range out {
		sum, err := money.Add(money.Amount(k.at(i)), money.Amount(other.at(i)))
		if err != nil {
			return nil, fmt.Errorf("add up the entries of kind %d: %w", i, err)
		}
		out[i] = int64(sum)
	}
	return out, nil
}

func totalOf(kind journal.Kind, amount int64) kindTotals {
	out := make(kindTotals, int(kind)+1)
	out[kind] = amount
	return out
}

// checkpoint is a row of account_checkpoints, or what some entries add to the rows from at on.
type checkpoint struct {
	account string
	unit    journal.Unit
	at      int64
	totals  kindTotals
}

const checkpointColumns = `account, unit, at_us, totals`

func scanCheckpoint(r pgx.CollectableRow) (c checkpoint, err error) {
	return c, r.Scan(&c.account, &c.unit, &c.at, (*[]int64)(&c.totals))
}

type checkpointCursor struct {
	Region           string
	Epoch, Seq, Head int64
}

func (t *tx) checkpointCursors(ctx context.Context) ([]checkpointCursor, error) {
	return rows(ctx, t, "the checkpoints' cursors", pgx.RowToStructByPos[checkpointCursor], `SELECT e.region, e.epoch, coalesce(c.seq, 0), e.seq
		FROM epochs AS e LEFT JOIN checkpoint_cursors AS c ON c.region = e.region AND c.epoch = e.epoch WHERE e.region > '' ORDER BY e.region, e.epoch`)
}

// notCheckpointed selects the entries e of account $1 and unit $2 before $3 that the checkpoint at $4 does not
// include. None of them is older than $5.
const notCheckpointed = `e.account = $1 AND e.account <> '' AND e.unit = $2 AND e.at_us < $3 AND e.at_us >= $5 AND NOT e.suspense
	AND (e.at_us >= $4 OR e.seq > coalesce((SELECT c.seq FROM checkpoint_cursors AS c WHERE c.region = e.region AND c.epoch = e.epoch), 0))`

// checkpointBefore returns an account's last checkpoint up to an instant, and the arguments of notCheckpointed.
func (t ledgerStore) checkpointBefore(ctx context.Context, account string, unit journal.Unit, before int64) (checkpoint, []any, error) {
	c, err := row(ctx, t.tx, "checkpoint", scanCheckpoint, `SELECT `+checkpointColumns+` FROM account_checkpoints
		WHERE account = $1 AND unit = $2 AND at_us <= $3 ORDER BY at_us DESC LIMIT 1`, account, string(unit), before)
	if errors.Is(err, store.ErrNotFound) {
		c.at = math.MinInt64
		return c, []any{account, string(unit), before, c.at, c.at}, nil
	}
	if err != nil {
		return c, nil, err
	}
	cursors, err := t.checkpointCursors(ctx)
	since := c.at
	for _, k := range cursors {
		if k.Seq >= k.Head {
			continue
		}
		// An epoch's entries are in the order of time, so the oldest that waits is among the first.
		const first = 1000
		oldest, err := row(ctx, t.tx, "oldest entry after the checkpoints", pgx.RowTo[int64], `SELECT coalesce(min(at_us), 0) FROM ledger_entries
			WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 AND NOT suspense`, k.Region, k.Epoch, k.Seq, k.Seq+first)
		if err != nil {
			return c, nil, err
		}
		since = min(since, oldest)
	}
	return c, []any{account, string(unit), before, c.at, since}, err
}

func (t ledgerStore) TotalsBefore(ctx context.Context, account string, unit journal.Unit, before int64) (map[journal.Kind]int64, error) {
	c, args, err := t.checkpointBefore(ctx, account, unit, before)
	if err != nil {
		return nil, err
	}
	since, err := rows(ctx, t.tx, "totals of entries", func(r pgx.CollectableRow) (kindTotals, error) {
		var kind journal.Kind
		var amount int64
		err := r.Scan(&kind, &amount)
		return totalOf(kind, amount), err
	}, `SELECT e.kind, sum(e.amount)::INT8 FROM ledger_entries AS e WHERE `+notCheckpointed+` GROUP BY e.kind`, args...)
	if err != nil {
		return nil, err
	}
	sums, err := t.sumsBetween(ctx, account, c.at, before)
	if err != nil {
		return nil, err
	}
	for i := range sums {
		if s := &sums[i]; s.Unit == unit && s.Kind != journal.KindUsage {
			since = append(since, totalOf(s.Kind, s.Amount))
		}
	}
	for _, part := range since {
		if c.totals, err = c.totals.plus(part); err != nil {
			return nil, err
		}
	}
	out := map[journal.Kind]int64{}
	for kind, amount := range c.totals {
		if kind > 0 && amount != 0 {
			out[journal.Kind(kind)] = amount
		}
	}
	return out, nil
}

// OwedBefore asks the postings of the entries: who bears an overrun stands in the entry's detail, which is no column.
// The source is settlement.Source. It is no join, which a planner may begin with the postings: an entry cannot be found
// by its source. Entries of these kinds are never archived.
func (t ledgerStore) OwedBefore(ctx context.Context, account string, unit journal.Unit, before int64) (int64, error) {
	c, args, err := t.checkpointBefore(ctx, account, unit, before)
	if err != nil {
		return 0, err
	}
	since, err := row(ctx, t.tx, "overrun and fees owed", pgx.RowTo[int64], `SELECT coalesce(sum(owed.amount), 0)::INT8
		FROM ledger_entries AS e, LATERAL (SELECT sum(p.amount) AS amount FROM postings AS p
			WHERE p.source = 'entry/' || e.region || '/' || e.epoch::TEXT || '/' || e.seq::TEXT AND p.account = $6) AS owed
		WHERE `+notCheckpointed+` AND e.kind IN (`+debtKinds+`)`, append(args, journal.Receivable+account)...)
	if err != nil {
		return 0, err
	}
	owed, err := money.Add(money.Amount(c.totals.at(0)), money.Amount(since))
	return int64(owed), err
}

// debtKinds are overrun, owed and overrun_reversed.
const debtKinds = `10, 20, 21`

// checkpointChanges returns what the stored entries of an epoch in (after, upTo] add to checkpoints.
func (t *tx) checkpointChanges(ctx context.Context, region string, epoch, after, upTo int64) ([]checkpoint, error) {
	return rows(ctx, t, "sums for checkpoints", func(r pgx.CollectableRow) (c checkpoint, err error) {
		var kind journal.Kind
		var amount int64
		var raw []byte
		if err := r.Scan(&c.account, &c.unit, &kind, &c.at, &raw, &amount); err != nil {
			return c, err
		}
		if c.at, c.totals = ledger.MonthEnd(c.at), totalOf(kind, amount); raw == nil {
			return c, nil
		}
		e, err := journal.DecodeEntry(raw)
		for _, j := range settlement.Post(&e).Journals {
			for _, p := range j.Postings {
				if p.Account == journal.Receivable+c.account {
					c.totals[0] += p.Amount
				}
			}
		}
		return c, err
	}, `SELECT account, unit, kind, max(at_us), debt, sum(amount)::INT8 FROM (
			SELECT account, unit, kind, at_us, at_us - at_us % 86400000000 AS day, CASE WHEN kind IN (`+debtKinds+
		`) THEN raw END AS debt, amount FROM ledger_entries
			WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 AND amount <> 0 AND unit <> '' AND length(account) > 0 AND NOT suspense) AS e
		GROUP BY account, unit, kind, day, debt`, region, epoch, after, upTo)
}

// AdvanceCheckpoints adds one batch of each ledger to the accounts' checkpoints, and reports whether more is waiting.
// Several servers may call it at once.
func (db *DB) AdvanceCheckpoints(ctx context.Context) (more bool, err error) {
	return db.AdvanceCheckpointsOf(ctx, "")
}

// AdvanceCheckpointsOf is AdvanceCheckpoints for one region, or with "" for all.
func (db *DB) AdvanceCheckpointsOf(ctx context.Context, region string) (more bool, err error) {
	cursors, err := store.Read(ctx, db, "checkpoints.cursors", func(ctx context.Context, t store.Tx) ([]checkpointCursor, error) {
		return db.in(t).checkpointCursors(ctx)
	})
	for _, k := range cursors {
		if k.Seq >= k.Head || region != "" && k.Region != region {
			continue
		}
		switch failed := db.advanceCheckpoints(ctx, k); {
		case failed == nil:
			more = more || k.Head-k.Seq > checkpointStep
		case !errors.Is(failed, store.ErrConflict): // another server was faster
			err = errors.Join(err, fmt.Errorf("checkpoints of region %s: %w", k.Region, failed))
		}
	}
	return more, err
}

// advanceCheckpoints reads the entries outside the writing transaction, which then cannot conflict with ingest.
func (db *DB) advanceCheckpoints(ctx context.Context, k checkpointCursor) error {
	upTo := min(k.Head, k.Seq+checkpointStep)
	changes, err := store.Read(ctx, db, "checkpoints.read", func(ctx context.Context, t store.Tx) ([]checkpoint, error) {
		return db.in(t).checkpointChanges(ctx, k.Region, k.Epoch, k.Seq, upTo)
	})
	if err != nil {
		return err
	}
	// An account that has moved has entries in two ledgers, so the writes stay serializable. They take turns.
	db.checkpointing.Lock()
	defer db.checkpointing.Unlock()
	return db.Do(ctx, "checkpoints.write", func(ctx context.Context, t store.Tx) error {
		x := db.in(t)
		if err := x.execN(ctx, 1, store.ErrConflict, "move the checkpoints' cursor",
			`INSERT INTO checkpoint_cursors AS c (region, epoch, seq) VALUES ($1, $2, $3)
			ON CONFLICT (region, epoch) DO UPDATE SET seq = excluded.seq WHERE c.seq = $4`, k.Region, k.Epoch, upTo, k.Seq); err != nil {
			return err
		}
		return x.addToCheckpoints(ctx, changes)
	})
}

func (t *tx) addToCheckpoints(ctx context.Context, changes []checkpoint) error {
	if len(changes) == 0 {
		return nil
	}
	accounts, err := t.checkpointsFor(ctx, changes)
	if err != nil {
		return err
	}
	earliest := map[string]int64{}
	for _, c := range changes {
		if at, ok := earliest[c.account]; !ok || c.at < at {
			earliest[c.account] = c.at
		}
		if accounts[c.account], err = addChange(accounts[c.account], c); err != nil {
			return fmt.Errorf("account %s: %w", c.account, err)
		}
	}
	var changed []checkpoint
	for _, id := range slices.Sorted(maps.Keys(accounts)) {
		changed = append(changed, slices.DeleteFunc(accounts[id], func(c checkpoint) bool { return c.at < earliest[id] })...)
	}
	// An array of arrays cannot be unnested, so the totals travel as text.
	_, err = t.exec(ctx, "save checkpoints", `INSERT INTO account_checkpoints (`+checkpointColumns+`)
		SELECT account, unit, at_us, string_to_array(totals, ' ')::INT8[]
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::TEXT[]) AS t (`+checkpointColumns+`)
		ON CONFLICT (account, unit, at_us) DO UPDATE SET totals = excluded.totals`,
		column(changed, func(c checkpoint) string { return c.account }), column(changed, func(c checkpoint) string { return string(c.unit) }),
		column(changed, func(c checkpoint) int64 { return c.at }), column(changed, func(c checkpoint) string {
			text := fmt.Sprint(c.totals)
			return text[1 : len(text)-1]
		}))
	return err
}

// checkpointsFor returns the checkpoints that changes need, by account. Older ones are read only for an account that
// begins a new month.
func (t *tx) checkpointsFor(ctx context.Context, changes []checkpoint) (map[string][]checkpoint, error) {
	out := map[string][]checkpoint{}
	since := slices.Min(column(changes, func(c checkpoint) int64 { return c.at }))
	for ; len(changes) > 0; since = math.MinInt64 {
		ids := column(changes, func(c checkpoint) string { return c.account })
		slices.Sort(ids)
		stored, err := rows(ctx, t, "checkpoints", scanCheckpoint, `SELECT `+checkpointColumns+` FROM account_checkpoints
			WHERE account = ANY($1::TEXT[]) AND at_us >= $2 ORDER BY account, unit, at_us`, slices.Compact(ids), since)
		if err != nil {
			return nil, err
		}
		for _, c := range changes {
			out[c.account] = nil
		}
		for _, c := range stored {
			out[c.account] = append(out[c.account], c)
		}
		changes = slices.DeleteFunc(slices.Clone(changes), func(c checkpoint) bool {
			return since == math.MinInt64 || slices.ContainsFunc(out[c.account], func(o checkpoint) bool { return o.unit == c.unit && o.at == c.at })
		})
	}
	return out, nil
}

// addChange adds a change to an account's checkpoints from its month on. They are sorted by unit and time.
func addChange(list []checkpoint, c checkpoint) (_ []checkpoint, err error) {
	i, found := slices.BinarySearchFunc(list, c, func(a, b checkpoint) int { return cmp.Or(cmp.Compare(a.unit, b.unit), cmp.Compare(a.at, b.at)) })
	if !found {
		list = slices.Insert(list, i, checkpoint{account: c.account, unit: c.unit, at: c.at})
		if i > 0 && list[i-1].unit == c.unit {
			list[i].totals = list[i-1].totals
		}
	}
	for ; i < len(list) && list[i].unit == c.unit && err == nil; i++ {
		list[i].totals, err = list[i].totals.plus(c.totals)
	}
	return list, err
}
