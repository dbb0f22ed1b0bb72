package memstore

import (
	"cmp"
	"context"
	"slices"

	"meridian/internal/pure/journal"
)

func (t ledgerStore) BucketsBefore(_ context.Context, account string, before int64) ([]journal.Total, error) {
	var list []*journal.Entry
	for _, r := range t.s.entriesOf[account] {
		if r.Entry.At < before {
			list = append(list, r.Entry)
		}
	}
	return Totals(list), nil
}

// Totals sums entries as ledger.Store's BucketsBefore does.
func Totals(entries []*journal.Entry) (out []journal.Total) {
	for _, e := range entries {
		t := journal.Total{Subscription: e.Subscription, Bucket: e.Bucket, Unit: e.Unit, Kind: e.Kind, First: e.At, Last: e.At}
		i, known := slices.BinarySearchFunc(out, t, func(a, b journal.Total) int {
			return cmp.Or(cmp.Compare(a.Bucket, b.Bucket), cmp.Compare(a.Subscription, b.Subscription), cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Kind, b.Kind))
		})
		if !known {
			out = slices.Insert(out, i, t)
		}
		x := &out[i]
		x.Amount, x.First, x.Last = x.Amount+e.Amount, min(x.First, e.At), max(x.Last, e.At)
	}
	return out
}
