package memstore

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

func (t ledgerStore) InsertLapses(_ context.Context, in []ledger.Lapse) error {
	for _, l := range in {
		push(t.tx, t.s.lapses, l.Account, l)
	}
	return nil
}

func (t ledgerStore) LapsedBefore(_ context.Context, account string, unit journal.Unit, before int64) (sum int64, err error) {
	for _, l := range t.s.lapses[account] {
		if l.Unit == unit && l.At < before {
			sum += l.Amount
		}
	}
	return sum, nil
}

func (t ledgerStore) LapsesOf(_ context.Context, account string, from, to int64, limit int) ([]ledger.Lapse, error) {
	out := slices.DeleteFunc(slices.Clone(t.s.lapses[account]), func(l ledger.Lapse) bool { return l.At < from || l.At >= to })
	slices.SortFunc(out, func(a, b ledger.Lapse) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Source, b.Source)) })
	return first(out, limit), nil
}
