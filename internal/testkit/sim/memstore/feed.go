package memstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

type feedStore struct{ *tx }

func (t feedStore) CreateHead(_ context.Context, region string) error {
	if _, there := t.s.heads[region]; there {
		return fmt.Errorf("feed of %s: %w", region, store.ErrExists)
	}
	put(t.tx, t.s.heads, region, 0)
	return nil
}

func (t feedStore) Heads(context.Context) ([]feed.Head, error) {
	var out []feed.Head
	for _, r := range slices.Sorted(maps.Keys(t.s.heads)) {
		out = append(out, feed.Head{Region: r, Last: t.s.heads[r]})
	}
	return out, nil
}

func (t feedStore) Last(_ context.Context, region string) (uint64, error) {
	last, ok := t.s.heads[region]
	if !ok {
		return 0, fmt.Errorf("feed of %s: %w", region, store.ErrNotFound)
	}
	return last, nil
}

func keyOf(c feed.Change) changeKey { return changeKey{c.Region, c.Kind, c.ID, c.Version} }

func (t feedStore) Append(_ context.Context, changes []feed.Change) error {
	for _, c := range changes {
		k := keyOf(c)
		if t.s.appended[k] {
			return fmt.Errorf("feed row %s %s version %d: %w", c.Kind, c.ID, c.Version, store.ErrExists)
		}
		put(t.tx, t.s.appended, k, true)
		put(t.tx, t.s.pending, k, c)
	}
	return nil
}

func (t feedStore) Waiting(context.Context) ([]string, error) {
	var out []string
	for k := range t.s.pending {
		out = append(out, k.region)
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

func (t feedStore) Pending(_ context.Context, region string, class feed.Class, limit int) (out []feed.Change, more bool, err error) {
	for k, c := range t.s.pending {
		if k.region == region && c.Class == class {
			out = append(out, c)
		}
	}
	slices.SortFunc(out, func(a, b feed.Change) int {
		return cmp.Or(cmp.Compare(feed.Rank(&a), feed.Rank(&b)), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Version, b.Version), cmp.Compare(a.ID, b.ID))
	})
	return first(out, limit), len(out) >= limit, nil
}

func (t feedStore) Hasten(_ context.Context, region string, accounts []string) error {
	for k, c := range t.s.pending {
		if k.region == region && c.Class == feed.Spare && slices.Contains(accounts, c.Account) {
			c.Class = feed.Urgent
			put(t.tx, t.s.pending, k, c)
		}
	}
	return nil
}

func (t feedStore) Withdraw(_ context.Context, orders []feed.Order) error {
	for k := range t.s.pending {
		if k.kind == feedrow.KindOrder && slices.Contains(orders, feed.Order{Region: k.region, ID: k.id}) {
			drop(t.tx, t.s.pending, k)
		}
	}
	return nil
}

func (t feedStore) Waits(_ context.Context, region string, refs []feed.Ref) ([]bool, error) {
	out := make([]bool, len(refs))
	for i, r := range refs {
		_, from, below := r.Place()
		for k, c := range t.s.pending {
			out[i] = out[i] || k.region == region && c.Class == feed.Bulk && k.kind == r.Kind && k.id >= from && k.id < below
		}
	}
	return out, nil
}

func (t feedStore) Number(_ context.Context, region string, last uint64, changes []feed.Change) error {
	if t.s.heads[region] != last {
		return fmt.Errorf("feed of %s is at %d, not %d: %w", region, t.s.heads[region], last, store.ErrConflict)
	}
	for _, c := range changes {
		if _, waits := t.s.pending[keyOf(c)]; !waits {
			return fmt.Errorf("feed row %s %s does not wait: %w", c.Kind, c.ID, store.ErrConflict)
		}
		last++
		push(t.tx, t.s.rows, region, feedrow.Row{Number: last, Kind: c.Kind, ID: c.ID, Version: c.Version, Body: c.Body})
		drop(t.tx, t.s.pending, keyOf(c))
	}
	put(t.tx, t.s.heads, region, last)
	return nil
}

func (t feedStore) Numbers(ctx context.Context, kind feedrow.Kind, ids []string) ([]feed.Number, error) {
	heads, err := t.Heads(ctx)
	var out []feed.Number
	for _, h := range heads {
		newest := map[string]uint64{}
		for _, r := range t.s.rows[h.Region] {
			if r.Kind == kind && slices.Contains(ids, r.ID) {
				newest[r.ID] = r.Number
			}
		}
		for _, id := range slices.Sorted(maps.Keys(newest)) {
			out = append(out, feed.Number{Region: h.Region, ID: id, Number: newest[id]})
		}
	}
	return out, err
}

func (t feedStore) NextOrder(_ context.Context, region string, after uint64) (uint64, error) {
	for _, r := range t.s.rows[region][min(after, uint64(len(t.s.rows[region]))):] {
		if r.Kind == feedrow.KindOrder {
			return r.Number, nil
		}
	}
	return 0, nil
}

func (t feedStore) Overtaken(_ context.Context, region string, upto uint64, rows []feedrow.Row) ([]bool, error) {
	out := make([]bool, len(rows))
	for i, r := range rows {
		out[i] = slices.ContainsFunc(t.s.rows[region], func(o feedrow.Row) bool {
			return o.Kind == r.Kind && o.ID == r.ID && o.Version > r.Version && o.Number <= upto
		})
	}
	return out, nil
}

func (t feedStore) Rows(_ context.Context, region string, after uint64, limit int) ([]feedrow.Row, error) {
	rows := t.s.rows[region] // rows[i] has number i+1
	return slices.Clone(first(rows[min(after, uint64(len(rows))):], limit)), nil
}
