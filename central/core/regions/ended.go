package regions

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// answersAndEnds takes answers to orders, and what a home says of subscriptions that it does
// not serve any more, in the ledger's order: an order that it refuses after it released the
// account is the next home's by then. What does not fit what the centre knows is put in front
// of a person.
func (s *Service) answersAndEnds(ctx context.Context, tx store.Tx, r Region, a *arrived, out *settled, records []ledger.Record, now int64) error {
	told := 0
	answered := func(upTo int) error {
		odd, err := s.Orders.Answered(ctx, tx, r.Name, r.Epoch, out.answers[told:upTo])
		out.queue(odd, a, records, now)
		told = upTo
		return err
	}
	for _, e := range out.ends {
		if err := answered(e.answers); err != nil {
			return err
		}
		found, err := s.Accounts(tx).Subscriptions(ctx, []string{e.Subscription})
		if err != nil {
			return fmt.Errorf("read subscription %s: %w", e.Subscription, err)
		}
		why := "subscription " + e.Subscription + " does not exist"
		if len(found) == 1 {
			if e.Kind == journal.KindReleased {
				why, err = s.released(ctx, tx, r, e.Entry, found[0], out)
			} else {
				why, err = s.closed(ctx, tx, r, e.Entry, found[0])
			}
			if err != nil {
				return err
			}
		}
		if why != "" {
			records[e.Seq-records[0].Seq].Suspense = true
			out.reviews = append(out.reviews, ledger.Review{Region: r.Name, Epoch: r.Epoch, Seq: e.Seq, At: now, Reason: why})
		}
	}
	return answered(len(out.answers))
}

// closed notes that a terminated subscription is closed, and returns why it cannot be.
// With the account's last one nothing is leased to the region any more, and what is
// under way comes back. The row tells those who take the feed again that it is gone.
func (s *Service) closed(ctx context.Context, tx store.Tx, r Region, e *journal.Entry, sub accounts.Subscription) (string, error) {
	if sub.Home != r.Name || sub.Account != e.Account || !sub.Terminated || sub.ClosedAt != 0 {
		return fmt.Sprintf("the region closed subscription %s, but the centre's record differs: terminated %t, home region %s, closed at %d", sub.ID, sub.Terminated, sub.Home, sub.ClosedAt), nil
	}
	sub.ClosedAt, sub.MovingTo = e.At, ""
	sub.Version++
	row, err := accounts.Row(sub)
	if err != nil {
		return "", err
	}
	if err := s.Changes.Append(ctx, tx, row); err != nil {
		return "", err
	}
	if err := s.Accounts(tx).SaveState(ctx, []accounts.Subscription{sub}); err != nil {
		return "", fmt.Errorf("close subscription %s: %w", sub.ID, err)
	}
	if others, err := accounts.Served(ctx, s.Accounts(tx), sub.Account); err != nil || len(others) > 0 {
		return "", err
	}
	states, err := s.ofAccount(ctx, tx, sub.Account)
	if err != nil {
		return "", err
	}
	return "", s.leave(ctx, tx, r, states)
}

// ofAccount loads an account's buckets to be changed.
func (s *Service) ofAccount(ctx context.Context, tx store.Tx, account string) ([]buckets.State, error) {
	list, err := s.Buckets(tx).OfAccount(ctx, account)
	if err != nil {
		return nil, fmt.Errorf("list the buckets of account %s: %w", account, err)
	}
	ids := make([]string, len(list))
	for i := range list {
		ids[i] = list[i].ID
	}
	states, err := s.Buckets(tx).Load(ctx, ids)
	if err != nil {
		return nil, fmt.Errorf("read the buckets of account %s: %w", account, err)
	}
	return states, nil
}

// leave takes an account's buckets from their home: they have none until somebody
// subscribes anew.
func (s *Service) leave(ctx context.Context, tx store.Tx, r Region, states []buckets.State) error {
	var rows []feed.Change
	var leases []buckets.Lease
	changed := make([]buckets.Bucket, len(states))
	for i := range states {
		if states[i].Home == r.Name {
			states[i].Home = ""
		}
		changed[i] = states[i].Bucket
		l := states[i].Lease(r.Name, r.Epoch)
		if l == nil {
			continue
		}
		l.GiveUp()
		row, err := states[i].Announce(l)
		if err != nil {
			return err
		}
		rows, leases = append(rows, row), append(leases, *l)
	}
	if err := s.Buckets(tx).SaveBuckets(ctx, changed); err != nil {
		return fmt.Errorf("take %d buckets from their home: %w", len(changed), err)
	}
	if err := s.Buckets(tx).SaveLeases(ctx, leases); err != nil {
		return fmt.Errorf("have %d leases returned: %w", len(leases), err)
	}
	return s.Changes.Append(ctx, tx, rows...)
}
