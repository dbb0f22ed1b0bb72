package archive

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// MaxEntries is the most entries of one file. One transaction moves them.
const MaxEntries = 20_000

// Service archives and restores. Several may run at once, on any servers that share Dir.
type Service struct {
	Runner store.Runner
	Stores func(store.Tx) Store
	Dir    string
	Key    *datakey.Key   // encrypts the files; nil if the centre has none
	Zone   *time.Location // of the days
	Now    func() time.Time
}

// Step is a transaction that returns how many entries it has moved.
type Step func(ctx context.Context, tx store.Tx) (int64, error)

// Commit runs a step. A job stores its progress in the same transaction.
type Commit func(ctx context.Context, step Step) error

// errRebuild ends a run whose plan is out of date.
var errRebuild = errors.New("the projections are being rebuilt: archive again when that is done")

// Archive moves the usage that was written before an instant, as far as it is projected.
func (s *Service) Archive(ctx context.Context, before time.Time, commit Commit) error {
	var epochs []Epoch
	var restored []File
	var generation int64
	if err := s.Runner.View(ctx, "archive.plan", func(ctx context.Context, tx store.Tx) (err error) {
		st := s.Stores(tx)
		if generation, err = st.Generation(ctx); err != nil {
			return err
		}
		if epochs, err = st.Epochs(ctx); err != nil {
			return err
		}
		restored, err = st.Files(ctx, Filter{Restored: true})
		return err
	}); err != nil {
		return err
	}
	r := &run{Service: s, before: before.UnixMicro(), generation: generation, commit: commit}
	var failures []error // one region's does not hold up the others
	for _, e := range epochs {
		if err := r.epoch(ctx, e, restored); err != nil {
			failures = append(failures, fmt.Errorf("archive epoch %d of region %s: %w", e.Epoch, e.Region, err))
		}
	}
	return errors.Join(append(failures, s.encryptOld(ctx, commit))...)
}

// encryptOld encrypts the files that an earlier version, or a centre without a data key, has written.
func (s *Service) encryptOld(ctx context.Context, commit Commit) error {
	const filesInStep = 100 // then the job's lease is renewed
	if s.Key == nil {
		return nil
	}
	files, err := store.Read(ctx, s.Runner, "archive.files", func(ctx context.Context, tx store.Tx) ([]File, error) {
		return s.Stores(tx).Files(ctx, Filter{})
	})
	for i := 0; err == nil && i < len(files); i++ {
		if err = encrypt(s.Key, s.Dir, files[i]); err != nil {
			return fmt.Errorf("encrypt %s: %w", files[i].Name(), err)
		}
		if (i+1)%filesInStep == 0 {
			err = commit(ctx, func(context.Context, store.Tx) (int64, error) { return 0, nil })
		}
	}
	return err
}

type run struct {
	*Service
	before     int64
	generation int64
	commit     Commit
}

func (r *run) epoch(ctx context.Context, e Epoch, restored []File) error {
	for _, f := range restored {
		if f.Region != e.Region || f.Epoch != e.Epoch || f.LastSeq >= e.Ready || f.Last >= r.before || f.KeptUntil.After(r.Now()) {
			continue
		}
		c, err := Read(r.Key, r.Dir, f)
		if err == nil {
			err = r.remove(ctx, f, c, false)
		}
		if err != nil {
			return err
		}
	}
	for {
		var f File
		var c *Content
		err := r.Runner.View(ctx, "archive.read", func(ctx context.Context, tx store.Tx) (err error) {
			f, c, err = r.next(ctx, r.Stores(tx), e)
			return err
		})
		if err != nil || len(c.Items) == 0 {
			return err
		}
		if err := write(r.Key, &f, c); err != nil {
			return err
		}
		if err := r.remove(ctx, f, c, true); err != nil && !errors.Is(err, store.ErrExists) { // another run was faster
			return err
		}
	}
}

// remove deletes the entries of a file that is on disk and has been read.
func (r *run) remove(ctx context.Context, f File, c *Content, isNew bool) error {
	change, err := c.Change(f.Day)
	if err != nil {
		return err
	}
	return r.commit(ctx, func(ctx context.Context, tx store.Tx) (int64, error) {
		st := r.Stores(tx)
		generation, err := st.Generation(ctx)
		if err == nil && generation != r.generation {
			err = errRebuild
		}
		if err == nil && isNew {
			err = st.AddFile(ctx, f)
		}
		if err != nil {
			return 0, err
		}
		if changed, err := st.Mark(ctx, f, false, r.Now()); err != nil || !changed {
			return 0, err
		}
		return f.Moved, st.Remove(ctx, f, change)
	})
}

// next reads the content of an epoch's next file. It has no items if nothing is due.
func (r *run) next(ctx context.Context, st Store, e Epoch) (File, *Content, error) {
	prev, err := st.LastFile(ctx, e.Region, e.Epoch)
	if err != nil {
		return File{}, nil, err
	}
	c := &Content{Region: e.Region, Epoch: e.Epoch, FirstSeq: prev.LastSeq + 1, PrevFile: prev.Digest, PrevHash: prev.LastHash}
	records, err := st.Entries(ctx, e.Region, e.Epoch, c.FirstSeq, min(e.Ready, c.FirstSeq+MaxEntries))
	if err != nil {
		return File{}, nil, err
	}
	if len(records) > MaxEntries && !slices.ContainsFunc(records[1:], dated) {
		return File{}, nil, fmt.Errorf("region %s has %d entries in a row in suspense, from entry %d of epoch %d: later ones cannot be archived",
			e.Region, MaxEntries, c.FirstSeq+1, e.Epoch)
	}
	records, day := r.due(records)
	if len(records) == 0 {
		return File{}, c, nil
	}
	if prev.LastSeq > 0 {
		if _, err := os.Stat(filepath.Join(r.Dir, prev.Name())); err != nil {
			return File{}, nil, fmt.Errorf("the previous archive file is not there: %w: archive.dir must be one directory that all servers share", err)
		}
	}
	if err := fill(ctx, st, c, records); err != nil {
		return File{}, nil, err
	}
	last := &records[len(records)-1]
	f := File{Region: e.Region, Epoch: e.Epoch, FirstSeq: c.FirstSeq, LastSeq: last.Seq, Day: day, LastHash: last.Hash, Dir: r.Dir}
	for i := range records {
		if !c.Items[i].Moved {
			continue
		}
		at := records[i].Entry.At
		if f.Moved++; f.Moved == 1 {
			f.First = at
		}
		f.First, f.Last = min(f.First, at), max(f.Last, at)
	}
	return f, c, nil
}

// dated reports whether a record's time can be trusted.
func dated(r ledger.Record) bool { return r.Entry != nil && !r.Suspense }

// due returns the first records that make a file, and their day. At least one record is left over, so an epoch
// keeps its last entry, and a usage record is never parted from its charges.
func (r *run) due(records []ledger.Record) (_ []ledger.Record, day time.Time) {
	end, previous := 0, int64(0)
	for i := range records {
		e := records[i].Entry
		if !dated(records[i]) {
			continue
		}
		if !day.IsZero() && (e.At != previous || e.Cut == 0 || e.Usage != nil) {
			end = i
		}
		y, m, d := time.UnixMicro(e.At).In(r.Zone).Date()
		today := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
		if e.At >= r.before || !day.IsZero() && !today.Equal(day) {
			break
		}
		day, previous = today, e.At
	}
	return records[:end], day
}

// movable reports whether an entry leaves the database. The cost of a promotion does only if it is for usage: that of
// a bonus is part of an order, which a new epoch may have to complete.
func movable(e *journal.Entry) bool {
	return e.Kind == journal.KindPromoted && e.Cut != 0 ||
		slices.Contains([]journal.Kind{
			journal.KindUsage, journal.KindCharge, journal.KindRefund, journal.KindNASTotals, journal.KindWatermark,
			journal.KindSamples, journal.KindPortBlocks,
		}, e.Kind)
}

// fill checks the chain of the records, and adds them to the content with their journals.
func fill(ctx context.Context, st Store, c *Content, records []ledger.Record) error {
	hash := c.PrevHash
	var subscriptions, sources []string
	for i := range records {
		rec := &records[i]
		if hash = journal.Chain(hash, rec.Raw); hash != rec.Hash || rec.Seq != c.FirstSeq+uint64(i) {
			return fmt.Errorf("the ledger's hash chain is broken at %s: run meridian verify", c.source(i))
		}
		it := Item{Raw: rec.Raw, Hash: hash, Moved: rec.Entry != nil && !rec.Suspense && movable(rec.Entry)}
		if c.Items = append(c.Items, it); it.Moved {
			subscriptions = append(subscriptions, rec.Entry.Subscription)
		}
		if it.Moved && rec.Entry.Amount != 0 {
			sources = append(sources, c.source(i))
		}
	}
	slices.Sort(subscriptions)
	counted, err := st.Counted(ctx, slices.Compact(subscriptions))
	if err != nil {
		return err
	}
	type instant struct {
		account string
		at      int64
	}
	needed := make(map[instant]bool, len(counted))
	for _, k := range counted {
		needed[instant{k.Account, k.At}] = true
	}
	journals, err := st.Journals(ctx, sources)
	for i := range c.Items {
		it, rec := &c.Items[i], &records[i]
		if it.Moved = it.Moved && !needed[instant{rec.Entry.Account, rec.Entry.At}]; it.Moved {
			it.Journal = journals[settlement.Source(rec.Region, rec.Epoch, rec.Seq)]
		}
	}
	return err
}

// Restore brings the entries of files back, and keeps them in the database until an instant.
func (s *Service) Restore(ctx context.Context, which Filter, until time.Time, commit Commit) error {
	files, err := store.Read(ctx, s.Runner, "archive.files", func(ctx context.Context, tx store.Tx) ([]File, error) {
		return s.Stores(tx).Files(ctx, which)
	})
	if err != nil {
		return err
	}
	for _, f := range files {
		c, err := Read(s.Key, s.Dir, f)
		if err != nil {
			return err
		}
		change, err := c.Change(f.Day)
		if err != nil {
			return err
		}
		if err := commit(ctx, func(ctx context.Context, tx store.Tx) (int64, error) {
			st := s.Stores(tx)
			if changed, err := st.Mark(ctx, f, true, until); err != nil || !changed {
				return 0, err
			}
			return f.Moved, st.Return(ctx, f, change)
		}); err != nil {
			return fmt.Errorf("restore %s: %w", f.Name(), err)
		}
	}
	return nil
}
