package projection

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/internal/pure/journal"
)

// readBatch reads the next entries of an epoch in (after, limit], and returns the number of the last. An archive file
// is one batch, because a charge's usage record could not be looked up there.
func readBatch(ctx context.Context, tx store.Tx, region string, epoch, after, limit int64) (_ []ledgerRow, last int64, _ error) {
	f, err := cockroach.NextArchived(ctx, tx, region, uint64(epoch), uint64(after))
	if err != nil {
		return nil, 0, err
	}
	archived := f.LastSeq > 0 && int64(f.FirstSeq) <= after+1
	switch last = min(limit, after+batchSize); {
	case archived:
		last = min(limit, int64(f.LastSeq))
	case f.LastSeq > 0:
		last = min(last, int64(f.FirstSeq)-1)
	}
	rows, err := readLedger(ctx, tx, region, epoch, after, last)
	if err != nil || !archived {
		return rows, last, err
	}
	content, err := cockroach.ReadArchived(tx, f)
	if err != nil {
		return nil, 0, err
	}
	for i := range content.Items {
		it, seq := &content.Items[i], int64(f.FirstSeq)+int64(i)
		// as projectedKinds
		if kind := journal.KindOf(it.Raw); it.Moved && seq > after && seq <= last && kind != journal.KindPromoted &&
			kind != journal.KindNASTotals {
			rows = append(rows, ledgerRow{Region: region, Epoch: epoch, Seq: seq, Raw: it.Raw})
		}
	}
	slices.SortFunc(rows, func(a, b ledgerRow) int { return int(a.Seq - b.Seq) })
	return rows, last, nil
}
