package cockroach

import (
	"context"
	"fmt"
	"hash/maphash"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/ledger"
	"meridian/central/core/ledger/archive"
	"meridian/internal/pure/journal"
)

// archivedEntries hands over a region's archived entries in order, between the stored ones.
type archivedEntries struct {
	db      *DB
	files   []archive.File
	content *archive.Content
	next    int // in content
	fn      func(epoch, seq uint64, raw []byte, hash journal.Hash) error
}

func (r *Reader) archivedFiles(ctx context.Context, region string) ([]archive.File, error) {
	files, err := archiveStore{r.t}.Files(ctx, archive.Filter{Region: region})
	return slices.DeleteFunc(files, func(f archive.File) bool { return f.Restored }), err
}

// before hands over the entries before a place.
func (a *archivedEntries) before(epoch, seq uint64) (err error) {
	for len(a.files) > 0 {
		f := &a.files[0]
		at := f.FirstSeq + uint64(a.next)
		if f.Epoch > epoch || f.Epoch == epoch && at >= seq {
			return nil
		}
		if a.next == 0 {
			if a.content, err = a.db.readArchive(*f); err != nil {
				return err
			}
		}
		if it := &a.content.Items[a.next]; it.Moved {
			if err := a.fn(f.Epoch, at, it.Raw, it.Hash); err != nil {
				return err
			}
		}
		if a.next++; at == f.LastSeq {
			a.files, a.next = a.files[1:], 0
		}
	}
	return nil
}

// archivedJournals hands over the journals in the archive.
func (r *Reader) archivedJournals(ctx context.Context, fn func(journal.Journal) error) error {
	files, err := r.archivedFiles(ctx, "")
	for _, f := range files {
		c, err := r.t.db.readArchive(f)
		if err != nil {
			return err
		}
		for i := range c.Items {
			if j := c.Items[i].Journal; j != nil {
				if err := fn(*j); err != nil {
					return err
				}
			}
		}
	}
	return err
}

// fingerprints compares two sets of sums in little memory: each value is weighted by the hash of its key, and what
// one side adds to an account the other must take away.
type fingerprints struct {
	seed maphash.Seed
	of   map[string]uint64
}

func newFingerprints() fingerprints { return fingerprints{maphash.MakeSeed(), map[string]uint64{}} }

func addFingerprint[K comparable](f fingerprints, account string, key K, sign int64, values ...int64) {
	hash := maphash.Comparable(f.seed, key)
	for i, n := range values {
		f.of[account] += (maphash.Comparable(f.seed, [2]uint64{hash, uint64(i)}) | 1) * uint64(sign*n)
	}
}

func (f fingerprints) addSums(account string, sums []ledger.Sum, sign int64) {
	type key struct {
		ledger.SumKey
		day int64
	}
	for i := range sums {
		s := &sums[i]
		addFingerprint(f, account, key{s.SumKey, s.Day.Unix()}, sign, s.Entries, s.Amount, s.Seconds, int64(s.InOctets), int64(s.OutOctets))
	}
}

func (f fingerprints) addCheckpoint(c checkpoint, sign int64) {
	type key struct {
		unit journal.Unit
		at   int64
	}
	addFingerprint(f, c.account, key{c.unit, c.at}, sign, c.totals...)
}

// differing returns the first account on which the sides differ, or "".
func (f fingerprints) differing() string {
	maps.DeleteFunc(f.of, func(_ string, n uint64) bool { return n == 0 })
	if len(f.of) == 0 {
		return ""
	}
	return slices.Min(slices.Collect(maps.Keys(f.of)))
}

// CheckArchive checks each archive file against its record and the file before it, and the sums and summary journals
// in the database against the files. It returns the number of files. A difference wraps archive.ErrDamaged.
func (r *Reader) CheckArchive(ctx context.Context) (int, error) {
	if has, err := r.t.hasArchive(ctx); err != nil || !has {
		return 0, err
	}
	files, err := archiveStore{r.t}.Files(ctx, archive.Filter{})
	if err != nil {
		return 0, err
	}
	sums, summaries := newFingerprints(), 0
	var prev archive.File
	for _, f := range files {
		if prev.Region != f.Region || prev.Epoch != f.Epoch {
			prev = archive.File{}
		}
		c, err := r.t.db.readArchive(f)
		if err != nil {
			return len(files), err
		}
		if f.FirstSeq != prev.LastSeq+1 || c.PrevFile != prev.Digest || c.PrevHash != prev.LastHash {
			return len(files), fmt.Errorf("%w: %s does not follow the file before it", archive.ErrDamaged, f.Name())
		}
		if prev = f; f.Restored {
			continue
		}
		n, err := r.checkChange(ctx, f, c, sums)
		if summaries += n; err != nil {
			return len(files), err
		}
	}
	stored, err := row(ctx, r.t, "count summary journals", pgx.RowTo[int], `SELECT count(*) FROM journals WHERE source >= $1 AND source < $2`,
		archive.SummaryPrefix, archive.SummaryPrefix+"\x7f")
	if err == nil && stored != summaries {
		err = fmt.Errorf("%w: the database has %d summary journals, but the files add up to %d", archive.ErrDamaged, stored, summaries)
	}
	if err == nil {
		err = r.archivedSums(ctx, func(a accountSums) { sums.addSums(a.account, a.sums, -1) })
	}
	if account := sums.differing(); err == nil && account != "" {
		err = fmt.Errorf("%w: the daily sums of account %s in the database differ from the files", archive.ErrDamaged, account)
	}
	return len(files), err
}

// checkChange adds a file's sums to the fingerprints, and checks and counts its summary journals.
func (r *Reader) checkChange(ctx context.Context, f archive.File, c *archive.Content, sums fingerprints) (int, error) {
	change, err := c.Change(f.Day)
	if err != nil {
		return 0, fmt.Errorf("%w: %s: %w", archive.ErrDamaged, f.Name(), err)
	}
	for account, list := range change.Sums {
		sums.addSums(account, list, 1)
	}
	stored, err := archiveStore{r.t}.Journals(ctx, column(change.Summaries, func(j journal.Journal) string { return j.Source }))
	if err != nil {
		return 0, err
	}
	for i := range change.Summaries {
		if j := &change.Summaries[i]; !reflect.DeepEqual(j, stored[j.Source]) {
			return 0, fmt.Errorf("%w: journal %s differs from the sum of the journals in %s", archive.ErrDamaged, j.Source, f.Name())
		}
	}
	return len(change.Summaries), nil
}

func (r *Reader) archivedSums(ctx context.Context, fn func(accountSums)) error {
	return walk(func(last *accountSums) ([]accountSums, error) {
		if last == nil {
			last = &accountSums{day: time.Unix(0, 0)}
		}
		return rows(ctx, r.t, "archived sums", scanSums, `SELECT account, day, sums FROM archived_usage
			WHERE (account, day) > ($1, $2) ORDER BY account, day LIMIT $3`,
			last.account, last.day, readerPage)
	}, func(a accountSums) error {
		fn(a)
		return nil
	})
}

// CheckCheckpoints adds up the entries and archived sums that the checkpoints include. It returns the first account
// whose checkpoints differ, or "".
func (r *Reader) CheckCheckpoints(ctx context.Context) (account string, err error) {
	if has, err := r.t.hasArchive(ctx); err != nil || !has {
		return "", err
	}
	cursors, err := r.t.checkpointCursors(ctx)
	if err != nil {
		return "", err
	}
	months := newFingerprints()
	for _, k := range cursors {
		for after := int64(0); after < k.Seq; after += checkpointBatch {
			changes, err := r.t.checkpointChanges(ctx, k.Region, k.Epoch, after, min(k.Seq, after+checkpointBatch))
			if err != nil {
				return "", err
			}
			for _, c := range changes {
				months.addCheckpoint(c, 1)
			}
		}
	}
	if err := r.archivedSums(ctx, func(a accountSums) {
		for i := range a.sums {
			if s := &a.sums[i]; s.Kind != journal.KindUsage {
				months.addCheckpoint(checkpoint{a.account, s.Unit, s.Month, totalOf(s.Kind, s.Amount)}, 1)
			}
		}
	}); err != nil {
		return "", err
	}
	var prev checkpoint
	err = walk(func(last *checkpoint) ([]checkpoint, error) {
		if last == nil {
			last = &checkpoint{}
		}
		return rows(ctx, r.t, "checkpoints", scanCheckpoint, `SELECT `+checkpointColumns+` FROM account_checkpoints
			WHERE (account, unit, at_us) > ($1, $2, $3) ORDER BY account, unit, at_us LIMIT $4`, last.account, string(last.unit), last.at, readerPage)
	}, func(c checkpoint) error {
		if months.addCheckpoint(c, -1); prev.account == c.account && prev.unit == c.unit {
			months.addCheckpoint(checkpoint{c.account, c.unit, c.at, prev.totals}, 1)
		}
		prev = c
		return nil
	})
	return months.differing(), err
}
