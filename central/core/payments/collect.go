package payments

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/internal/pure/journal"
)

// work is the cash buckets that a transaction changes, and what it still has to store for them.
type work struct {
	states   []buckets.State // by id
	claims   []buckets.Claim // new ones
	journals []journal.Journal
	now      int64
}

// cash returns an account's cash bucket, or nil if the account does not exist.
func (w *work) cash(account string) *buckets.State {
	i, ok := slices.BinarySearchFunc(w.states, buckets.CashID(account), func(s buckets.State, id string) int { return strings.Compare(s.ID, id) })
	if !ok {
		return nil
	}
	return &w.states[i]
}

func missingAccount(account string) error {
	return fault.Missing("account", account, "the account", "check the account id")
}

func cashIDs(owners []string) []string {
	ids := make([]string, len(owners))
	for i, account := range owners {
		ids[i] = buckets.CashID(account)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func (s *Service) lock(ctx context.Context, tx store.Tx, owners []string) (*work, error) {
	states, err := s.Buckets(tx).Load(ctx, cashIDs(owners))
	if err != nil {
		return nil, fmt.Errorf("read money buckets: %w", err)
	}
	slices.SortFunc(states, func(a, b buckets.State) int { return strings.Compare(a.ID, b.ID) })
	return &work{states: states, now: s.Now().UnixMicro()}, nil
}

// open locks the cash buckets of accounts and claims what they owe.
func (s *Service) open(ctx context.Context, tx store.Tx, owners []string) (*work, error) {
	w, err := s.lock(ctx, tx, owners)
	if err != nil {
		return nil, err
	}
	w.journals, err = s.reconcile(ctx, tx, w.states, w.now)
	return w, err
}

// commit stores the work, serves claims, and sends the changed leases to their regions.
func (s *Service) commit(ctx context.Context, tx store.Tx, writer string, w *work) error {
	epochs := map[string]uint64{}
	for i := range w.states {
		if err := s.epoch(ctx, tx, &w.states[i], epochs); err != nil {
			return err
		}
	}
	if err := buckets.InsertClaims(ctx, s.Buckets(tx), w.claims); err != nil {
		return err
	}
	rows, err := s.save(ctx, tx, writer, w.states, epochs, w.journals, w.now)
	if err != nil {
		return err
	}
	return s.Feed.Append(ctx, tx, rows...)
}

// reconcile has each cash bucket claim the part of its account's receivable that no claim covers: overrun, unpaid
// fees and undercharges, whichever version stored them. It returns the journals of refunds. The transaction must have
// posted its journals so far.
func (s *Service) reconcile(ctx context.Context, tx store.Tx, states []buckets.State, now int64) (refunds []journal.Journal, err error) {
	owners := make([]string, len(states))
	for i := range states {
		owners[i] = states[i].Account
	}
	sums, err := s.receivables(ctx, tx, owners)
	if err != nil {
		return nil, err
	}
	return s.reconcileWith(ctx, tx, states, sums, now)
}

// receivables reads what accounts owe by the books. It returns nil on a backend that collects no overrun.
func (s *Service) receivables(ctx context.Context, tx store.Tx, owners []string) (sums map[sumKey]int64, err error) {
	if st, ok := s.movements(tx); ok {
		codes := make([]string, len(owners))
		for i, owner := range owners {
			codes[i] = journal.Receivable + owner
		}
		sums, err = readSums(ctx, st, codes)
	}
	return sums, err
}

// reconcileWith is reconcile with the result of receivables.
func (s *Service) reconcileWith(
	ctx context.Context, tx store.Tx, states []buckets.State, sums map[sumKey]int64, now int64,
) (refunds []journal.Journal, err error) {
	if sums == nil {
		return nil, nil
	}
	for i := range states {
		state := &states[i]
		unclaimed := sums[sumKey{journal.Receivable + state.Account, state.Unit}] - state.OpenReceivable()
		if unclaimed == state.Owed {
			continue
		}
		all, err := s.Buckets(tx).OfAccount(ctx, state.Account) // an ended epoch can leave claims on other buckets
		if err != nil {
			return nil, fmt.Errorf("read the buckets of account %s: %w", state.Account, err)
		}
		for k := range all {
			if all[k].ID != state.ID && all[k].Unit == state.Unit {
				unclaimed -= all[k].OpenReceivable()
			}
		}
		refunds = append(refunds, state.Reconcile(unclaimed, now)...)
	}
	return refunds, nil
}

// CollectTx updates what accounts owe for overrun and unpaid fees, after journals that change it were posted. A new
// debt is reclaimed from the region, and a reversed one is released or refunded.
func (s *Service) CollectTx(ctx context.Context, tx store.Tx, owners []string) error {
	if len(owners) == 0 {
		return nil
	}
	w, err := s.open(ctx, tx, owners)
	if err != nil || len(w.states) == 0 {
		return err
	}
	return s.commit(ctx, tx, "debt/"+owners[0], w)
}
