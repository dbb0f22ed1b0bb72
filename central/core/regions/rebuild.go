package regions

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// A rebuild takes all steps that recover a region without nodes, under one approval: it closes the region, gives it a
// new epoch for empty directories, and releases the suspense. It skips the steps that staff took already.

// Rebuild is how far a region is on that way.
type Rebuild struct {
	Region  Region
	Ended   Closing // the epoch that has ended, or where the current one would end
	Opening Opening // zero unless an epoch waits for new nodes
}

// Approved reports whether only ContinueRebuildTx is left to do.
func (b *Rebuild) Approved() bool { return b.Opening.Epoch != 0 && b.Ended.ReleasedAt != 0 }

// RebuildOfTx reads how far a region's rebuild has come, and refuses one that could not be finished.
func (s *Service) RebuildOfTx(ctx context.Context, tx store.Tx, region string) (b Rebuild, err error) {
	o, opened, err := s.OpeningTx(ctx, tx, region)
	if err != nil {
		return b, err
	}
	if b.Region, err = s.Stores(tx).Get(ctx, region, true); err != nil {
		return b, fmt.Errorf("read region %s: %w", region, err)
	}
	epoch := b.Region.Epoch
	if opened && o.Heir == (Heir{}) && b.Region.Untaken() {
		b.Opening, epoch = o, epoch-1
	}
	b.Ended, err = s.Stores(tx).Closing(ctx, region, epoch)
	if errors.Is(err, store.ErrNotFound) {
		b.Ended = Closing{Region: region, Epoch: epoch, Seq: b.Region.Seq}
		return b, nil
	}
	if err != nil {
		return b, fmt.Errorf("read the end of epoch %d of region %s: %w", epoch, region, err)
	}
	return b, s.lateFirst(ctx, tx, b.Ended)
}

// Untaken reports whether the region is open, and no node has connected in its epoch yet.
func (r *Region) Untaken() bool { return !r.Revoked && r.Seq == 0 && r.RaftTerm == 0 }

// BeginRebuildTx does what two admins have approved for the epoch ends.
func (s *Service) BeginRebuildTx(ctx context.Context, tx store.Tx, region string, ends uint64, reason string) (Opening, error) {
	b, err := s.RebuildOfTx(ctx, tx, region)
	if err != nil {
		return Opening{}, err
	}
	if b.Ended.Epoch != ends {
		return Opening{}, fault.New(fault.Conflict, "epoch", strconv.FormatUint(ends, 10),
			fmt.Sprintf("the proposal ends epoch %d, but the region is now in epoch %d", ends, b.Region.Epoch),
			"reject it, and make a new proposal if the region is lost again")
	}
	if b.Ended.At == 0 {
		if _, err := s.CloseTx(ctx, tx, region, reason); err != nil {
			return Opening{}, err
		}
	}
	if b.Ended.ReleasedAt == 0 {
		if _, err := s.AllowReleaseTx(ctx, tx, region, ends, reason); err != nil {
			return Opening{}, err
		}
	}
	if b.Opening.Epoch != 0 {
		return b.Opening, nil
	}
	return s.OpenEpochTx(ctx, tx, region, ends, Heir{}, reason)
}

// ContinueRebuildTx does a page of an approved rebuild, after a bucket. It releases all money before it prepares the
// epoch, so that no line is served without its balance. The rebuild is done when nothing more is to be released and the
// opening is ready.
func (s *Service) ContinueRebuildTx(ctx context.Context, tx store.Tx, b Rebuild, after string) (Suspended, Opening, error) {
	released, err := s.ReleaseSuspenseTx(ctx, tx, b.Region.Name, b.Ended.Epoch, after)
	if err != nil || released.More {
		return released, b.Opening, err
	}
	o, err := s.PrepareTx(ctx, tx, b.Opening)
	return released, o, err
}
