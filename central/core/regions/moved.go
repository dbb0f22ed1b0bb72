package regions

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/routermove"
)

// released makes the region that an account moves to its home, now that the one before
// says that it does not own it any more, and returns why that cannot be. All in the
// transaction that takes the entry in: the account's buckets, what is unleased of them,
// and its subscriptions with their service state. If the new home was closed meanwhile the
// old one is its home again. Fixed addresses stay with their network: see dropAddresses.
func (s *Service) released(ctx context.Context, tx store.Tx, r Region, e *journal.Entry, sub accounts.Subscription, out *settled) (string, error) {
	if sub.Home != r.Name || sub.Account != e.Account || sub.MovingTo == "" || sub.ClosedAt != 0 {
		return fmt.Sprintf("the region released subscription %s, but the centre's record differs: home region %s, moving to %q, closed at %d", sub.ID, sub.Home, sub.MovingTo, sub.ClosedAt), nil
	}
	if len(e.State) > feedrow.MaxState {
		return fmt.Sprintf("account %s was released with a service state of %d bytes, and the limit is %d", e.Account, len(e.State), feedrow.MaxState), nil
	}
	to := sub.MovingTo
	epoch, revoked, err := s.Stores(tx).Current(ctx, to)
	if err != nil {
		return "", fmt.Errorf("read region %s: %w", to, err)
	}
	if revoked {
		to, epoch = r.Name, r.Epoch
	}
	subs, err := accounts.Served(ctx, s.Accounts(tx), e.Account)
	if err != nil {
		return "", err
	}
	if i := slices.IndexFunc(subs, func(x accounts.Subscription) bool {
		return x.Home != sub.Home || x.MovingTo != sub.MovingTo || x.Terminated
	}); i >= 0 {
		return fmt.Sprintf("account %s was released, but its subscription %s is not moving", e.Account, subs[i].ID), nil
	}
	if err := accounts.Sealable(subs, to, s.Reseal); errors.Is(err, accounts.ErrKeyNeeded) && !s.keyAwaited(r) {
		return "", err // another server may have it
	} else if err != nil {
		return fmt.Sprintf("account %s was released: %v", e.Account, err), nil
	}
	return "", s.give(ctx, tx, r, e, subs, to, epoch, out)
}

// keyPatience is for how long a region's entries wait for a server that has a key.
const keyPatience = time.Minute

// keyAwaited tells whether a region's entries have waited behind its cursor for long enough: in
// that time it has asked all servers.
func (s *Service) keyAwaited(r Region) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now, at := s.Now(), ledger.Place{Region: r.Name, Epoch: r.Epoch, Seq: r.Seq}
	if w := s.keyless[r.Name]; w.at == at {
		return now.Sub(w.since) >= keyPatience
	}
	s.keyless[r.Name] = keyless{at, now}
	return false
}

// keyless is where a region's cursor stood, and since when, when a key was missing for what comes next.
type keyless struct {
	at    ledger.Place
	since time.Time
}

// give makes a region the home of an account's subscriptions and buckets.
func (s *Service) give(ctx context.Context, tx store.Tx, r Region, e *journal.Entry, subs []accounts.Subscription, to string, epoch uint64, out *settled) error {
	if err := s.dropAddresses(ctx, tx, subs, to, e.Ref); err != nil {
		return err
	}
	rows, ids, err := s.rehome(subs, to)
	if err != nil {
		return err
	}
	home := feedrow.Home{Epoch: epoch, From: r.Name, Order: e.Ref, State: e.State}
	first := max(slices.Index(ids, e.Subscription), 0)
	for i := range subs {
		if row := accounts.FeedRow(subs[i]); i == first {
			home.Subscription = row
		} else {
			home.With = append(home.With, row)
		}
	}
	row, err := feed.NewChange(to, feedrow.KindHome, home.Subscription.ID, subs[0].Version, &home)
	if err != nil {
		return err
	}
	rows = append(rows, row)
	if err := s.Accounts(tx).SaveHomes(ctx, subs); err != nil {
		return fmt.Errorf("move %d subscriptions of account %s: %w", len(subs), e.Account, err)
	}
	followed, err := s.Orders.Follow(ctx, tx, ids, to, epoch)
	if err != nil {
		return err
	}
	if err := s.Changes.Append(ctx, tx, append(rows, followed...)...); err != nil {
		return err
	}
	tx.AfterCommit(func() {
		s.Log.Info("an account has another home", slog.String("account", e.Account), slog.Int("subscriptions", len(ids)), slog.String("from", r.Name), slog.String("to", to), slog.String("order", e.Ref))
	})
	return s.moveBuckets(ctx, tx, r, e.Account, to, epoch, out)
}

// dropAddresses takes the fixed addresses from subscriptions that leave their network. Those that move with their NAS
// keep them, unless the next home has sold one since the move was ordered.
func (s *Service) dropAddresses(ctx context.Context, tx store.Tx, subs []accounts.Subscription, to, order string) error {
	for i := range subs {
		sub := &subs[i]
		if sub.Address == "" || sub.Home == to {
			continue
		}
		taken, err := s.Accounts(tx).AddressesTaken(ctx, to, []string{sub.Address})
		if err != nil {
			return fmt.Errorf("read the fixed addresses of region %s: %w", to, err)
		}
		if len(taken) > 0 || !routermove.IsOrder(order) {
			sub.Address = ""
		}
	}
	return nil
}

// rehome gives subscriptions that moved together their new home, and one version, and seals
// their credentials for it. It returns what the old one is told, and their ids.
func (s *Service) rehome(subs []accounts.Subscription, to string) (rows []feed.Change, ids []string, err error) {
	version := uint64(0)
	for i := range subs {
		version = max(version, subs[i].Version+1)
	}
	for i := range subs {
		sub := &subs[i]
		gone := feedrow.Subscription{ID: sub.ID, Account: sub.Account, Login: sub.Login, Offering: sub.Offering, Gone: true}
		row, err := feed.NewChange(sub.Home, feedrow.KindSubscription, sub.ID, version, &gone)
		if err != nil {
			return nil, nil, err
		}
		rows, ids = append(rows, row), append(ids, sub.ID)
		if err := sub.SealFor(to, s.Reseal); err != nil {
			return nil, nil, err
		}
		sub.Home, sub.MovingTo, sub.Version = to, "", version+1
	}
	return rows, ids, nil
}

// moveBuckets makes an account's new home that of its buckets, opens their leases there
// and grants what is unleased. The old home returns what it still gets.
func (s *Service) moveBuckets(ctx context.Context, tx store.Tx, r Region, account, to string, epoch uint64, out *settled) error {
	states, err := s.ofAccount(ctx, tx, account)
	if err != nil {
		return err
	}
	var rows []feed.Change
	var leases []buckets.Lease
	tell := func(b *buckets.State, l *buckets.Lease) error {
		row, err := b.Announce(l)
		rows, leases = append(rows, row), append(leases, *l)
		return err
	}
	for i := range states {
		b := &states[i]
		if b.Home == r.Name {
			b.Home = to
		}
		if l := b.Lease(r.Name, r.Epoch); l != nil && to != r.Name {
			l.GiveUp()
			if err := tell(b, l); err != nil {
				return err
			}
		}
		l, _ := b.Open(to, epoch)
		l.TakeUp()
		if err := tell(b, l); err != nil {
			return err
		}
	}
	if err := s.Buckets(tx).SaveLeases(ctx, leases); err != nil {
		return fmt.Errorf("move %d leases: %w", len(leases), err)
	}
	if err := s.Changes.Append(ctx, tx, rows...); err != nil {
		return err
	}
	journals, err := s.rebalance(ctx, tx, states, s.Now().UnixMicro(), nil)
	out.journals = append(out.journals, journals...)
	return err
}
