package approvals

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// GetTx reads a proposal, decided or not.
func (s *Service) GetTx(ctx context.Context, tx store.Tx, id string) (Proposal, error) {
	p, err := s.stores(tx).Get(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return p, fault.Missing("id", id, "the proposal", "check the id in the list of pending proposals")
	}
	if err != nil {
		return p, fmt.Errorf("read proposal %s: %w", id, err)
	}
	return p, nil
}

// OpenTx lists all proposals that wait, oldest first.
func (s *Service) OpenTx(ctx context.Context, tx store.Tx) ([]Proposal, error) {
	return s.open(ctx, tx, MaxOpen)
}

// Expired reports whether a proposal is too old to be approved.
func (s *Service) Expired(p Proposal) bool {
	return s.now().UnixMicro()-p.ProposedAt > Life.Microseconds()
}

// AboutTx lists at most limit proposals with one of some subjects: those without an outcome, and then the newest.
func (s *Service) AboutTx(ctx context.Context, tx store.Tx, limit int, subjects ...string) ([]Proposal, error) {
	return s.stores(tx).About(ctx, subjects, limit)
}
