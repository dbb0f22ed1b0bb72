package regions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	centralfeed "meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/replication/link"
)

// Books posts journals.
type Books interface {
	Post(ctx context.Context, tx store.Tx, writer string, journals []journal.Journal) error
}

// Revenue sums what entries charge, and gives the journal of the partners' parts.
type Revenue interface {
	EntriesTx(ctx context.Context, tx store.Tx, region string, records []ledger.Record) ([]journal.Journal, error)
}

// Orders takes the answers that entries give; it returns those it did not take.
type Orders interface {
	Answered(ctx context.Context, tx store.Tx, region string, epoch uint64, answers []orders.Answer) ([]orders.Answer, error)
	// Deliver does what executed orders bring elsewhere.
	Deliver(ctx context.Context, tx store.Tx, answers []orders.Answer) error
	// Carry gives subscriptions' open orders to a region's next epoch.
	Carry(ctx context.Context, tx store.Tx, region string, epoch uint64, subscriptions []string) ([]centralfeed.Change, error)
	// MoveAgain repeats an account's move that an ended epoch had not finished.
	MoveAgain(ctx context.Context, tx store.Tx, account string) error
	// Follow gives the open orders of subscriptions that were released to their next home.
	Follow(ctx context.Context, tx store.Tx, subscriptions []string, home string, epoch uint64) ([]centralfeed.Change, error)
	// Barred tells since when subscriptions are barred that an order has barred, Unix microseconds.
	Barred(ctx context.Context, tx store.Tx, subscriptions []string) (map[string]int64, error)
	// Executed and Waiting tell which of the orders named an epoch has carried out, and
	// which it still has to answer.
	Executed(ctx context.Context, tx store.Tx, epoch uint64, ids []string) (map[string]bool, error)
	Waiting(ctx context.Context, tx store.Tx, epoch uint64, ids []string) (map[string]bool, error)
}

// Pauses is an Orders that knows which pauses are running, by subscription.
type Pauses interface {
	Running(ctx context.Context, tx store.Tx, subscriptions []string) (map[string][]feed.Pause, error)
}

// Rows reads numbered feed rows and tells when there may be new ones.
type Rows interface {
	// Newest is Rows without what newer rows have overtaken; see feed.Row.Skipped.
	Newest(ctx context.Context, region string, after uint64, limit int) ([]feed.Row, error)
	Rows(ctx context.Context, region string, after uint64, limit int) ([]feed.Row, error)
	Signal(region string) <-chan struct{}
}

// Deps are what the service works with.
type Deps struct {
	Runner   store.Runner
	Stores   func(store.Tx) Store
	Accounts func(store.Tx) accounts.Store
	Buckets  func(store.Tx) buckets.Store
	Ledger   func(store.Tx) ledger.Store
	Books    Books
	Revenue  Revenue
	Orders   Orders
	Changes  Feed
	Rows     Rows
	FeedLast func(ctx context.Context, tx store.Tx, region string) (uint64, error)
	// Counted is how far subscriptions have come with what they count by period.
	Counted func(ctx context.Context, tx store.Tx, subscriptions []string) (map[string][]feed.Counted, error)
	// Slices gives a region that begins a new epoch its slices of promotions' budgets.
	Slices Seed
	// Verify checks a head's signature; nil: no head is taken.
	Verify func(journal.SignedHead) error
	Reseal accounts.Reseal
	Now    func() time.Time
	NewID  func() string
	Log    *slog.Logger
	// Workers is how many batches are settled at once. 0 means 4.
	Workers int
	// Wall dates heartbeats and queries. Nil means Now.
	Wall func() time.Time
	// Collect claims what accounts owe after their receivable has changed. It may be nil.
	Collect func(ctx context.Context, tx store.Tx, accounts []string) error
}

// MaxBatch is the most entries taken in one transaction.
const MaxBatch = 1000

// Stats counts what the link brought.
type Stats struct {
	Batches, Entries   atomic.Uint64 // new ones
	Busy               atomic.Uint64 // microseconds of taking batches in
	Repeated           atomic.Uint64 // entries that were accepted before
	Refused            atomic.Uint64 // hellos and batches
	Suspended          atomic.Uint64 // entries in the review queue
	Grants, UnknownAsk atomic.Uint64 // leases raised on demand; wanted items that name nothing
	Heads              atomic.Uint64 // signed heads taken in
	HeadsDropped       atomic.Uint64 // signed heads beyond MaxPendingHeads
	Contradicted       atomic.Uint64 // heads and batches that put a region on hold
	KeyMissing         atomic.Uint64 // batches that need a region's key which this server lacks
}

// Report is a region's health as last heard.
type Report struct {
	link.Health
	Node string
	At   time.Time
}

// Service is the link's Sink. It is safe for concurrent use.
type Service struct {
	Deps
	watched bool // see Watched
	stats   Stats
	batches *store.Turns

	onHeartbeat []func(region string, r Report) // see WatchHeartbeats
	shared      SharedReport                    // see ShareHeartbeats
	sharedSince time.Time

	awaited sync.Map // by queryKey, the channel on which Ask waits for its answer

	mu      sync.Mutex
	reports map[string]Report
	nodes   map[string]string
	signed  map[string]map[string]Signed // newest by region and node
	turns   map[string]chan struct{}     // see turn
	asking  map[string]inbox
	given   map[string]map[string]bool // queries that wait and that a region's stream was given
	keyless map[string]keyless         // by region
}

var (
	_ link.Sink    = (*Service)(nil)
	_ link.Queries = (*Service)(nil)
)

// New builds the service.
func New(d Deps) *Service {
	if d.Wall == nil {
		d.Wall = d.Now
	}
	return &Service{Deps: d, reports: make(map[string]Report), nodes: make(map[string]string), signed: make(map[string]map[string]Signed), turns: make(map[string]chan struct{}),
		asking: make(map[string]inbox), given: make(map[string]map[string]bool), keyless: make(map[string]keyless),
		batches: store.NewTurns(cmp.Or(d.Workers, 4))}
}

// Stats gives the counters.
func (s *Service) Stats() *Stats { return &s.stats }

// answered carries a result or a refusal out of a transaction.
type answered[T any] struct {
	value   T
	refused *link.Refused
}

// turn waits until no other transaction of this server looks at a region's cursor, or moves
// it; the result ends the turn. The region's row is locked in the database, too, as other
// servers need it. But who waits there finds it changed then, and has to begin again: while a
// backlog comes in signed heads would do so until they, and the stream, are given up.
func (s *Service) turn(ctx context.Context, region string) (end func(), err error) {
	s.mu.Lock()
	t := s.turns[region]
	if t == nil {
		t = make(chan struct{}, 1)
		s.turns[region] = t
	}
	s.mu.Unlock()
	select {
	case t <- struct{}{}:
		return func() { <-t }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for region %s: %w", region, ctx.Err())
	}
}

// lookup reads a region under lock and refuses one that is unknown or revoked.
func (s *Service) lookup(ctx context.Context, tx store.Tx, name string) (Region, *link.Refused, error) {
	r, err := s.Stores(tx).Get(ctx, name, true)
	if errors.Is(err, store.ErrNotFound) {
		return r, refuse(link.CodeUnknownRegion, "create the region at the centre first", "region %q does not exist", name), nil
	}
	if err != nil {
		return r, nil, fmt.Errorf("read region %s: %w", name, err)
	}
	if r.Revoked {
		return r, refuse(link.CodeRevoked, "ask the centre's administrator", "region %q is revoked", name), nil
	}
	if r.Held != "" {
		return r, held(r.Held), nil
	}
	return r, nil, nil
}

// finish counts and logs a refusal.
func (s *Service) finish(region, what string, refused *link.Refused) {
	if refused == nil {
		return
	}
	s.stats.Refused.Add(1)
	s.Log.Warn("the link refused a region", slog.String("region", region), slog.String("message", what),
		slog.String("code", refused.Code.String()), slog.String("detail", refused.Detail))
}

// unwell names what the database or this server lacks, for the link to tell the region.
func unwell(err error) error {
	var unknown *store.UnknownOutcomeError
	switch {
	case errors.As(err, &unknown):
		return &link.Unavailable{Reason: "database_commit_unknown", Err: err} // the cursor will tell
	case errors.Is(err, store.ErrUnavailable):
		return &link.Unavailable{Reason: "database_" + string(store.CauseOf(err)), Err: err}
	case errors.Is(err, accounts.ErrKeyNeeded):
		return &link.Unavailable{Reason: "region_key_missing", Err: err} // another server may have it
	}
	return err
}

// Hello implements link.Sink.
func (s *Service) Hello(ctx context.Context, region string, h link.Hello) (link.Welcome, *link.Refused, error) {
	end, err := s.turn(ctx, region)
	if err != nil {
		return link.Welcome{}, nil, err
	}
	defer end()
	out, err := store.Run(ctx, s.Runner, "regions.hello", func(ctx context.Context, tx store.Tx) (answered[link.Welcome], error) {
		w, refused, err := s.hello(ctx, tx, region, h)
		return answered[link.Welcome]{w, refused}, err
	})
	if err != nil {
		return link.Welcome{}, nil, fmt.Errorf("hello of region %s: %w", region, unwell(err))
	}
	s.finish(region, "hello", out.refused)
	if out.refused == nil {
		s.mu.Lock()
		s.nodes[region] = h.Node
		delete(s.given, region) // what the stream before was given and did not answer
		s.mu.Unlock()
		s.asked(region).handed.Clear()
	}
	return out.value, out.refused, nil
}

func (s *Service) hello(ctx context.Context, tx store.Tx, region string, h link.Hello) (link.Welcome, *link.Refused, error) {
	r, refused, err := s.lookup(ctx, tx, region)
	if refused != nil && r.Revoked && h.Epoch != 0 {
		refused.Detail += "; this ledger ends at " + heirOf(h).String() // for who gives it the next epoch
	}
	if err != nil || refused != nil {
		return link.Welcome{}, refused, err
	}
	o, err := s.Stores(tx).Opening(ctx, region, r.Epoch)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return link.Welcome{}, nil, fmt.Errorf("read the opening of epoch %d of region %s: %w", r.Epoch, region, err)
	}
	if refused := greet(r, h, o); refused != nil {
		return link.Welcome{}, refused, nil
	}
	if h.Term > r.RaftTerm {
		if err := s.Stores(tx).SetTerm(ctx, region, h.Term); err != nil {
			return link.Welcome{}, nil, fmt.Errorf("record term %d of region %s: %w", h.Term, region, err)
		}
	}
	last, err := s.FeedLast(ctx, tx, region)
	if err != nil {
		return link.Welcome{}, nil, fmt.Errorf("read the feed's head of region %s: %w", region, err)
	}
	return link.Welcome{Epoch: r.Epoch, EpochPrevHash: r.PrevHash[:], CursorSeq: r.Seq, CursorHash: r.Hash[:], FeedLast: last}, nil, nil
}

// greet is the rule which hello is welcome. An edge that has no epoch yet is,
// as long as nothing was accepted in this one; the ledger that the epoch was given to
// is, in its stead, when the epoch is not the region's first.
func greet(r Region, h link.Hello, o Opening) *link.Refused {
	const newEpoch = "start a new epoch for the region (meridian ctl region new-epoch); until then it must spend nothing"
	if r.Epoch > 1 && h.Epoch < r.Epoch && r.Seq == 0 {
		return o.greet(r, h)
	}
	switch {
	case h.Epoch == 0 && r.Seq > 0:
		return refuse(link.CodeStaleEpoch, newEpoch, "the region has no epoch, but the centre has its epoch %d up to entry %d", r.Epoch, r.Seq)
	case h.Epoch == 0:
		return nil
	case h.Epoch < r.Epoch:
		return refuse(link.CodeStaleEpoch, "stop these nodes and keep their data directories: the link does not accept the entries that the centre lacks",
			"epoch %d has ended and the region is now in epoch %d; this ledger ends at %s", h.Epoch, r.Epoch, heirOf(h))
	case h.Epoch > r.Epoch:
		return refuse(link.CodeRegionMismatch, "connect the region to the centre that it belongs to, or restore the centre's newest backup",
			"this centre never issued epoch %d; the newest is %d", h.Epoch, r.Epoch)
	case h.LastSeq < r.Seq: // before the term: what was restored has an old one
		return refuse(link.CodeStaleEpoch, newEpoch, "the region's ledger ends at %s, but the centre has accepted entries up to %d", heirOf(h), r.Seq)
	case h.Term < r.RaftTerm && r.Seq > 0:
		return refuse(link.CodeStaleTerm, "only the region's current leader may connect", "the node has Raft term %d, but a leader of term %d has already connected", h.Term, r.RaftTerm)
	case h.LastSeq == r.Seq && r.Seq > 0 && string(h.HeadHash) != string(r.Hash[:]):
		return otherHash(r.Epoch, r.Seq)
	}
	return nil
}

// Health implements link.Sink.
func (s *Service) Health(_ context.Context, region string, h link.Health) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports[region] = Report{Health: h, Node: s.nodes[region], At: s.Wall()}
	for _, fn := range s.onHeartbeat {
		fn(region, s.reports[region])
	}
}

// WatchHeartbeats has fn called with each heartbeat, in order. fn must neither block nor call the service.
func (s *Service) WatchHeartbeats(fn func(region string, r Report)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onHeartbeat = append(s.onHeartbeat, fn)
}

// Report returns a region's health as last heard by this server.
func (s *Service) Report(region string) (Report, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, ok := s.reports[region]
	return r, ok
}

// Heard is a region's health with its name.
type Heard struct {
	Region string
	Report
}

// Reports lists the health of all regions that this server has heard, by name.
func (s *Service) Reports() []Heard {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]Heard, 0, len(s.reports))
	for _, name := range slices.Sorted(maps.Keys(s.reports)) {
		out = append(out, Heard{name, s.reports[name]})
	}
	return out
}

// FeedNewest implements link.Sink.
func (s *Service) FeedNewest(ctx context.Context, region string, after uint64, most int) ([]link.Row, error) {
	return s.feed(ctx, region, after, most, s.Rows.Newest)
}

// Feed implements link.Sink.
func (s *Service) Feed(ctx context.Context, region string, after uint64, most int) ([]link.Row, error) {
	return s.feed(ctx, region, after, most, s.Rows.Rows)
}

type readRows func(ctx context.Context, region string, after uint64, most int) ([]feed.Row, error)

func (s *Service) feed(ctx context.Context, region string, after uint64, most int, read readRows) ([]link.Row, error) {
	rows, err := read(ctx, region, after, most)
	if err != nil {
		return nil, fmt.Errorf("read the feed of region %s: %w", region, unwell(err))
	}
	out := make([]link.Row, len(rows))
	for i, r := range rows {
		out[i] = link.Row{Number: r.Number, Skipped: r.Skipped, EntityKind: string(r.Kind), EntityID: r.ID, EntityVersion: r.Version, Body: r.Body}
	}
	return out, nil
}

// FeedSignal implements link.Sink.
func (s *Service) FeedSignal(region string) <-chan struct{} { return s.Rows.Signal(region) }
