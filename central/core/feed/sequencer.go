package feed

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// Config bounds the sequencer.
type Config struct {
	// Batch is the most rows numbered in one transaction.
	Batch int
	// Poll is how long what other servers have numbered may lie unseen, and an eighth of
	// how long what they left without a number may; changes of this process wake the
	// sequencer at once.
	Poll time.Duration
	// Lead is how many octets of what is not urgent have numbers ahead of what a region with
	// a slow line has taken.
	Lead int
}

// DefaultConfig returns 1000 rows a transaction, a poll each 250 ms and a lead of 64 KiB.
func DefaultConfig() Config {
	return Config{Batch: 1000, Poll: 250 * time.Millisecond, Lead: 64 << 10}
}

// Validate reports every fault at once.
func (c Config) Validate() error {
	var faults []error
	if c.Batch < 1 || c.Batch > 5000 {
		faults = append(faults, fmt.Errorf("feed Batch is %d: use 1 to 5000 rows", c.Batch))
	}
	if c.Poll <= 0 || c.Poll > time.Minute {
		faults = append(faults, fmt.Errorf("feed Poll is %s: use more than zero and at most a minute", c.Poll))
	}
	if c.Lead < 1 {
		faults = append(faults, fmt.Errorf("feed Lead is %d: use at least one octet", c.Lead))
	}
	return errors.Join(faults...)
}

// Stats counts the sequencer's work.
type Stats struct {
	Steps, Rows, Failures atomic.Uint64
}

// Sequencer numbers committed changes. Any number of servers may run one: a
// region's numbers are guarded by its head. Step works without a goroutine;
// Start runs it on every wake-up and poll.
type Sequencer struct {
	cfg    Config
	runner store.Runner
	stores func(store.Tx) Store
	log    *slog.Logger
	stats  Stats

	visited atomic.Int64 // regions of the last step
	left    atomic.Bool  // the last step may have left changes without a number
	paced   time.Time    // see pace

	wake    chan struct{}
	cancel  context.CancelFunc
	done    chan struct{}
	watched bool

	step  sync.Mutex // held by Step
	ahead []waiting
	next  string // region at which reading ahead goes on

	mu      sync.Mutex
	signals map[string]chan struct{}
	seen    map[string]uint64
	leads   map[string]*lead
	soon    time.Time // of the last wake-up that WakeSoon has granted
}

const (
	// readAhead is how many batches of a region's changes are read together.
	readAhead = 10
	// readAheadOctets is how much is held of all regions together, the last one read aside:
	// a long table's rows have twenty megabytes for each region.
	readAheadOctets = 32 << 20
)

// waiting are changes of one region without a number, in their order, as they were when
// its feed ended at last. Nobody else takes them without moving that.
type waiting struct {
	region  string
	last    uint64
	changes []Change
	first   int // so many of them, the first ones, are urgent
}

// NewSequencer builds a sequencer that is not running.
func NewSequencer(cfg Config, runner store.Runner, stores func(store.Tx) Store, log *slog.Logger) *Sequencer {
	return &Sequencer{cfg: cfg, runner: runner, stores: stores, log: log, wake: make(chan struct{}, 1),
		signals: make(map[string]chan struct{}), seen: make(map[string]uint64), leads: make(map[string]*lead)}
}

// Wake asks for a step soon. It never blocks; wake-ups that come together are one.
func (s *Sequencer) Wake() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// WakeSoon is Wake for money that its accounts do not need yet. A steady stream of it gets four steps a second, and
// the first ones do not wait.
func (s *Sequencer) WakeSoon() {
	const every, burst = 250 * time.Millisecond, 5 * time.Second
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now() //meridian:wallclock
	if s.soon.After(now) {
		return // that wake-up is still to come
	}
	if earliest := now.Add(-burst); s.soon.Before(earliest) {
		s.soon = earliest
	}
	if s.soon = s.soon.Add(every); s.soon.After(now) {
		time.AfterFunc(s.soon.Sub(now), s.Wake)
	} else {
		s.Wake()
	}
}

// Watched replaces the sequencer's own polls. The caller must call Wake when any server has numbered rows, and every
// strayEvery while rows have no number. Call it before Start.
func (s *Sequencer) Watched() (strayEvery time.Duration) {
	s.watched = true
	return strayPolls * s.cfg.Poll
}

// Stats gives the counters.
func (s *Sequencer) Stats() *Stats { return &s.stats }

// Signal returns the region's wake-up channel: it holds one token when rows may
// have been numbered since it was last emptied.
func (s *Sequencer) Signal(region string) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.signal(region)
}

func (s *Sequencer) signal(region string) chan struct{} {
	c := s.signals[region]
	if c == nil {
		c = make(chan struct{}, 1)
		s.signals[region] = c
	}
	return c
}

// Step numbers at most one batch of each region that has changes waiting (of some of
// them in turn, where the changes are long; of what is not urgent no more than the region
// is about to take), signals the regions whose feed grew (here or on another server), and
// returns how many rows it numbered.
func (s *Sequencer) Step(ctx context.Context) (int, error) {
	s.step.Lock()
	defer s.step.Unlock()
	s.stats.Steps.Add(1)
	s.left.Store(len(s.ahead) > 0) // a wake-up may have been used for this step, which does not look
	if len(s.ahead) == 0 {
		if err := s.look(ctx); err != nil {
			return 0, err
		}
	}
	total := 0
	todo := s.ahead
	s.visited.Store(int64(len(todo)))
	s.ahead = nil
	for _, w := range todo {
		n, err := s.number(ctx, w)
		if err != nil {
			s.ahead = nil // what was read may not be so any more
			return total, fmt.Errorf("number the feed of region %s: %w", w.region, err)
		}
		total += n
		if n < len(w.changes) || s.Waits(w.region) {
			s.left.Store(true)
		}
		s.numbered(&w, n)
		w.first = max(w.first-n, 0)
		if w.last, w.changes = w.last+uint64(n), w.changes[n:]; n > 0 && len(w.changes) > 0 {
			s.ahead = append(s.ahead, w)
		}
	}
	s.stats.Rows.Add(uint64(total))
	_, err := s.announce(ctx)
	return total, err
}

// look reads changes that have no number yet, many at once: to find the first ones the
// database goes past all that were taken lately. It locks nothing.
func (s *Sequencer) look(ctx context.Context) error {
	regions, err := store.Read(ctx, s.runner, "feed.waiting", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return s.stores(tx).Waiting(ctx)
	})
	if err != nil {
		return fmt.Errorf("list waiting feeds: %w", err)
	}
	s.drained(regions)
	at, _ := slices.BinarySearch(regions, s.next)
	octets := 0
	for _, region := range slices.Concat(regions[at:], regions[:at]) {
		if s.next = region; octets >= readAheadOctets {
			s.left.Store(true)
			return nil
		}
		w, err := store.Read(ctx, s.runner, "feed.pending", func(ctx context.Context, tx store.Tx) (waiting, error) {
			return s.read(ctx, s.stores(tx), region)
		})
		if err != nil {
			return fmt.Errorf("read the waiting feed of region %s: %w", region, err)
		}
		for i := range w.changes {
			octets += len(w.changes[i].Body)
		}
		s.ahead = append(s.ahead, w)
	}
	return nil
}

// number gives the next batch its numbers; none when another server has numbered rows
// since they were read.
func (s *Sequencer) number(ctx context.Context, w waiting) (int, error) {
	changes := w.changes[:min(len(w.changes), s.cfg.Batch)]
	return store.Run(store.WithSnapshot(ctx), s.runner, "feed.number", func(ctx context.Context, tx store.Tx) (int, error) {
		st := s.stores(tx)
		last, err := st.Last(ctx, w.region)
		if err != nil || last != w.last || len(changes) == 0 {
			return 0, err
		}
		return len(changes), st.Number(ctx, w.region, last, changes)
	})
}

// announce signals the regions whose feed grew since it was asked last, and counts them.
func (s *Sequencer) announce(ctx context.Context) (grew int, err error) {
	heads, err := store.Read(ctx, s.runner, "feed.heads", func(ctx context.Context, tx store.Tx) ([]Head, error) {
		return s.stores(tx).Heads(ctx)
	})
	if err != nil {
		return 0, fmt.Errorf("read the feeds' heads: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range heads {
		if s.seen[h.Region] == h.Last {
			continue
		}
		s.seen[h.Region] = h.Last
		grew++
		select {
		case s.signal(h.Region) <- struct{}{}:
		default:
		}
	}
	return grew, nil
}

// Head is the newest number of a region's feed, as this server has seen it.
func (s *Sequencer) Head(region string) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen[region]
}

// Rows lists a region's numbered rows after a number, at most limit.
func (s *Sequencer) Rows(ctx context.Context, region string, after uint64, limit int) ([]feed.Row, error) {
	rows, err := store.Read(ctx, s.runner, "feed.rows", func(ctx context.Context, tx store.Tx) ([]feed.Row, error) {
		return s.stores(tx).Rows(ctx, region, after, limit)
	})
	if err == nil {
		s.taken(region, after, rows)
	}
	return rows, err
}

// Start runs the sequencer until ctx ends or Close is called.
func (s *Sequencer) Start(ctx context.Context) {
	ctx, s.cancel = context.WithCancel(ctx)
	s.done = make(chan struct{})
	go s.run(ctx)
}

// Close stops the sequencer and waits for it.
func (s *Sequencer) Close() {
	if s.cancel != nil {
		s.cancel()
		<-s.done
	}
}

// strayPolls is at how many polls without news changes are looked for that nobody was woken for:
// their server ended between commit and numbering. To find that there are none the database
// goes past all that were taken lately.
const strayPolls = 8

func (s *Sequencer) run(ctx context.Context) {
	defer close(s.done)
	poll := time.NewTicker(s.cfg.Poll)
	defer poll.Stop()
	failing := false
	for quiet := 0; ; {
		var n int
		var err error
		if quiet%strayPolls == 0 {
			n, err = s.Step(ctx)
			s.rest(ctx, n)
			if !s.left.Load() {
				s.pace(ctx, n)
				n = 0 // later changes come with their own wake-up
			}
		} else {
			n, err = s.announce(ctx)
		}
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			s.stats.Failures.Add(1)
			if !failing {
				s.log.Warn("the feed is not numbered for now; trying again", slog.Any("error", err))
			}
			failing, quiet = true, 0
		case n > 0:
			failing, quiet = false, 0
			continue // a full batch may have left more behind
		default:
			failing = false
		}
		tick := poll.C
		if s.watched && !failing {
			tick = nil
		}
		select {
		case <-ctx.Done():
			return
		case <-tick:
			if !failing {
				quiet++
			}
		case <-s.wakeUnless(failing):
			quiet = 0
		}
	}
}

// rest lets changes collect after a step that found a few for each of many regions. Each region costs several
// transactions, however few its rows, and payments all over the country would otherwise get a step each.
func (s *Sequencer) rest(ctx context.Context, numbered int) {
	const fewRegions, perRegion, longest = 3, 25 * time.Millisecond, 500 * time.Millisecond
	if regions := s.visited.Load(); regions > fewRegions && numbered < s.cfg.Batch {
		select {
		case <-ctx.Done():
		case <-time.After(min(time.Duration(regions)*perRegion, longest)):
		}
	}
}

// pace lets the changes of a steady stream share their steps, because a step costs more statements than the payment that
// has asked for it. The first steps of a stream do not wait.
func (s *Sequencer) pace(ctx context.Context, numbered int) {
	const perStep, burst = 40 * time.Millisecond, time.Second
	if numbered == 0 {
		return
	}
	now := time.Now() //meridian:wallclock
	if earliest := now.Add(-burst); s.paced.Before(earliest) {
		s.paced = earliest
	}
	s.paced = s.paced.Add(perStep)
	select {
	case <-ctx.Done():
	case <-time.After(s.paced.Sub(now)):
	}
}

// wakeUnless keeps a failing store from being asked in a tight loop: only the
// poll counts then.
func (s *Sequencer) wakeUnless(failing bool) <-chan struct{} {
	if failing {
		return nil
	}
	return s.wake
}
