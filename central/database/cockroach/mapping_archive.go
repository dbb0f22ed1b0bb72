package cockroach

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/ledger/archive"
	"meridian/internal/pure/journal"
)

type archiveStore struct{ *tx }

// Archive returns the Store of central/core/ledger/archive for a transaction.
func (db *DB) Archive(t store.Tx) archive.Store { return archiveStore{db.in(t)} }

// UseArchive names the directory of the archive files. Without it, each is read where it was written. Call it before
// anything reads the archive.
func (db *DB) UseArchive(dir string) { db.archiveDir = dir }

// UseArchiveKey gives the key that opens the archive files. Call it before anything reads the archive.
func (db *DB) UseArchiveKey(key *datakey.Key) { db.archiveKey = key }

func (db *DB) readArchive(f archive.File) (*archive.Content, error) {
	return archive.Read(db.archiveKey, db.archiveDir, f)
}

// NextArchived returns the first file of an epoch that has archived entries after a given one, or the zero File.
func NextArchived(ctx context.Context, t store.Tx, region string, epoch, after uint64) (archive.File, error) {
	x := running(t)
	if has, err := x.hasArchive(ctx); err != nil || !has {
		return archive.File{}, err
	}
	return archiveStore{x}.file(ctx, `region = $1 AND epoch = $2 AND last_seq > $3 AND NOT restored ORDER BY last_seq`, region, int64(epoch), int64(after))
}

// ReadArchived reads an archive file of a transaction's database.
func ReadArchived(t store.Tx, f archive.File) (*archive.Content, error) {
	return running(t).db.readArchive(f)
}

// hasArchive reports whether the schema has the archive's tables. Verify and backup also read older databases.
func (t *tx) hasArchive(ctx context.Context) (bool, error) {
	if t.db.archiveSchema.Load() {
		return true, nil
	}
	has, err := row(ctx, t, "the archive's schema", pgx.RowTo[bool], `SELECT EXISTS (SELECT 1 FROM information_schema.tables
		WHERE table_schema = current_schema() AND table_name = 'session_retention')`) // the last of them
	t.db.archiveSchema.Store(has)
	return has, err
}

// HasArchive reports whether the schema has the tables of the archive, of checkpoints and of retention.
func HasArchive(ctx context.Context, t store.Tx) (bool, error) { return running(t).hasArchive(ctx) }

const fileColumns = `region, epoch, first_seq, last_seq, day, first_us, last_us, moved, size, digest, last_hash, dir, restored, kept_until`

func scanFile(r pgx.CollectableRow) (f archive.File, err error) {
	var digest, hash []byte
	err = r.Scan(&f.Region, &f.Epoch, &f.FirstSeq, &f.LastSeq, &f.Day, &f.First, &f.Last, &f.Moved, &f.Size, &digest, &hash, &f.Dir, &f.Restored, &f.KeptUntil)
	copy(f.Digest[:], digest)
	copy(f.LastHash[:], hash)
	return f, err
}

// file returns the first file of a selection, or the zero File.
func (t archiveStore) file(ctx context.Context, where string, args ...any) (archive.File, error) {
	f, err := row(ctx, t.tx, "archive file", scanFile, `SELECT `+fileColumns+` FROM archive_files WHERE `+where+` LIMIT 1`, args...)
	if errors.Is(err, store.ErrNotFound) {
		return f, nil
	}
	return f, err
}

func (t archiveStore) LastFile(ctx context.Context, region string, epoch uint64) (archive.File, error) {
	return t.file(ctx, `region = $1 AND epoch = $2 ORDER BY last_seq DESC`, region, int64(epoch))
}

func (t archiveStore) Files(ctx context.Context, f archive.Filter) ([]archive.File, error) {
	if has, err := t.hasArchive(ctx); err != nil || !has {
		return nil, err
	}
	if f.To.IsZero() {
		f.To = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	return rows(ctx, t.tx, "archive files", scanFile, `SELECT `+fileColumns+` FROM archive_files
		WHERE ($1::TEXT = '' OR region = $1::TEXT) AND day >= $2::DATE AND day < $3::DATE AND (restored OR NOT $4::BOOL) ORDER BY region, epoch, last_seq`,
		f.Region, f.From, f.To, f.Restored)
}

func (t archiveStore) Epochs(ctx context.Context) ([]archive.Epoch, error) {
	return rows(ctx, t.tx, "epochs to archive", pgx.RowToStructByPos[archive.Epoch], `SELECT c.region, c.epoch, least(c.seq, p.seq, b.seq)
		FROM checkpoint_cursors AS c JOIN published.projection_cursors AS p ON p.region = c.region AND p.epoch = c.epoch
			JOIN published.book_cursors AS b ON b.region = c.region AND b.epoch = c.epoch ORDER BY c.region, c.epoch`)
}

func (t archiveStore) Generation(ctx context.Context) (int64, error) {
	return row(ctx, t.tx, "the projections' generation", pgx.RowTo[int64], `SELECT coalesce(max(generation), 1) FROM published.projection_state WHERE id = 1`)
}

func (t archiveStore) Entries(ctx context.Context, region string, epoch, first, last uint64) ([]ledger.Record, error) {
	return someRows(ctx, t.tx, "entries to archive", func(r ledger.Record) int { return len(r.Raw) },
		func(r pgx.CollectableRow) (rec ledger.Record, err error) {
			var hash []byte
			rec.Region, rec.Epoch = region, epoch
			err = r.Scan(&rec.Seq, &rec.Raw, &hash, &rec.Suspense)
			copy(rec.Hash[:], hash)
			if e, unreadable := journal.DecodeEntry(rec.Raw); unreadable == nil {
				rec.Entry = &e
			}
			return rec, err
		}, `SELECT seq, raw, hash, suspense FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq >= $3 AND seq <= $4 ORDER BY seq`,
		region, int64(epoch), int64(first), int64(last))
}

func (t archiveStore) Journals(ctx context.Context, sources []string) (map[string]*journal.Journal, error) {
	out := make(map[string]*journal.Journal, len(sources))
	_, err := rows(ctx, t.tx, "journals to archive", func(r pgx.CollectableRow) (struct{}, error) {
		var j journal.Journal
		var p journal.Posting
		err := r.Scan(&j.Source, &j.At, &j.Kind, &p.Account, &p.Unit, &p.Amount)
		if out[j.Source] == nil {
			out[j.Source] = &j
		}
		out[j.Source].Postings = append(out[j.Source].Postings, p)
		return struct{}{}, err
	}, `SELECT j.source, j.at_us, j.kind, p.account, p.unit, p.amount FROM journals AS j JOIN postings AS p ON p.source = j.source
		WHERE j.source = ANY($1::TEXT[]) ORDER BY j.source, p.n`, sources)
	if err != nil {
		return nil, err
	}
	return out, t.addDerived(ctx, sources, out)
}

func (t archiveStore) Counted(ctx context.Context, subscriptions []string) ([]ledger.Counted, error) {
	return rows(ctx, t.tx, "records that count by period", func(r pgx.CollectableRow) (c ledger.Counted, err error) {
		return c, r.Scan(&c.Account, &c.At)
	}, `SELECT account, at_us FROM usage_counted WHERE subscription = ANY($1::TEXT[])`, subscriptions)
}

func (t archiveStore) AddFile(ctx context.Context, f archive.File) error {
	last, err := t.LastFile(ctx, f.Region, f.Epoch)
	if err != nil {
		return err
	}
	if last.LastSeq+1 != f.FirstSeq {
		return fmt.Errorf("an archive file from entry %d on: %w", f.FirstSeq, store.ErrExists)
	}
	_, err = t.exec(ctx, "record an archive file", `INSERT INTO archive_files (`+fileColumns+
		`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, TRUE, $13)`,
		f.Region, int64(f.Epoch), int64(f.FirstSeq), int64(f.LastSeq), f.Day, f.First, f.Last, f.Moved, f.Size,
		f.Digest[:], f.LastHash[:], f.Dir, time.Unix(0, 0))
	return err
}

func (t archiveStore) Mark(ctx context.Context, f archive.File, restored bool, at time.Time) (bool, error) {
	const key = `region = $1 AND epoch = $2 AND last_seq = $3`
	now, err := row(ctx, t.tx, "lock an archive file", scanFile, `SELECT `+fileColumns+` FROM archive_files
		WHERE `+key+` FOR UPDATE`, f.Region, int64(f.Epoch), int64(f.LastSeq))
	if err != nil || !restored && now.KeptUntil.After(at) {
		return false, err
	}
	if !restored {
		at = now.KeptUntil
	}
	_, err = t.exec(ctx, "mark an archive file", `UPDATE archive_files SET restored = $4, kept_until = $5 WHERE `+key,
		f.Region, int64(f.Epoch), int64(f.LastSeq), restored, at)
	return now.Restored != restored, err
}

func (t archiveStore) Remove(ctx context.Context, f archive.File, c archive.Change) error {
	if err := t.execN(ctx, len(c.Records), store.ErrNotFound, "delete archived entries",
		`DELETE FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq = ANY($3::INT8[])`,
		f.Region, int64(f.Epoch), column(c.Records, func(r ledger.Record) int64 { return int64(r.Seq) })); err != nil {
		return err
	}
	if err := t.swapJournals(ctx, c.Journals, c.Summaries); err != nil {
		return err
	}
	return t.addSums(ctx, f.Day, c.Sums, 1)
}

func (t archiveStore) Return(ctx context.Context, f archive.File, c archive.Change) error {
	if err := portions(c.Records, func(r ledger.Record) int { return 3 * len(r.Raw) }, func(_ int, part []ledger.Record) error {
		return ledgerStore(t).AppendEntries(ctx, part)
	}); err != nil {
		return err
	}
	if err := t.swapJournals(ctx, c.Summaries, c.Journals); err != nil {
		return err
	}
	return t.addSums(ctx, f.Day, c.Sums, -1)
}

// swapJournals replaces journals with others that post the same, so no balance changes.
func (t archiveStore) swapJournals(ctx context.Context, old, with []journal.Journal) error {
	if len(old) == 0 {
		return nil
	}
	sources := column(old, func(j journal.Journal) string { return j.Source })
	deleted, err := rows(ctx, t.tx, "delete journals", pgx.RowTo[string],
		`DELETE FROM journals WHERE source = ANY($1::TEXT[]) RETURNING source`, sources)
	if err != nil {
		return err
	}
	slices.Sort(deleted)
	postings := 0
	for _, j := range old {
		if _, stored := slices.BinarySearch(deleted, j.Source); stored {
			postings += len(j.Postings)
		} else if !derivable(j) {
			return fmt.Errorf("delete journals: %s: %w", j.Source, store.ErrNotFound)
		}
	}
	if err := t.execN(ctx, postings, store.ErrNotFound, "delete postings", `DELETE FROM postings WHERE source = ANY($1::TEXT[])`, sources); err != nil {
		return err
	}
	return ledgerStore(t).InsertJournals(ctx, with)
}

// accountSums is a row of archived_usage.
type accountSums struct {
	account string
	day     time.Time
	sums    []ledger.Sum
}

func scanSums(r pgx.CollectableRow) (a accountSums, err error) {
	var data []byte
	if err := r.Scan(&a.account, &a.day, &data); err != nil {
		return a, err
	}
	if a.sums, err = archive.DecodeSums(data, a.day); err != nil {
		return a, fmt.Errorf("%w: the sums of account %s on %s: %w", archive.ErrDamaged, a.account, a.day.Format(time.DateOnly), err)
	}
	return a, nil
}

func (t archiveStore) addSums(ctx context.Context, day time.Time, sums map[string][]ledger.Sum, sign int64) error {
	accounts := slices.Sorted(maps.Keys(sums))
	found, err := rows(ctx, t.tx, "archived sums", scanSums, `SELECT account, day, sums FROM archived_usage
		WHERE account = ANY($1::TEXT[]) AND day = $2`, accounts, day)
	if err != nil {
		return err
	}
	old := make(map[string][]ledger.Sum, len(found))
	for _, a := range found {
		old[a.account] = a.sums
	}
	var changed, emptied []string
	var data [][]byte
	for _, account := range accounts {
		if merged := archive.Merge(old[account], sums[account], sign); len(merged) == 0 {
			emptied = append(emptied, account)
		} else {
			changed, data = append(changed, account), append(data, archive.EncodeSums(merged))
		}
	}
	if _, err := t.exec(ctx, "delete archived sums", `DELETE FROM archived_usage WHERE account = ANY($1::TEXT[]) AND day = $2`, emptied, day); err != nil {
		return err
	}
	_, err = t.exec(ctx, "save archived sums", `INSERT INTO archived_usage (account, day, sums) SELECT account, $1::DATE, sums
		FROM unnest($2::TEXT[], $3::BYTEA[]) AS t (account, sums) ON CONFLICT (account, day) DO UPDATE SET sums = excluded.sums`, day, changed, data)
	return err
}
