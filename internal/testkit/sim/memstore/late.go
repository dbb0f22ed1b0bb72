package memstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

type forkKey struct {
	place ledger.Place
	hash  journal.Hash
}

// late is what the database keeps of ended epochs beside the ledger.
type late struct {
	ledgers map[epochKey]regions.LateLedger
	entries map[ledger.Place]regions.LateEntry
	forks   map[forkKey]regions.Fork
	heads   map[lateHeadKey]regions.SignedHead
}

type lateHeadKey struct {
	headKey
	hash journal.Hash
}

func newLate() late {
	return late{map[epochKey]regions.LateLedger{}, map[ledger.Place]regions.LateEntry{}, map[forkKey]regions.Fork{}, map[lateHeadKey]regions.SignedHead{}}
}

func placeOfLate(e regions.LateEntry) ledger.Place {
	return ledger.Place{Region: e.Region, Epoch: e.Epoch, Seq: e.Seq}
}

// lateRows are the late entries for which keep is true, by place.
func (s *Store) lateRows(keep func(*regions.LateEntry) bool) []regions.LateEntry {
	var out []regions.LateEntry
	for _, e := range s.late.entries {
		if keep(&e) {
			out = append(out, e)
		}
	}
	slices.SortFunc(out, func(a, b regions.LateEntry) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), byPlace(a.Record, b.Record))
	})
	return out
}

func (t regionStore) Late(_ context.Context, region string, epoch uint64) (regions.LateLedger, error) {
	l, ok := t.s.late.ledgers[epochKey{region, epoch}]
	if !ok {
		return l, fmt.Errorf("late ledger of epoch %d of region %s: %w", epoch, region, store.ErrNotFound)
	}
	return l, nil
}

func (t regionStore) SaveLate(_ context.Context, l regions.LateLedger) error {
	put(t.tx, t.s.late.ledgers, epochKey{l.Region, l.Epoch}, l)
	return nil
}

func (t regionStore) PutLate(_ context.Context, entries []regions.LateEntry) error {
	return insertAll(t.tx, t.s.late.entries, entries, placeOfLate)
}

func (t regionStore) LateHash(_ context.Context, region string, epoch, seq uint64) (journal.Hash, error) {
	e, ok := t.s.late.entries[ledger.Place{Region: region, Epoch: epoch, Seq: seq}]
	if !ok {
		return e.Hash, fmt.Errorf("late entry %s/%d/%d: %w", region, epoch, seq, store.ErrNotFound)
	}
	return e.Hash, nil
}

func (t regionStore) PutForks(_ context.Context, forks []regions.Fork) (fresh int, err error) {
	for _, f := range forks {
		k := forkKey{ledger.Place{Region: f.Region, Epoch: f.Epoch, Seq: f.Seq}, f.Hash}
		if _, there := t.s.late.forks[k]; !there {
			put(t.tx, t.s.late.forks, k, f)
			fresh++
		}
	}
	return fresh, nil
}

func (t regionStore) Forks(_ context.Context, region string, epoch uint64, limit int) ([]regions.Fork, error) {
	list := sorted(t.s.late.forks, func(a, b regions.Fork) int {
		return cmp.Or(cmp.Compare(a.Seq, b.Seq), slices.Compare(a.Hash[:], b.Hash[:]))
	})
	return first(slices.DeleteFunc(list, func(f regions.Fork) bool { return f.Region != region || f.Epoch != epoch }), limit), nil
}

func (t regionStore) PutLateHeads(_ context.Context, heads []regions.SignedHead) error {
	for _, h := range heads {
		k := lateHeadKey{waiting(h), h.Hash}
		if _, there := t.s.late.heads[k]; !there {
			put(t.tx, t.s.late.heads, k, h)
		}
	}
	return nil
}

func (t regionStore) LateHeads(_ context.Context, region string, epoch, after uint64, limit int) ([]regions.LateHead, error) {
	var out []regions.LateHead
	add := func(h regions.SignedHead) {
		if h.Region == region && h.Epoch == epoch && h.Seq > after {
			e, here := t.s.late.entries[ledger.Place{Region: region, Epoch: epoch, Seq: h.Seq}]
			out = append(out, regions.LateHead{SignedHead: h, Here: here, Found: e.Hash})
		}
	}
	for k, h := range t.s.signed {
		if !k.checked {
			add(h)
		}
	}
	for _, h := range t.s.late.heads {
		add(h)
	}
	return first(out, limit), nil
}

func (t regionStore) LateEntries(_ context.Context, region string, epoch, after uint64, limit int) ([]regions.LateEntry, error) {
	return first(t.s.lateRows(func(e *regions.LateEntry) bool { return e.Region == region && e.Epoch == epoch && e.Seq > after }), limit), nil
}

// waitingLate tells whether a late entry is an account's and not settled.
func waitingLate(e *regions.LateEntry, region string, epoch, upTo uint64) bool {
	return e.Region == region && e.Epoch == epoch && e.SettledAt == 0 && e.Seq <= upTo && e.Entry != nil && e.Entry.Account != ""
}

func (t regionStore) LateAccounts(_ context.Context, region string, epoch, upTo uint64, after string, limit int) ([]string, error) {
	found := map[string]bool{}
	for _, e := range t.s.late.entries {
		if waitingLate(&e, region, epoch, upTo) && e.Entry.Account > after {
			found[e.Entry.Account] = true
		}
	}
	return first(slices.Sorted(maps.Keys(found)), limit), nil
}

func (t regionStore) LateOf(_ context.Context, region string, epoch, upTo uint64, account string, limit int) ([]regions.LateEntry, error) {
	return first(t.s.lateRows(func(e *regions.LateEntry) bool {
		return waitingLate(e, region, epoch, upTo) && e.Entry.Account == account
	}), limit), nil
}

func (t regionStore) SettleLate(_ context.Context, entries []regions.LateEntry) error {
	for _, e := range entries {
		k := placeOfLate(e)
		old, ok := t.s.late.entries[k]
		if !ok || old.SettledAt != 0 {
			return fmt.Errorf("late entry %v: %w", k, store.ErrConflict)
		}
		old.SettledAt, old.Counted, old.Lost, old.Void, old.Carried, old.Why = e.SettledAt, e.Counted, e.Lost, e.Void, e.Carried, e.Why
		old.Summed = e.Summed
		put(t.tx, t.s.late.entries, k, old)
	}
	return nil
}

func (t regionStore) LateSettled(_ context.Context, account string, from, to int64, limit int) ([]regions.LateEntry, error) {
	out := t.s.lateRows(func(e *regions.LateEntry) bool {
		return e.SettledAt != 0 && e.SettledAt >= from && e.SettledAt < to && e.Entry.Account == account
	})
	slices.SortStableFunc(out, func(a, b regions.LateEntry) int { return cmp.Compare(a.SettledAt, b.SettledAt) })
	return first(out, limit), nil
}

func (t regionStore) LateBefore(_ context.Context, account string, unit journal.Unit, before int64) (balance, owed int64, err error) {
	for _, e := range t.s.late.entries {
		if e.SettledAt != 0 && e.SettledAt < before && e.Entry.Account == account && e.Entry.Unit == unit {
			balance, owed = balance+e.Balance(), owed+e.Owed()
		}
	}
	return balance, owed, nil
}

func (t regionStore) LateService(_ context.Context, subscriptions []string) (out []journal.Entry, err error) {
	for _, id := range slices.Sorted(slices.Values(subscriptions)) {
		for _, e := range t.s.lateRows(func(e *regions.LateEntry) bool {
			return e.Carried && e.Void == 0 && e.Entry.Subscription == id
		}) {
			switch e.Entry.Kind {
			case journal.KindRecurring, journal.KindGiven, journal.KindOneTime, journal.KindCredit, journal.KindOwed, journal.KindBegun:
				out = append(out, *e.Entry)
			}
		}
	}
	return out, nil
}

func (t regionStore) SessionCharges(_ context.Context, region string, epoch uint64, account string, sessions []string) (out []regions.Elsewhere, err error) {
	for _, id := range sessions {
		by := ""
		for _, r := range t.s.entriesOf[account] {
			charge := r.Entry.Kind == journal.KindCharge || r.Entry.Kind == journal.KindOverrun
			if charge && !r.Suspense && r.Entry.Session.String() == id && (r.Region != region || r.Epoch > epoch) {
				by = fmt.Sprintf("epoch %d of region %s", r.Epoch, r.Region)
			}
		}
		for _, c := range t.s.corrections {
			if c.Account == account && c.UpTo > 0 && c.Session.String() == id {
				by = "a correction"
			}
		}
		if by != "" {
			out = append(out, regions.Elsewhere{Session: id, By: by})
		}
	}
	return out, nil
}

func (r reader) Late(_ context.Context, region string, fn func(verify.LateEntry) error) error {
	for _, e := range r.s.lateRows(func(e *regions.LateEntry) bool { return e.Region == region }) {
		if err := fn(e.Verified()); err != nil {
			return err
		}
	}
	return nil
}
