package core

import (
	"context"
	"log/slog"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/catalog/budgets"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/regions/recovery"
	"meridian/central/core/rerating"
	"meridian/central/core/statements/explain"
	"meridian/central/core/statements/revenue"
	"meridian/central/core/statements/statement"
	"meridian/central/core/statements/usage"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// Backend is a database: transactions, and each domain's Store within one.
// central/database/cockroach is the real one, internal/testkit/sim/memstore keeps all in memory.
type Backend interface {
	store.Runner
	Access(store.Tx) access.Store
	Accounts(store.Tx) accounts.Store
	Approvals(store.Tx) approvals.Store
	Buckets(store.Tx) buckets.Store
	Catalog(store.Tx) catalog.Store
	Feed(store.Tx) feed.Store
	Ledger(store.Tx) ledger.Store
	Orders(store.Tx) orders.Store
	Payments(store.Tx) payments.Store
	Regions(store.Tx) regions.Store
	Rerating(store.Tx) rerating.Store
	Revenue(store.Tx) revenue.Store
}

// Services are the centre's domain services over one backend. They start no
// goroutine and read no clock but the one they are given; Sequencer.Step numbers
// the feed when Sequencer is not started.
type Services struct {
	Access    *access.Service
	Accounts  *accounts.Service
	Approvals *approvals.Service
	Budgets   *budgets.Service
	Catalog   *catalog.Service
	Changes   *observe.Hub // subscribe before the services are used
	Explain   *explain.Service
	Imports   *imports.Service // nil unless the backend is an ImportBackend
	Orders    *orders.Service
	Payments  *payments.Service
	Recovery  *recovery.Service // nil unless the backend is a RecoveryBackend
	Registry  *regions.Registry
	Rerating  *rerating.Service
	Regions   *regions.Service // the link's Sink
	Revenue   *revenue.Service
	Sequencer *feed.Sequencer
	Statement *statement.Service
	Usage     *usage.Service
}

// Deps are what the services need besides the backend. Log may be nil; without
// VerifyHead no signed head is taken.
type Deps struct {
	Now     func() time.Time
	NewID   func() string
	Sealer  accounts.Sealer
	Feed    feed.Config
	Catalog catalog.Config

	Transfers orders.Limits

	// Wall dates what happens on the network, such as heartbeats. It differs from Now in a sandbox. Nil means Now.
	Wall func() time.Time

	// NewRegion, if set, is called in the transaction that creates a region.
	NewRegion func(region string) error

	Log *slog.Logger

	VerifyHead func(journal.SignedHead) error
	// Workers is how many regions' batches run at once. Zero means the default.
	Workers int
}

// NewServices wires the services: the same for a server, a test and a simulation.
func NewServices(b Backend, d Deps) *Services {
	if d.Log == nil {
		d.Log = slog.New(slog.DiscardHandler)
	}
	s := &Services{Changes: &observe.Hub{}}
	s.Sequencer = feed.NewSequencer(d.Feed, b, b.Feed, d.Log)
	appender := feed.NewAppender(b.Feed, s.Sequencer.Wake)
	appender.WakeSoon = s.Sequencer.WakeSoon
	books := ledger.NewBooks(b.Ledger)
	s.Revenue = revenue.New(b, b.Revenue, b.Catalog, d.Now)
	s.Budgets = budgets.New(budgets.Deps{Buckets: b.Buckets, Catalog: b.Catalog,
		Regions: func(tx store.Tx) budgets.Regions { return b.Regions(tx) },
		Books:   books, Feed: appender, Now: d.Now})
	s.Catalog = catalog.New(d.Catalog, b, b.Catalog, appender, s.Budgets, s.Revenue, d.Now)
	s.Approvals = approvals.New(b, b.Approvals, d.Now, d.NewID)
	s.Access = access.New(b, b.Access, appender, d.Now, d.NewID)
	if d.Wall != nil {
		s.Access.UseWallClock(d.Wall)
	}
	s.Registry = regions.NewRegistry(b, b.Regions, appender, d.Now, s.Catalog.Seed, s.Budgets.Seed, s.Access.Seed,
		func(_ context.Context, _ store.Tx, region string) ([]feed.Change, error) {
			if d.NewRegion == nil {
				return nil, nil
			}
			return nil, d.NewRegion(region)
		})
	s.Accounts = accounts.New(accounts.Deps{Runner: b, Stores: b.Accounts, Buckets: b.Buckets, Feed: appender,
		Regions: s.Registry, Catalog: s.Catalog, Sealer: d.Sealer, Now: d.Now, NewID: d.NewID, Changes: s.Changes})
	s.Orders = orders.New(orders.Deps{Runner: b, Stores: b.Orders, Accounts: b.Accounts, Catalog: s.Catalog,
		Feed: appender, Now: d.Now, NewID: d.NewID, Buckets: b.Buckets, Changes: s.Changes,
		Promote: s.Accounts.SellPromotionTx,
		Serves: func(ctx context.Context, tx store.Tx, field, region string) error {
			_, err := s.Registry.Epoch(ctx, tx, field, region)
			return err
		},
		Reseal: d.Sealer.Reseal,
		Epoch: func(ctx context.Context, tx store.Tx, region string) (uint64, error) {
			epoch, _, err := b.Regions(tx).Current(ctx, region)
			return epoch, err
		},
		Transfers: d.Transfers,
		Receive:   func(ctx context.Context, tx store.Tx, o *orders.Order) error { return s.Payments.ReceiveTx(ctx, tx, o) },
		Withdraw: func(ctx context.Context, tx store.Tx, account string) error {
			return s.Payments.WithdrawCreditTx(ctx, tx, account)
		},
		Repay: func(ctx context.Context, tx store.Tx, o *orders.Order, before []string) error {
			return s.Payments.RepayTx(ctx, tx, o, before)
		}})
	s.Payments = payments.New(payments.Deps{Runner: b, Stores: b.Payments, Accounts: b.Accounts, Buckets: b.Buckets,
		Ledger: b.Ledger,
		Books:  books, Feed: appender, Catalog: s.Catalog, Orders: s.Orders, Regions: s.Registry, Now: d.Now,
		NewID: d.NewID, Changes: s.Changes})
	s.Regions = regions.New(regions.Deps{Runner: b, Stores: b.Regions, Accounts: b.Accounts, Buckets: b.Buckets,
		Ledger: b.Ledger, Books: books, Revenue: s.Revenue, Orders: s.Orders, Changes: appender, Rows: s.Sequencer,
		Collect: s.Payments.CollectTx,
		Workers: d.Workers,
		FeedLast: func(ctx context.Context, tx store.Tx, region string) (uint64, error) {
			return b.Feed(tx).Last(ctx, region)
		},
		Counted: func(ctx context.Context, tx store.Tx, subscriptions []string) (map[string][]feedrow.Counted, error) {
			return s.Rerating.CountedTx(ctx, tx, subscriptions)
		},
		Slices: s.Budgets.Seed, Verify: d.VerifyHead, Reseal: d.Sealer.Reseal, Now: d.Now, Wall: d.Wall,
		NewID: d.NewID, Log: d.Log})
	s.Imports = newImports(b, d, s, books)
	s.Recovery = newRecovery(b, d, s, books, appender)
	s.Usage = usage.New(b, b.Ledger, b.Catalog)
	s.Rerating = rerating.New(rerating.Deps{Runner: b, Stores: b.Rerating, Accounts: b.Accounts, Orders: b.Orders,
		Places: b.Regions, Ledger: b.Ledger, Payments: b.Payments, Buckets: b.Buckets, Catalog: b.Catalog,
		Books: books, Revenue: s.Revenue, Feed: appender, Regions: s.Registry, Now: d.Now,
		Collect: s.Payments.CollectTx})
	s.Explain = explain.New(explain.Deps{Runner: b, Accounts: b.Accounts, Buckets: b.Buckets, Catalog: b.Catalog,
		Corrections: b.Rerating,
		Ledger:      b.Ledger, Orders: b.Orders, Payments: b.Payments, Rates: s.Revenue.RatesTx,
		Late: func(tx store.Tx) regions.LateStore { return b.Regions(tx) }, Again: s.Rerating.AgainTx})
	s.Statement = statement.New(statement.Deps{Runner: b, Corrections: b.Rerating,
		Late: func(tx store.Tx) regions.LateStore { return b.Regions(tx) }, Accounts: b.Accounts, Buckets: b.Buckets,
		Ledger:   b.Ledger,
		Payments: b.Payments, Taxes: s.Revenue.TaxesOfTx, Pending: s.pending, Now: d.Now})
	return s
}

func (s *Services) pending(region string) *statement.Pending {
	r, ok := s.Regions.Report(region)
	if !ok {
		return nil
	}
	return &statement.Pending{BacklogEntries: r.BacklogEntries, Mode: r.Mode, HeardAt: r.At.UnixMicro()}
}
