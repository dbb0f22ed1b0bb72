package proxy

import (
	"context"
	"errors"
	"hash/maphash"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/hidden"
)

// Limits of a Copier.
const (
	// CopyTimeout is the Config.Timeout for its pool.
	CopyTimeout = 2 * time.Second
	// CopyLife is how long it tries to deliver a request.
	CopyLife = time.Minute
	// CopiesWaiting is how many requests may wait.
	CopiesWaiting = 32768

	copyLanes = 128 // requests in flight
	copyPause = time.Second
)

// CopyCounts counts a Copier's requests. Its successor may go on with them.
type CopyCounts struct{ Delivered, Lost atomic.Uint64 }

// Copier sends copies of accounting requests to a pool, and makes nobody wait for it. The requests of one subscriber keep
// their order, because a late Stop would take the next session's address from a firewall.
type Copier struct {
	pool   *Pool
	counts *CopyCounts
	life   time.Duration
	seed   maphash.Seed
	stop   context.CancelFunc
	wait   sync.WaitGroup

	mu      sync.Mutex
	closed  bool
	waiting int
	lanes   [copyLanes]lane
}

type lane struct {
	queue []copied
	wake  chan struct{}
}

type copied struct {
	attributes attr.List
	source     netip.Addr
	received   time.Time
}

// NewCopier starts a Copier that works until ctx ends or it is closed. With a nil pool it counts every request as lost.
func NewCopier(ctx context.Context, pool *Pool, counts *CopyCounts) *Copier {
	c := &Copier{pool: pool, counts: counts, life: CopyLife, seed: maphash.MakeSeed(), closed: pool == nil}
	ctx, c.stop = context.WithCancel(ctx)
	for i := 0; i < copyLanes && pool != nil; i++ {
		l := &c.lanes[i]
		l.wake = make(chan struct{}, 1)
		c.wait.Go(func() { c.work(ctx, l) })
	}
	return c
}

// Add queues a copy, or counts it as lost.
func (c *Copier) Add(req *radius.Request) {
	who := req.Attributes.Bytes(attr.UserName)
	if len(who) == 0 {
		who = req.Attributes.Bytes(attr.AcctSessionID)
	}
	l := &c.lanes[maphash.Bytes(c.seed, who)%copyLanes]
	// RFC 2866 forbids passwords in accounting, and a NAS that sends them all the same must not give them away.
	x := copied{hidden.Without(req.Attributes, attr.UserPassword, attr.CHAPPassword), req.Source.Addr(), req.Received}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || c.waiting >= CopiesWaiting {
		c.counts.Lost.Add(1)
		return
	}
	l.queue = append(l.queue, x)
	c.waiting++
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

func (c *Copier) take(l *lane) (x copied, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(l.queue) == 0 {
		l.queue = nil
		return x, false
	}
	x, l.queue[0] = l.queue[0], copied{}
	l.queue = l.queue[1:]
	c.waiting--
	return x, true
}

func (c *Copier) work(ctx context.Context, l *lane) {
	for ctx.Err() == nil {
		x, ok := c.take(l)
		switch {
		case !ok:
			select {
			case <-l.wake:
			case <-ctx.Done():
			}
		case c.deliver(ctx, x):
			c.counts.Delivered.Add(1)
		default:
			c.counts.Lost.Add(1)
		}
	}
}

func (c *Copier) deliver(ctx context.Context, x copied) bool {
	for time.Since(x.received) < c.life {
		req := Request{Code: radius.CodeAccountingRequest, Attributes: delayed(x.attributes, time.Since(x.received)), Source: x.source}
		if _, err := c.pool.Forward(ctx, req); !errors.Is(err, ErrNoReply) {
			return err == nil
		}
		select {
		case <-time.After(copyPause): // a closed port fails at once
		case <-ctx.Done():
			return false
		}
	}
	return false
}

// delayed adds the time that a copy has waited to its Acct-Delay-Time (RFC 2866 section 5.2).
func delayed(l attr.List, by time.Duration) attr.List {
	if by < time.Second {
		return l
	}
	delay, _ := l.Uint32(attr.AcctDelayTime)
	delay += uint32(by / time.Second) //nolint:gosec // at most CopyLife
	return append(hidden.Without(l, attr.AcctDelayTime),
		byte(attr.AcctDelayTime), 6, byte(delay>>24), byte(delay>>16), byte(delay>>8), byte(delay))
}

// Counts returns the counters that the Copier was given.
func (c *Copier) Counts() *CopyCounts { return c.counts }

// Waiting is how many copies are not sent yet.
func (c *Copier) Waiting() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.waiting
}

// Problem says why the last attempt failed, or is empty.
func (c *Copier) Problem() string {
	if c.pool == nil {
		return ""
	}
	ports := c.pool.Stats()
	return ports[len(ports)-1].Problem
}

// Close ends the Copier, and counts what still waits as lost. It may be called again.
func (c *Copier) Close() {
	c.stop()
	c.wait.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counts.Lost.Add(uint64(c.waiting)) //nolint:gosec // not negative
	c.closed, c.waiting = true, 0
	for i := range c.lanes {
		c.lanes[i].queue = nil
	}
}
