package regions

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// routine reports whether snapshot isolation suffices to settle a batch. Usage and fees add to the leases that they have
// read, and a debt also rewrites its cash bucket, as every payment does. All else that they read never changes, except
// the region, which is locked. Orders, moves and returned money depend on more, so they stay serializable.
func (a *arrived) routine() bool {
	return !slices.ContainsFunc(a.records, func(r ledger.Record) bool {
		if r.Entry == nil {
			return true
		}
		switch r.Entry.Kind {
		case journal.KindUsage, journal.KindQuarantine, journal.KindCharge, journal.KindRefund, journal.KindOverrun,
			journal.KindRecurring, journal.KindOneTime, journal.KindOwed, journal.KindBegun, journal.KindPromoted,
			journal.KindGiven, journal.KindExpired, journal.KindNotice, journal.KindWatermark, journal.KindNASTotals,
			journal.KindFlowTotals, journal.KindSamples, journal.KindPortBlocks:
			return false
		default:
			return true
		}
	})
}

// BetweenResults calls write while this server stores no results of orders. A transaction that places many orders reads
// what the results write, and writes what they read, so side by side the two would keep aborting each other.
func (s *Service) BetweenResults(ctx context.Context, write func() error) error {
	const patience = 2 * time.Second
	return s.batches.Between(ctx, patience, write)
}

// batchRunner writes when it is a batch's turn.
type batchRunner struct {
	store.Runner
	turns   *store.Turns
	routine bool
}

// Do implements store.Runner.
func (r batchRunner) Do(ctx context.Context, op string, fn func(context.Context, store.Tx) error) error {
	return r.turns.Do(ctx, r.routine, func(ctx context.Context) error { return r.Runner.Do(ctx, op, fn) })
}
