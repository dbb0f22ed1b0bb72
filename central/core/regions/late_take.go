package regions

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// MaxForks is the most entries of one ended epoch that are kept beside its ledger.
const MaxForks = 100_000

// LateBatch is a part of an ended epoch's ledger as a disk has it, with heads that its
// nodes signed; it may have one without the other. Previous is the hash of the entry
// before First on that disk.
type LateBatch struct {
	Region   string
	Epoch    uint64
	First    uint64
	Previous journal.Hash
	Entries  [][]byte // canonical bytes, at most MaxBatch
	Heads    [][]byte // canonical bytes, at most MaxBatch
}

// Taken is what became of a batch.
type Taken struct {
	Ledger   LateLedger // after it
	Accepted uint64     // last entry that was accepted while the epoch lived
	New      int
	Repeated int // that the ledger or another upload had, equal
	Forked   int // that part from it; new ones
	Parts    string
}

// TakeLateTx keeps a part of an ended epoch's ledger apart. What follows the last
// accepted entry by its chain is the epoch's; what parts from it is kept as a fork, with
// the reason. Repeated, it changes nothing. Nothing is posted or released.
func (s *Service) TakeLateTx(ctx context.Context, tx store.Tx, b LateBatch) (Taken, error) {
	var c fault.Collector
	c.Need(len(b.Entries)+len(b.Heads) > 0 && len(b.Entries) <= MaxBatch, "entries", strconv.Itoa(len(b.Entries)), "the batch is empty or too long", fmt.Sprintf("send 1 to %d entries", MaxBatch))
	c.Need(len(b.Heads) <= MaxBatch, "heads", strconv.Itoa(len(b.Heads)), "too many signed checkpoints", fmt.Sprintf("send at most %d checkpoints", MaxBatch))
	heads, err := s.readHeads(b.Region, b.Heads)
	c.Need(err == nil, "heads", strconv.Itoa(len(b.Heads)), fmt.Sprintf("signed checkpoint: %v", err), "send only checkpoints signed by nodes with a certificate from this centre's CA")
	c.Need(b.First > 0 && b.First < 1<<62, "first", strconv.FormatUint(b.First, 10), "entries are numbered from 1", "give the number of the batch's first entry")
	if err := c.Err(); err != nil {
		return Taken{}, err
	}
	l, closing, err := s.lateLedger(ctx, tx, b.Region, b.Epoch)
	if err != nil {
		return Taken{}, err
	}
	if _, err := s.keepEnded(ctx, tx, b.Region, heads); err != nil {
		return Taken{}, err
	}
	out := Taken{Ledger: l, Accepted: closing.Seq}
	if b.First > l.Seq+1 {
		return out, fault.New(fault.Conflict, "first", strconv.FormatUint(b.First, 10), fmt.Sprintf("the centre does not have entries %d to %d of epoch %d", l.Seq+1, b.First-1, b.Epoch),
			fmt.Sprintf("start at entry %d, from a disk that has it", l.Seq+1))
	}
	before, err := s.lateHash(ctx, tx, closing, b.First-1)
	if err != nil {
		return out, err
	}
	if before != b.Previous {
		out.Parts = fmt.Sprintf("entry %d has hash %.16s… on the disk, but %.16s… at the centre", b.First-1, hex.EncodeToString(b.Previous[:]), hex.EncodeToString(before[:]))
	}
	now := s.Now().UnixMicro()
	var fresh []LateEntry
	var forks []Fork
	hash := b.Previous
	for i, raw := range b.Entries {
		seq := b.First + uint64(i)
		hash = journal.Chain(hash, raw)
		if out.Parts == "" && seq <= l.Seq {
			known, err := s.lateHash(ctx, tx, closing, seq)
			if err != nil {
				return out, err
			}
			if known == hash {
				out.Repeated++
				continue
			}
			out.Parts = fmt.Sprintf("entry %d differs from the centre's copy", seq)
		}
		if out.Parts != "" {
			forks = append(forks, Fork{Region: b.Region, Epoch: b.Epoch, Seq: seq, Hash: hash, Raw: raw, Reason: out.Parts, ReceivedAt: now})
			continue
		}
		e := LateEntry{Record: ledger.Record{Region: b.Region, Epoch: b.Epoch, Seq: seq, Raw: raw, Hash: hash}, ReceivedAt: now}
		e.Entry, e.Fault = inspect(b.Region, b.Epoch, seq, raw)
		fresh = append(fresh, e)
	}
	return s.keepLate(ctx, tx, out, fresh, forks)
}

// keepLate writes what a batch brought.
func (s *Service) keepLate(ctx context.Context, tx store.Tx, out Taken, fresh []LateEntry, forks []Fork) (_ Taken, err error) {
	st, l := s.Stores(tx), &out.Ledger
	if l.Forks+uint64(len(forks)) > MaxForks {
		return out, fault.New(fault.Conflict, "entries", strconv.FormatUint(l.Forks, 10), fmt.Sprintf("the centre already stores %d entries that diverge from this ledger, and the limit is %d", l.Forks, MaxForks),
			"keep this disk, and review the stored entries first (meridian ctl region late show)")
	}
	if len(fresh) > 0 {
		if err := st.PutLate(ctx, fresh); err != nil {
			return out, fmt.Errorf("keep %d late entries: %w", len(fresh), err)
		}
		last := fresh[len(fresh)-1]
		l.Seq, l.Hash = last.Seq, last.Hash
	}
	if len(forks) > 0 {
		if out.Forked, err = st.PutForks(ctx, forks); err != nil {
			return out, fmt.Errorf("keep %d entries of a fork: %w", len(forks), err)
		}
		l.Forks += uint64(out.Forked)
	}
	if out.New = len(fresh); out.New+out.Forked == 0 {
		return out, nil
	}
	if err := st.SaveLate(ctx, *l); err != nil {
		return out, fmt.Errorf("save the late ledger of region %s, epoch %d: %w", l.Region, l.Epoch, err)
	}
	tx.AfterCommit(func() {
		s.Log.Warn("late entries of an ended epoch were taken in", slog.String("region", l.Region), slog.Uint64("epoch", l.Epoch),
			slog.Int("new", out.New), slog.Int("forked", out.Forked), slog.String("parts", out.Parts))
	})
	return out, nil
}

// lateLedger reads an ended epoch's late ledger; one of which nothing has come ends with
// the epoch.
func (s *Service) lateLedger(ctx context.Context, tx store.Tx, region string, epoch uint64) (LateLedger, Closing, error) {
	c, err := s.ClosingTx(ctx, tx, region, epoch)
	if err != nil {
		return LateLedger{}, c, err
	}
	l, err := s.Stores(tx).Late(ctx, region, c.Epoch)
	if errors.Is(err, store.ErrNotFound) {
		l = LateLedger{Region: region, Epoch: c.Epoch, Seq: c.Seq}
		l.Hash, err = s.lateHash(ctx, tx, c, c.Seq)
	}
	if err != nil {
		return l, c, fmt.Errorf("read the late ledger of region %s, epoch %d: %w", region, c.Epoch, err)
	}
	return l, c, nil
}

// lateHash is the hash of an entry of an ended epoch, accepted or late.
func (s *Service) lateHash(ctx context.Context, tx store.Tx, c Closing, seq uint64) (hash journal.Hash, err error) {
	switch {
	case seq == 0: // an epoch's chain begins here
		return hash, nil
	case seq <= c.Seq:
		hash, err = s.Ledger(tx).EntryHash(ctx, ledger.Place{Region: c.Region, Epoch: c.Epoch, Seq: seq})
	default:
		hash, err = s.Stores(tx).LateHash(ctx, c.Region, c.Epoch, seq)
	}
	if err != nil {
		return hash, fmt.Errorf("read the hash of entry %s/%d/%d: %w", c.Region, c.Epoch, seq, err)
	}
	return hash, nil
}
