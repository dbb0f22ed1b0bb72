package audit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"meridian/central/base/store"
	"meridian/central/office/platform/restored"
	"meridian/cmd/meridian/audit/verified"
	"meridian/internal/pure/verify"
)

// RunAfter is Run without a witness and a tally. It continues from a checkpoint, or checks everything if from is nil.
// After a pass it fills in the ledgers' part of next. An error may wrap verify.ErrMisfit or verify.ErrChanged.
func (b *Books) RunAfter(ctx context.Context, source Source, log *slog.Logger, from, next *verified.Checkpoint) (*Result, error) {
	return b.attempt(ctx, source, log, func(r *Result) error { return b.checkAfter(ctx, r, from, next) })
}

func (b *Books) checkAfter(ctx context.Context, r *Result, from, next *verified.Checkpoint) (err error) {
	if next.RestoredAt, err = store.Read(ctx, b.db, "verify.restored", restored.Last); err != nil {
		return err
	}
	if from != nil && !from.RestoredAt.Equal(next.RestoredAt) {
		return fmt.Errorf("%w: the centre's database was restored, or is another one", verify.ErrMisfit)
	}
	view, err := b.db.Reader(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, view.Close(context.WithoutCancel(ctx))) }()
	if next.Mark, err = view.Mark(ctx); err != nil {
		return err
	}
	var centre verify.CentreReader = view
	var before, after *verify.Checkpoint
	if from != nil {
		before = &verify.Checkpoint{Positions: from.Positions, State: from.State}
		if centre, err = view.After(ctx, from.Mark, from.Positions); err != nil {
			return err
		}
	}
	options := verify.Options{Offerings: b.offerings, VerifyHead: b.verifyHead}
	r.Findings, after, err = verify.Continue(ctx, centre, r.Reports, options, before)
	if after != nil {
		next.Positions, next.State = after.Positions, after.State
	}
	return err
}
