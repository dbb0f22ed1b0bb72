package records

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/events"
)

// AccountByID reads an account with its balance, in whatever region, or returns store.ErrNotFound.
func AccountByID(ctx context.Context, tx store.Tx, id string) (Account, error) {
	found, err := readAccounts(ctx, tx, among(access.Principal{}, "a.id", []string{id}))
	if err != nil {
		return Account{}, err
	}
	if len(found) == 0 {
		return Account{}, store.ErrNotFound
	}
	return found[0], nil
}

// AccountsByID reads those of the accounts that exist, for no particular user.
func AccountsByID(ctx context.Context, tx store.Tx, ids []string) ([]Account, error) {
	return readAccounts(ctx, tx, among(access.Principal{}, "a.id", ids))
}

// WithdrawConsents records that the customer has refused some of the Purposes, without a staff user.
func (s *Service) WithdrawConsents(ctx context.Context, tx store.Tx, customer string, purposes ...string) error {
	p, err := s.opened(ctx, tx, customer)
	if err == nil && p.MergedInto != "" { // a link in an earlier message
		p, err = s.opened(ctx, tx, p.MergedInto)
	}
	if err != nil || p.ErasedAt != nil {
		return err
	}
	e, f := editOf(p), Fields{Consents: map[string]bool{}}
	for _, purpose := range purposes {
		f.Consents[purpose] = false
	}
	var faults fault.Collector
	f.applyDetails(&faults, &p.Details, "", s.env.Now())
	if err := faults.Err(); err != nil || len(changedFields(&e.before, &p.Record)) == 0 {
		return err
	}
	if err := s.save(ctx, tx, e); err != nil {
		return err
	}
	return s.env.Events.Emit(ctx, tx, events.Event{Kind: observe.CustomerChanged, Customer: p.ID, Data: map[string]string{"fields": "consents"}})
}
