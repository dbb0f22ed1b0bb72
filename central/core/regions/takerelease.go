package regions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// Rehomed is an account that has a home again.
type Rehomed struct {
	Account       string
	Home          string
	Subscriptions []string
	Closed        []string // had been terminated
}

// RefusedReleaseTx reads an entry by which a region's present epoch gave an account up, and
// which was put in front of a person: the account is served nowhere.
func (s *Service) RefusedReleaseTx(ctx context.Context, tx store.Tx, p ledger.Place) (*journal.Entry, error) {
	rec, err := s.Ledger(tx).Entry(ctx, p)
	if errors.Is(err, store.ErrNotFound) {
		return nil, fault.Missing("seq", fmt.Sprint(p.Seq), fmt.Sprintf("the entry in epoch %d of region %s", p.Epoch, p.Region), "choose an entry from meridian ctl region reviews")
	}
	if err != nil {
		return nil, fmt.Errorf("read entry %v: %w", p, err)
	}
	if !rec.Suspense || rec.Entry == nil || rec.Entry.Kind != journal.KindReleased {
		return nil, fault.New(fault.Conflict, "seq", fmt.Sprint(p.Seq), "the entry is not an account release that awaits review", "choose an entry from meridian ctl region reviews")
	}
	return rec.Entry, nil
}

// TakeReleaseTx takes such an entry in after all: the account's subscriptions that have not
// ended are at home in a region, "" = where they were to move, with the service state that the
// entry has; those that had been terminated are closed. A subscription that the entry does not
// tell of begins there anew.
func (s *Service) TakeReleaseTx(ctx context.Context, tx store.Tx, p ledger.Place, to string) (out Rehomed, err error) {
	r, err := s.Stores(tx).Get(ctx, p.Region, true)
	if err != nil {
		return out, fmt.Errorf("read region %s: %w", p.Region, err)
	}
	e, err := s.RefusedReleaseTx(ctx, tx, p)
	if err != nil {
		return out, err
	}
	subs, err := s.unserved(ctx, tx, r, e)
	if err != nil {
		return out, err
	}
	out = Rehomed{Account: e.Account, Home: cmp.Or(to, e.Detail)}
	epoch, revoked, err := s.Stores(tx).Current(ctx, out.Home)
	if errors.Is(err, store.ErrNotFound) || revoked {
		return out, fault.Bad("to", out.Home, "the region does not exist or is closed", "give the account's new home region")
	}
	if err != nil {
		return out, fmt.Errorf("read region %s: %w", out.Home, err)
	}
	for _, sub := range subs {
		if !sub.Terminated {
			out.Subscriptions = append(out.Subscriptions, sub.ID)
			continue
		}
		out.Closed = append(out.Closed, sub.ID)
		why, err := s.closed(ctx, tx, r, &journal.Entry{Account: e.Account, Subscription: sub.ID, At: e.At}, sub)
		if err != nil {
			return out, err
		}
		if why != "" {
			return out, fault.New(fault.Conflict, "seq", fmt.Sprint(p.Seq), why, "leave the entry as it is")
		}
	}
	// What waited of them was refused for their absence, which did not count: now it does.
	rows, err := s.Orders.Follow(ctx, tx, out.Closed, r.Name, r.Epoch)
	if err != nil {
		return out, err
	}
	if err := s.Changes.Append(ctx, tx, rows...); err != nil {
		return out, err
	}
	var caused settled
	if subs = slices.DeleteFunc(subs, func(x accounts.Subscription) bool { return x.Terminated }); len(subs) > 0 {
		if err := s.give(ctx, tx, r, e, subs, out.Home, epoch, &caused); err != nil {
			return out, err
		}
	}
	return out, s.Books.Post(ctx, tx, r.Name, caused.journals)
}

// unserved lists the subscriptions of an account that a region released, if nobody has served
// it since.
func (s *Service) unserved(ctx context.Context, tx store.Tx, r Region, e *journal.Entry) ([]accounts.Subscription, error) {
	conflict := func(format string, args ...any) error {
		return fault.New(fault.Conflict, "seq", fmt.Sprint(e.Seq), fmt.Sprintf(format, args...), "leave the entry as it is")
	}
	if e.Epoch != r.Epoch || r.Revoked {
		return nil, conflict("epoch %d of region %s has ended, and the next epoch serves account %s", e.Epoch, r.Name, e.Account)
	}
	if len(e.State) > feedrow.MaxState {
		return nil, fault.New(fault.TooLarge, "seq", fmt.Sprint(e.Seq), fmt.Sprintf("the account's service state has %d bytes, and at most %d can be sent to a region", len(e.State), feedrow.MaxState), "terminate the account's subscriptions and create them again")
	}
	subs, err := accounts.Served(ctx, s.Accounts(tx), e.Account)
	if err != nil {
		return nil, err
	}
	if len(subs) == 0 {
		return nil, conflict("account %s no longer has a subscription", e.Account)
	}
	for _, x := range subs {
		if x.Home != r.Name {
			return nil, conflict("the home region of subscription %s is %s", x.ID, x.Home)
		}
	}
	since, err := s.Ledger(tx).EntriesOf(ctx, e.Account, e.At, 1<<62, 100)
	if err != nil {
		return nil, fmt.Errorf("list what account %s did since: %w", e.Account, err)
	}
	for _, rec := range since {
		if x := rec.Entry; x != nil && x.Region == r.Name && x.Epoch == e.Epoch && x.Seq > e.Seq && x.Kind != journal.KindQuarantine && x.Kind != journal.KindUsage && x.Kind != journal.KindClosed {
			return nil, conflict("region %s has served account %s since the release: see entry %d", r.Name, e.Account, x.Seq)
		}
	}
	return subs, nil
}
