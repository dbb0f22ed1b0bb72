package memstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
)

type approvalStore struct{ *tx }

func (t approvalStore) Insert(_ context.Context, p approvals.Proposal, subjects []string) error {
	if err := insertAll(t.tx, t.s.proposals, []approvals.Proposal{p}, func(p approvals.Proposal) string { return p.ID }); err != nil {
		return err
	}
	put(t.tx, t.s.subjects, p.ID, subjects)
	return nil
}

func (t approvalStore) About(_ context.Context, subjects []string, limit int) (out []approvals.Proposal, _ error) {
	for id, own := range t.s.subjects {
		if slices.ContainsFunc(own, func(s string) bool { return slices.Contains(subjects, s) }) {
			out = append(out, t.s.proposals[id])
		}
	}
	decided := func(p approvals.Proposal) int { return min(len(p.Outcome), 1) }
	slices.SortFunc(out, func(a, b approvals.Proposal) int {
		return cmp.Or(decided(a)-decided(b), cmp.Compare(b.ProposedAt, a.ProposedAt), cmp.Compare(a.ID, b.ID))
	})
	return first(out, limit), nil
}

func (t approvalStore) Get(_ context.Context, id string) (approvals.Proposal, error) {
	p, ok := t.s.proposals[id]
	if !ok {
		return p, fmt.Errorf("proposal %s: %w", id, store.ErrNotFound)
	}
	return p, nil
}

func (t approvalStore) Decide(_ context.Context, p approvals.Proposal) error {
	if old, ok := t.s.proposals[p.ID]; !ok || old.Outcome != "" {
		return fmt.Errorf("proposal %s: %w", p.ID, store.ErrConflict)
	}
	put(t.tx, t.s.proposals, p.ID, p)
	return nil
}

func (t approvalStore) Open(_ context.Context, since int64, limit int) ([]approvals.Proposal, error) {
	out := slices.SortedFunc(maps.Values(t.s.proposals), func(a, b approvals.Proposal) int {
		return cmp.Or(cmp.Compare(a.ProposedAt, b.ProposedAt), cmp.Compare(a.ID, b.ID))
	})
	out = slices.DeleteFunc(out, func(p approvals.Proposal) bool { return p.Outcome != "" || p.ProposedAt < since })
	return first(out, limit), nil
}
