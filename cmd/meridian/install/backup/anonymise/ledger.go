package anonymise

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/ledger/archive"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
)

// ledgers replaces the called numbers and passwords in the regions' ledgers. That changes their hash chains, so it
// computes those again, and drops the nodes' signatures of the old ones. Amounts and positions stay.
type ledgers struct {
	Copy
	numbers numbers
	ends    map[string]journal.Hash // the new last hash of each epoch that has changed, by the old one in hex
}

type epoch struct {
	Region string
	Epoch  int64
	Hash   []byte
}

// position is an entry of an epoch, with its new hash.
type position struct {
	seq  int64
	hash journal.Hash
}

type entryRow struct {
	Seq       int64
	Raw, Hash []byte
}

func (l ledgers) rewrite(ctx context.Context) error {
	var epochs []epoch
	var files []archive.File
	err := l.DB.View(ctx, "anonymise.epochs", func(ctx context.Context, tx store.Tx) (err error) {
		epochs, err = db.Rows[epoch](ctx, tx, "list epochs",
			`SELECT region, epoch, hash FROM epochs ORDER BY region, epoch`)
		if err == nil {
			files, err = l.DB.Archive(tx).Files(ctx, archive.Filter{})
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, e := range epochs {
		if err := l.rewriteEpoch(ctx, e, files); err != nil {
			return fmt.Errorf("epoch %d of region %s: %w", e.Epoch, e.Region, err)
		}
	}
	return nil
}

func (l ledgers) rewriteEpoch(ctx context.Context, e epoch, files []archive.File) error {
	var end position
	var previous [sha256.Size]byte
	for i := range files {
		f := &files[i]
		if f.Region != e.Region || int64(f.Epoch) != e.Epoch { //nolint:gosec // a count
			continue
		}
		if err := l.rewriteFile(ctx, e, f, previous, end.hash); err != nil {
			return err
		}
		end, previous = position{int64(f.LastSeq), f.LastHash}, f.Digest //nolint:gosec // a count
	}
	end, err := l.rewriteRows(ctx, "ledger_entries", e, end)
	if err != nil {
		return err
	}
	late, err := l.rewriteRows(ctx, "late_entries", e, end)
	if err != nil {
		return err
	}
	return l.DB.Do(ctx, "anonymise.epoch", func(ctx context.Context, tx store.Tx) error {
		return l.saveEnds(ctx, tx, e, end, late)
	})
}

func (l ledgers) saveEnds(ctx context.Context, tx store.Tx, e epoch, end, late position) error {
	exec := func(sql string, args ...any) error {
		_, err := db.Exec(ctx, tx, "store the new end of a ledger", sql, args...)
		return err
	}
	err := exec(`UPDATE late_ledgers SET hash = $3 WHERE region = $1 AND epoch = $2`, e.Region, e.Epoch, late.hash[:])
	if err != nil || end.seq == 0 || bytes.Equal(e.Hash, end.hash[:]) {
		return err
	}
	l.ends[hex.EncodeToString(e.Hash)] = end.hash
	for _, sql := range []string{
		`UPDATE epochs SET hash = $3 WHERE region = $1 AND hash = $2`,
		`UPDATE epochs SET prev_hash = $3 WHERE region = $1 AND prev_hash = $2`,
	} {
		if err := exec(sql, e.Region, e.Hash, end.hash[:]); err != nil {
			return err
		}
	}
	for _, table := range []string{"heads_checked", "heads_pending"} {
		if err := exec(`DELETE FROM `+table+` WHERE region = $1 AND epoch = $2`, e.Region, e.Epoch); err != nil {
			return err
		}
	}
	return nil
}

// rewriteRows rewrites the entries after a position, and returns the last.
func (l ledgers) rewriteRows(ctx context.Context, table string, e epoch, at position) (position, error) {
	err := inPages(ctx, l.DB, at, func(ctx context.Context, tx store.Tx, after position) (position, error) {
		rows, err := db.Rows[entryRow](ctx, tx, "read entries", `SELECT seq, raw, hash FROM `+table+`
			WHERE region = $1 AND epoch = $2 AND seq > $3 ORDER BY seq LIMIT $4`, e.Region, e.Epoch, after.seq,
			pageRows)
		if err != nil {
			return after, err
		}
		var changed []entryRow
		at = after
		for _, row := range rows {
			raw := l.entry(row.Raw)
			hash := journal.Chain(at.hash, raw)
			if !bytes.Equal(hash[:], row.Hash) {
				changed = append(changed, entryRow{row.Seq, raw, hash[:]})
			}
			at = position{row.Seq, hash}
		}
		return at, saveEntries(ctx, tx, table, e, changed)
	})
	return at, err
}

func saveEntries(ctx context.Context, tx store.Tx, table string, e epoch, rows []entryRow) error {
	if len(rows) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "replace entries", `UPDATE `+table+` AS e SET raw = d.raw, hash = d.hash
		FROM unnest($3::INT8[], $4::BYTEA[], $5::BYTEA[]) AS d (seq, raw, hash)
		WHERE e.region = $1 AND e.epoch = $2 AND e.seq = d.seq`, e.Region, e.Epoch,
		db.Column(rows, func(r entryRow) int64 { return r.Seq }),
		db.Column(rows, func(r entryRow) []byte { return r.Raw }),
		db.Column(rows, func(r entryRow) []byte { return r.Hash }))
	return err
}

// rewriteFile rewrites an archive file, and those of its entries that are in the database too.
func (l ledgers) rewriteFile(
	ctx context.Context, e epoch, f *archive.File, previous [sha256.Size]byte, hash journal.Hash,
) error {
	c, err := archive.Read(l.Key, l.ArchiveDir, *f)
	if errors.Is(err, archive.ErrDamaged) {
		return l.withoutFile(ctx, e, f)
	}
	if err != nil {
		return err
	}
	c.PrevFile, c.PrevHash = previous, hash
	rows := make([]entryRow, len(c.Items))
	for i := range c.Items {
		it := &c.Items[i]
		it.Raw = l.entry(it.Raw)
		hash = journal.Chain(hash, it.Raw)
		it.Hash = hash
		rows[i] = entryRow{int64(f.FirstSeq) + int64(i), it.Raw, it.Hash[:]} //nolint:gosec // a count
	}
	if hash == f.LastHash {
		return nil
	}
	if err := archive.Replace(l.Key, l.ArchiveDir, f, c); err != nil {
		return err
	}
	if err := l.saveInPages(ctx, e, rows); err != nil {
		return err
	}
	return l.DB.Do(ctx, "anonymise.file", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "replace an archive file",
			`UPDATE archive_files SET size = $4, digest = $5, last_hash = $6, dir = $7
			WHERE region = $1 AND epoch = $2 AND last_seq = $3`, e.Region, e.Epoch, f.LastSeq, f.Size, f.Digest[:],
			f.LastHash[:], f.Dir)
		return err
	})
}

// withoutFile replaces the entries of a file that the sandbox lacks. Their chain cannot be computed, so its hashes
// stay.
func (l ledgers) withoutFile(ctx context.Context, e epoch, f *archive.File) error {
	rows, err := store.Read(ctx, l.DB, "anonymise.file", func(ctx context.Context, tx store.Tx) ([]entryRow, error) {
		return db.Rows[entryRow](ctx, tx, "read a file's entries", `SELECT seq, raw, hash FROM ledger_entries
			WHERE region = $1 AND epoch = $2 AND seq BETWEEN $3 AND $4`, e.Region, e.Epoch, f.FirstSeq, f.LastSeq)
	})
	if err != nil {
		return err
	}
	for i := range rows {
		rows[i].Raw = l.entry(rows[i].Raw)
	}
	return l.saveInPages(ctx, e, rows)
}

func (l ledgers) saveInPages(ctx context.Context, e epoch, rows []entryRow) error {
	return inPages(ctx, l.DB, 0, func(ctx context.Context, tx store.Tx, from int) (int, error) {
		to := min(from+pageRows, len(rows))
		return to, saveEntries(ctx, tx, "ledger_entries", e, rows[from:to])
	})
}

// entry returns an entry's bytes without personal data. One that cannot be read stays, for verify to report.
func (l ledgers) entry(raw []byte) []byte {
	e, err := journal.DecodeEntry(raw)
	if err != nil {
		return raw
	}
	previous, moved := l.ends[e.Ref]
	switch {
	case e.Usage != nil && e.Usage.CalledStation != "":
		invented := l.numbers.replace(e.Usage.CalledStation)
		if invented == e.Usage.CalledStation {
			return raw
		}
		e.Usage.CalledStation = invented
	case e.Kind == journal.KindEpoch && moved:
		e.Ref = hex.EncodeToString(previous[:])
	case e.Kind == journal.KindAction && e.Detail == string(local.PasswordReset):
		action, err := local.Of(&e)
		if err != nil {
			return raw
		}
		action.Data = new(local.Repair).Data()
		e.State = action.Entry().State
	default:
		return raw
	}
	return e.Encode()
}
