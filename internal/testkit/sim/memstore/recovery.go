package memstore

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	"meridian/central/core/regions/recovery"
	"meridian/internal/pure/feed"
)

type findingKey struct{ region, kind, subject string }

// Backup notes the present state. Restore undoes every transaction that commits after it.
func (s *Store) Backup() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sinceBackup = []func(){}
}

// Restore goes back to the state of the last Backup.
func (s *Store) Restore() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, undo := range slices.Backward(s.sinceBackup) {
		undo()
	}
	s.sinceBackup = nil
}

// Findings counts what was reported after a restore of one kind, and about one subject unless that is empty.
func (s *Store) Findings(kind, subject string) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.findings {
		if k.kind == kind && (subject == "" || k.subject == subject) {
			n++
		}
	}
	return n
}

// Excesses lists the claims of that kind by id.
func (s *Store) Excesses() []buckets.Claim {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := sorted(s.claims, func(a, b buckets.Claim) int { return cmp.Compare(a.ID, b.ID) })
	return slices.DeleteFunc(all, func(c buckets.Claim) bool { return c.Kind != buckets.Excess })
}

// Recovery returns the Store of central/core/regions/recovery for a transaction.
func (s *Store) Recovery(t store.Tx) recovery.Store { return recoveryStore{s.in(t)} }

type recoveryStore struct{ *tx }

func (t recoveryStore) Mark(_ context.Context, region string) (recovery.Mark, error) {
	return t.s.marks[region], nil
}

func (t recoveryStore) SetMark(_ context.Context, region string, m recovery.Mark) error {
	put(t.tx, t.s.marks, region, m)
	return nil
}

// changes lists a region's numbered rows, and then those without a number.
func (t recoveryStore) changes(region string) []feed.Row {
	out := slices.Clone(t.s.rows[region])
	for k, c := range t.s.pending {
		if k.region == region {
			out = append(out, feed.Row{Kind: c.Kind, ID: c.ID, Version: c.Version, Body: c.Body})
		}
	}
	return out
}

func (t recoveryStore) Unsent(_ context.Context, region string, after uint64) (out []recovery.Unsent, _ error) {
	for _, r := range t.changes(region)[after:] {
		sub := t.s.subscriptions[r.ID]
		over := r.Kind == feed.KindOrder && t.s.orders[r.ID].Status != orders.Open || r.Kind == feed.KindSubscription &&
			(sub.ClosedAt != 0 || sub.Home != region)
		out = append(out, recovery.Unsent{Number: r.Number, Kind: r.Kind, ID: r.ID, Version: r.Version, Over: over})
	}
	return out, nil
}

func (t recoveryStore) Versions(_ context.Context, region string, kind feed.Kind, id string) (map[uint64][]byte, error) {
	out := map[uint64][]byte{}
	for _, r := range t.changes(region) {
		if r.Kind == kind && r.ID == id {
			out[r.Version] = r.Body
		}
	}
	return out, nil
}

func (t recoveryStore) Vacate(_ context.Context, region string, after, n uint64, filler feed.Row) error {
	rows := slices.Clone(t.s.rows[region][:after])
	for i := range n {
		filler.Number, filler.Version = after+i+1, after+i+1
		rows = append(rows, filler)
	}
	for _, r := range t.s.rows[region][after:] {
		r.Number += n
		rows = append(rows, r)
	}
	put(t.tx, t.s.rows, region, rows)
	put(t.tx, t.s.heads, region, t.s.heads[region]+n)
	return nil
}

func (t recoveryStore) Report(_ context.Context, findings []recovery.Finding) error {
	for _, f := range findings {
		put(t.tx, t.s.findings, findingKey{f.Region, f.Kind, f.Subject}, f)
	}
	return nil
}
