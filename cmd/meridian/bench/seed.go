package bench

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"meridian/central/base/store"
	centralfeed "meridian/central/core/feed"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

const (
	seedAppend  = 1000    // subscribers whose rows are appended in one transaction
	seedGranted = 1 << 40 // to each, micro-units

	// While the rows flow so many subscribers pay so much, so often.
	seedPayers  = 50
	seedPayEach = 500 * time.Millisecond
	seedPayment = 10 * money.Micro
)

// seeding is a new region and what the centre has for it.
type seeding struct {
	*plant.Plant
	db   *cockroach.DB
	cfg  *Config
	last uint64 // number of the feed's newest row
	paid int    // subscribers who have
}

// seedBench brings a new region's subscribers to it: the centre has their rows numbered
// before a node of the region is started, and some of them pay while the rows flow.
func seedBench(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	storeURL, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return nil, err
	}
	s := &seeding{Plant: p, cfg: &cfg}
	if s.db, err = cockroach.Open(ctx, storeURL, cockroach.DefaultConfig()); err != nil {
		return nil, err
	}
	defer s.db.Close()
	if err := s.appendSubscribers(ctx); err != nil {
		return nil, err
	}
	cfg.say("the region's nodes are started")
	began, theft := time.Now(), watchTheft()
	if err := p.StartNodes(); err != nil {
		return nil, err
	}
	if err := s.flow(ctx); err != nil {
		return nil, err
	}
	took := time.Since(began)
	percent, err := theft.percent()
	if err = errors.Join(err, s.check(ctx)); err != nil {
		return nil, err
	}
	note := fmt.Sprintf("%d subscribers, a bucket each, of whom %d paid meanwhile, %d feed rows; from the start of 3 empty nodes until each has all, %s, %s",
		cfg.Subscribers, s.paid, s.last, p.StoreKind(), machine())
	return []Result{
		newResult("region/seed_1m_s", "s", note, []float64{took.Seconds()}),
		stolenResult("region/seed_stolen_pct", []float64{percent}),
	}, nil
}

// appendSubscribers writes a row for each subscription and lease into the region's
// feed and waits until the centre has numbered them.
func (s *seeding) appendSubscribers(ctx context.Context) error {
	n, says := s.cfg.Subscribers, s.cfg.counts("subscribers' rows written")
	for first := 1; first <= n; first += seedAppend {
		var changes []centralfeed.Change
		for i := first; i < min(first+seedAppend, n+1); i++ {
			password, hash := sealedOf(i)
			lease, err := leaseRow(i, 1, seedGranted)
			if err != nil {
				return err
			}
			sub, err := centralfeed.NewChange(plant.Region, feed.KindSubscription, subscriptionID(i), 1, &feed.Subscription{ID: subscriptionID(i), Account: accountID(i),
				Login: fmt.Sprintf("bench%09d", i), Offering: plant.Person(1).Offering(), Password: password, NTHash: hash})
			if err != nil {
				return err
			}
			changes = append(changes, lease, sub)
		}
		says(uint64(first), uint64(n))
		if err := s.append(ctx, changes); err != nil {
			return err
		}
	}
	return s.numbered(ctx)
}

func leaseRow(subscriber int, version uint64, granted int64) (centralfeed.Change, error) {
	account := accountID(subscriber)
	l := &feed.Lease{Bucket: account + "/cash", Account: account, Unit: plant.Currency, Epoch: 1, Granted: granted}
	return centralfeed.NewChange(plant.Region, feed.KindLease, l.Bucket, version, l)
}

func (s *seeding) append(ctx context.Context, changes []centralfeed.Change) error {
	return s.db.Do(ctx, "bench.append", func(ctx context.Context, tx store.Tx) error { return s.db.Feed(tx).Append(ctx, changes) })
}

// numbered waits until all rows have their numbers, and notes the last.
func (s *seeding) numbered(ctx context.Context) error {
	says := s.cfg.counts("feed rows numbered")
	return apiclient.Await(ctx, func(ctx context.Context) error {
		waiting, err := store.Read(ctx, s.db, "bench.numbered", func(ctx context.Context, tx store.Tx) (_ []string, err error) {
			if s.last, err = s.db.Feed(tx).Last(ctx, plant.Region); err != nil {
				return nil, err
			}
			return s.db.Feed(tx).Waiting(ctx)
		})
		if err == nil && len(waiting) > 0 {
			says(s.last, uint64(2*s.cfg.Subscribers))
			err = errors.New("rows have no number yet")
		}
		return err
	})
}

// flow has subscribers pay until each node has the rows that were there first, and waits for theirs.
func (s *seeding) flow(ctx context.Context) error {
	due := time.Now()
	err := s.applied(ctx, func(ctx context.Context) error {
		if time.Now().Before(due) {
			return nil
		}
		due = time.Now().Add(seedPayEach)
		return s.pay(ctx)
	})
	if err == nil {
		err = s.numbered(ctx)
	}
	if err != nil {
		return err
	}
	return s.applied(ctx, func(context.Context) error { return nil })
}

// pay raises the leases of the next payers. Each pays once, and they lie all over the feed: the region
// has the first row of some, and is never sent that of others.
func (s *seeding) pay(ctx context.Context) error {
	const stride = 10_000_019 // a prime above any number of subscribers
	var changes []centralfeed.Change
	for n := s.cfg.Subscribers; len(changes) < seedPayers && s.paid < n; s.paid++ {
		c, err := leaseRow(1+s.paid*stride%n, 2, seedGranted+seedPayment)
		if err != nil {
			return err
		}
		changes = append(changes, c)
	}
	return s.append(ctx, changes)
}

// applied waits until each node has the last row, and does something meanwhile whose failure ends that.
func (s *seeding) applied(ctx context.Context, meanwhile func(context.Context) error) error {
	says := s.cfg.counts("feed rows applied")
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return apiclient.Await(ctx, func(ctx context.Context) error {
		if err := errors.Join(s.Ended(), meanwhile(ctx)); err != nil {
			cancel()
			return err
		}
		for _, n := range s.Nodes {
			at, err := n.Status(ctx)
			if err != nil {
				return err
			}
			if says(at.FeedVersion, s.last); at.FeedVersion < s.last {
				return fmt.Errorf("%s has applied %d of %d feed rows", at.Node, at.FeedVersion, s.last)
			}
		}
		return nil
	})
}

// check holds each node's subscriptions and money against what the centre has sent.
func (s *seeding) check(ctx context.Context) error {
	want := new(big.Int).Mul(big.NewInt(int64(s.cfg.Subscribers)), big.NewInt(seedGranted))
	want.Add(want, big.NewInt(int64(s.paid)*seedPayment))
	for _, n := range s.Nodes {
		at, err := n.Status(ctx)
		if err != nil {
			return err
		}
		if at.Live.Subscriptions != s.cfg.Subscribers || len(at.Headroom) != 1 || at.Headroom[0].Amount.Cmp(want) != 0 {
			return fmt.Errorf("%s has %d subscriptions and leases of %v; it was sent %d and %s", at.Node, at.Live.Subscriptions, at.Headroom, s.cfg.Subscribers, want)
		}
	}
	return nil
}
