package cockroach

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger/archive"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// commitMargin is how long a transaction may take from its start to its commit. A journal that took longer is missed
// by a continued check, whose sums then differ from the balances.
const commitMargin = 15 * time.Minute

// Mark describes this view for After.
func (r *Reader) Mark(ctx context.Context) (verify.Mark, error) {
	m, err := r.identify(ctx)
	if err != nil {
		return m, err
	}
	err = r.storedSince(ctx, m.Since, func(sources []string) error {
		m.Seen = append(m.Seen, sources...)
		return nil
	})
	return m, err
}

// identify returns a Mark without its journals.
func (r *Reader) identify(ctx context.Context) (verify.Mark, error) {
	return row(ctx, r.t, "identify the database", func(row pgx.CollectableRow) (m verify.Mark, err error) {
		var now time.Time
		err = row.Scan(&m.Installation, &now)
		m.Since = now.Add(-commitMargin).UnixMicro()
		return m, err
	}, `SELECT applied_at, now() FROM schema_migrations ORDER BY name LIMIT 1`) //meridian:wallclock
}

// storedSince passes pages of the sources of the centre's own journals to fn, from a time in Unix microseconds.
func (r *Reader) storedSince(ctx context.Context, since int64, fn func(sources []string) error) error {
	type stored struct {
		At     time.Time
		Source string
	}
	for last := (stored{At: time.UnixMicro(since)}); ; {
		page, err := rows(ctx, r.t, "new journals", pgx.RowToStructByPos[stored], `SELECT stored_at, source FROM journals
			WHERE stored_at IS NOT NULL AND source NOT LIKE 'entry/%' AND source NOT LIKE 'archive/%'
				AND (stored_at, source) > ($1::TIMESTAMPTZ, $2::TEXT) ORDER BY stored_at, source LIMIT $3`,
			last.At, last.Source, readerPage)
		if err != nil || len(page) == 0 {
			return err
		}
		if err := fn(column(page, func(s stored) string { return s.Source })); err != nil {
			return err
		}
		last = page[len(page)-1]
	}
}

// After returns the part of this view that verify.Continue needs after an earlier view. An error wraps
// verify.ErrMisfit if this view does not follow that one, and verify.ErrChanged if a position has another hash.
func (r *Reader) After(ctx context.Context, mark verify.Mark, positions []verify.Position) (verify.CentreReader, error) {
	now, err := r.identify(ctx)
	if err != nil {
		return nil, err
	}
	if now.Installation != mark.Installation {
		return nil, fmt.Errorf("%w: it is of another installation", verify.ErrMisfit)
	}
	later := &laterReader{Reader: r, mark: mark, from: map[string]verify.Position{}}
	for _, p := range positions {
		if err := r.checkPosition(ctx, p); err != nil {
			return nil, err
		}
		later.from[p.Region] = p
	}
	files, err := r.archivedFiles(ctx, "")
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(files, later.lacks); i >= 0 {
		return nil, fmt.Errorf("%w: newer entries of region %s are archived already", verify.ErrMisfit, files[i].Region)
	}
	return later, nil
}

// checkPosition compares a position's hash with the stored one.
func (r *Reader) checkPosition(ctx context.Context, p verify.Position) error {
	if p.Seq == 0 {
		return nil
	}
	hashes, err := rows(ctx, r.t, "the hash at a checkpoint", pgx.RowTo[[]byte],
		`SELECT hash FROM ledger_entries WHERE region = $1 AND epoch = $2 AND seq = $3
		UNION ALL SELECT last_hash FROM archive_files WHERE region = $1 AND epoch = $2 AND last_seq = $3`,
		p.Region, int64(p.Epoch), int64(p.Seq))
	if err != nil {
		return err
	}
	entry := journal.BucketName(p.Region, p.Epoch, p.Seq)
	if len(hashes) == 0 {
		return fmt.Errorf("%w: its entry %s is archived, or was lost in a restore", verify.ErrMisfit, entry)
	}
	for _, hash := range hashes {
		if !slices.Equal(hash, p.Hash[:]) {
			return fmt.Errorf("%w: entry %s had hash %.6x…, and now has %.6x…", verify.ErrChanged, entry, p.Hash[:], hash)
		}
	}
	return nil
}

// laterReader leaves out what an earlier view had. It reads buckets, balances and late entries whole.
type laterReader struct {
	*Reader
	mark verify.Mark
	from map[string]verify.Position // by region
}

// lacks reports whether a file has entries after the positions.
func (r *laterReader) lacks(f archive.File) bool {
	p := r.from[f.Region]
	return f.Epoch > p.Epoch || f.Epoch == p.Epoch && f.LastSeq > p.Seq
}

func (r *laterReader) Entries(
	ctx context.Context, region string, fn func(epoch, seq uint64, raw []byte, hash journal.Hash) error,
) error {
	from := r.from[region]
	from.Region = region // a new region has no position
	return r.entriesAfter(ctx, from, &archivedEntries{fn: fn})
}

func (r *laterReader) Heads(ctx context.Context, region string, fn func(raw []byte) error) error {
	return r.headsSince(ctx, region, r.from[region].At/time.Hour.Microseconds(), fn)
}

func (r *laterReader) GrantedAt(ctx context.Context, region string, epoch, feedVersion uint64) (map[string]int64, error) {
	var after uint64
	if p := r.from[region]; p.GrantEpoch == epoch {
		after = p.GrantFeed
	}
	return r.grantedAfter(ctx, region, epoch, after, feedVersion)
}

func (r *laterReader) FeedRows(
	ctx context.Context, region string, fn func(number uint64, kind, id string, version uint64) error,
) error {
	return r.feedRowsAfter(ctx, region, r.from[region].Feed, fn)
}

func (r *laterReader) Revenue(ctx context.Context, fn func(verify.Revenue) error) error {
	return r.revenue(ctx, `SELECT region, offering, version, component, unit, day, amount::TEXT FROM revenue
		WHERE day = 0 AND (region, offering, version, component, unit, day) > ($1, $2, $3, $4, $5, $6)
		ORDER BY region, offering, version, component, unit, day LIMIT $7`, fn)
}

// Journals walks the journals of the new entries, and then the centre's own new ones.
func (r *laterReader) Journals(ctx context.Context, fn func(journal.Journal) error) error {
	pass := func(sources []string) error {
		found, err := archiveStore{r.t}.Journals(ctx, sources)
		if err != nil {
			return err
		}
		for _, source := range slices.Sorted(maps.Keys(found)) {
			if err := fn(*found[source]); err != nil {
				return err
			}
		}
		return nil
	}
	if err := r.entrySources(ctx, pass); err != nil {
		return err
	}
	seen := make(map[string]bool, len(r.mark.Seen))
	for _, source := range r.mark.Seen {
		seen[source] = true
	}
	return r.storedSince(ctx, r.mark.Since, func(sources []string) error {
		return pass(slices.DeleteFunc(sources, func(source string) bool { return seen[source] }))
	})
}

// entrySources passes pages of the sources that the new entries' journals would have to fn.
func (r *laterReader) entrySources(ctx context.Context, fn func(sources []string) error) error {
	type ledger struct {
		Region      string
		Epoch, Head uint64
	}
	ledgers, err := rows(ctx, r.t, "ledgers", pgx.RowToStructByPos[ledger],
		`SELECT region, epoch, seq FROM epochs ORDER BY region, epoch`)
	if err != nil {
		return err
	}
	for _, l := range ledgers {
		var seq uint64
		switch p := r.from[l.Region]; {
		case l.Epoch < p.Epoch:
			continue
		case l.Epoch == p.Epoch:
			seq = p.Seq
		}
		for seq < l.Head {
			var sources []string
			for ; seq < l.Head && len(sources) < readerPage; seq++ {
				sources = append(sources, settlement.Source(l.Region, l.Epoch, seq+1))
			}
			if err := fn(sources); err != nil {
				return err
			}
		}
	}
	return nil
}
