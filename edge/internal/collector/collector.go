// Package collector takes NetFlow v5, v9 and IPFIX from the registered exporters, adds the flows up by subscriber and
// class, and proposes the sums.
//
// Three goroutines work in a row. The first reads the socket into a queue. The second decodes the queue every few
// seconds, with a table of address holders that is newer than the datagrams, and owns all that is known of the devices.
// The third proposes the batches of one round, one command after the other.
package collector

import (
	"context"
	"crypto/rand"
	"hash/maphash"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/setting/flowrule"
)

// Log is the region's log. *store.Store is one.
type Log interface {
	View(fn func(*fsm.State))
	Do(ctx context.Context, c command.Command) (command.Result, error)
}

// Config is the collector of one node.
type Config struct {
	Node      string
	Addr      netip.AddrPort // opened while the region has an exporter
	StateFile string         // keeps templates and sequence numbers over a restart
	Step      time.Duration  // least time between two readings of the queue
	Round     time.Duration  // between two batches of a device
	Sandbox   bool

	Log    Log
	Time   func(wall time.Time) time.Time // region time at an instant of the machine's clock
	Ready  func(context.Context) error    // why the replica cannot say who has an address
	Logger *slog.Logger
}

// Collector collects the flows of one node. New, Start, Close.
type Collector struct {
	cfg Config
	run string

	routes atomic.Pointer[routes]
	queue  queue
	reader sync.WaitGroup

	// Of the goroutine that decodes.
	conn          *net.UDPConn
	registry      uint64
	level         uint64 // the region's feature level
	exporterCache *settings.Cache[flowrule.Exporter]
	tableCache    *settings.Cache[flowrule.Table]
	exporters     map[string]*exporter // by NAS
	classes       classes
	holders       *fsm.Holders
	holdings      []fsm.Holding // of that table, whose memory the next one takes
	building      time.Duration // that the last table took
	blocks        blocks
	aside         []*device // that have sides
	sides         int
	spareSides    *sides // emptied, for reuse
	seen          recent
	parsed        parsed
	earlyBytes    int
	sums          int       // in the open batches
	opened        time.Time // when the first of them began; zero if there is none
	inFlight      chan *round
	saved         savedState
	dirty         bool

	number uint64 // of the last command; of the goroutine that proposes

	mu     sync.Mutex
	status Status

	stop   chan struct{}
	cancel context.CancelFunc
	worker sync.WaitGroup
}

// New returns a collector that has no port open yet.
func New(cfg Config) *Collector {
	c := &Collector{cfg: cfg, run: cfg.Node + "." + rand.Text(), stop: make(chan struct{}), exporters: map[string]*exporter{},
		exporterCache: settings.NewCache[flowrule.Exporter](flowrule.KindExporter), tableCache: settings.NewCache[flowrule.Table](flowrule.KindTable)}
	c.queue.filling, c.seen.seed = make(chan struct{}, 1), maphash.MakeSeed()
	c.routes.Store(&routes{})
	c.load()
	return c
}

// Start collects until Close, or until ctx ends, which loses the open batches.
func (c *Collector) Start(ctx context.Context) {
	ctx, c.cancel = context.WithCancel(ctx)
	c.worker.Go(func() { c.work(ctx) })
}

// Close proposes the open batches for at most the given time, and stops.
func (c *Collector) Close(within time.Duration) {
	if c.cancel == nil {
		return
	}
	close(c.stop)
	limit := time.AfterFunc(within, c.cancel)
	c.worker.Wait()
	limit.Stop()
	c.cancel()
}

const (
	buildShare = 20 // the table of holders takes at most this part of the time
	longStep   = 30 * time.Second
)

func (c *Collector) work(ctx context.Context) {
	defer c.unlisten()
	for {
		c.refresh()
		c.listen()
		c.step(ctx)
		if c.inFlight == nil && !c.opened.IsZero() && time.Since(c.opened) >= c.cfg.Round { //meridian:wallclock
			c.propose(ctx)
		}
		c.save()
		c.publish()
		select {
		case <-time.After(min(max(c.cfg.Step, buildShare*c.building), longStep)):
		case <-c.queue.filling:
		case r := <-c.inFlight:
			c.finish(r)
		case <-c.stop:
			c.unlisten()
			c.flush(ctx)
			return
		case <-ctx.Done():
			return
		}
	}
}

// step decodes what has arrived. While the replica is behind, it stays in the queue.
func (c *Collector) step(ctx context.Context) {
	if len(c.exporters) == 0 {
		c.queue.take()
		c.holders, c.holdings, c.spareSides, c.building = nil, nil, nil, 0
		return
	}
	if c.cfg.Ready(ctx) != nil {
		return
	}
	if arrived, chunks := c.queue.take(); len(arrived) > 0 {
		c.findHolders()
		c.readMarks()
		for i := range arrived {
			c.decode(&arrived[i])
		}
		c.queue.recycle(chunks)
		c.addSides()
	}
	c.expire(time.Now()) //meridian:wallclock
}

func (c *Collector) findHolders() {
	began := time.Now() //meridian:wallclock
	list := c.holdings[:0]
	for cursor, more := uint64(0), true; more; more = cursor != 0 {
		c.cfg.Log.View(func(s *fsm.State) { list, cursor = s.Holdings(list, cursor) })
	}
	c.blocks.fill(list)
	c.holdings, c.holders = list, fsm.NewHolders(list)
	c.building = time.Since(began) //meridian:wallclock
}

// flush proposes all that has arrived, and waits for the results.
func (c *Collector) flush(ctx context.Context) {
	c.step(ctx)
	if c.inFlight != nil {
		c.finish(<-c.inFlight)
	}
	if !c.opened.IsZero() {
		c.propose(ctx)
		c.finish(<-c.inFlight)
	}
	c.save()
	c.publish()
}
