package notify

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/internal/send"
	"meridian/internal/send/mail"
)

const (
	// readFor is how long messages that were read ahead stay valid. New settings and urgent messages wait for no longer.
	readFor = 2 * time.Second
	// gatherFor is how long outcomes wait for others, to share a transaction.
	gatherFor = 250 * time.Millisecond
	// verdictAfter is how long a failure waits for the other messages in flight. One slow reply must not stop the queue.
	verdictAfter = send.DefaultTimeout
)

// sender delivers the queue of one channel through a sliding window. It reads ahead without a lease, and leases a message
// only when it starts to send it. A crash therefore leaves at most one window of messages unconfirmed.
type sender struct {
	*Service
	window      window
	connections mail.Pool

	channel  *channel
	readAt   time.Time
	waiting  []*delivery
	inFlight map[messageID]bool
	results  chan *delivery
	finished []*delivery // not yet recorded
	round    round       // of finished
}

// drain delivers due messages until none is left or the channel pauses.
func (x *sender) drain(ctx context.Context, c *channel) (err error) {
	if c.name == SMS && (!c.Enabled || !c.usesSMPP()) {
		x.smsc.close()
	}
	defer x.connections.Close()
	x.channel, x.waiting, x.inFlight, x.results = c, nil, map[messageID]bool{}, make(chan *delivery)
	for more := true; more && err == nil && ctx.Err() == nil; {
		more, err = x.step(ctx)
	}
	return errors.Join(err, x.finish(ctx, nil))
}

func (x *sender) step(ctx context.Context) (more bool, _ error) {
	if len(x.waiting) == 0 || time.Since(x.readAt) > readFor { //meridian:wallclock
		if err := x.readAhead(ctx); err != nil {
			return false, err
		}
	}
	if len(x.waiting)+len(x.inFlight) == 0 {
		return false, nil
	}
	next := x.next()
	if err := x.exchange(ctx, next); err != nil {
		return false, err
	}
	if len(x.inFlight) > 0 || len(next) == 0 {
		x.gather()
	}
	if x.round.problem == "" {
		return true, nil
	}
	// The other messages in flight show whether the channel is down, or only overloaded.
	if slices.ContainsFunc(x.finished, func(d *delivery) bool { return d.outcome.state == Queued }) {
		x.window.shrink()
	}
	x.waiting = nil
	return true, x.finish(ctx, time.After(verdictAfter))
}

// readAhead reads the channel's settings and its next messages. Only the roster's first server takes any, so the window
// and the rate limit hold for the whole centre. Every server binds to the SMSC, for codes and replies.
func (x *sender) readAhead(ctx context.Context) error {
	var paused bool
	x.readAt = time.Now() //meridian:wallclock
	err := x.env.DB.View(ctx, "notify.due", func(ctx context.Context, tx store.Tx) error {
		stored, err := x.storedChannels(ctx, tx)
		c := stored[x.channel.name]
		if x.waiting, paused = nil, true; c == nil {
			return err
		}
		x.channel, c.connections = c, &x.connections
		h, err := loadHealth(ctx, tx, c.name)
		if paused = c.Enabled && h.paused(x.env.Now()); err != nil || paused || !x.env.Roster.First() {
			return err
		}
		rows, err := x.due(ctx, tx, c, max(4*x.window.size(c), 100))
		if err != nil {
			return err
		}
		rows = slices.DeleteFunc(rows, func(r row) bool { return x.inFlight[r.id()] })
		x.waiting, err = x.deliveries(ctx, tx, c, h, rows)
		x.addDocuments(ctx, tx, x.waiting)
		return err
	})
	if c := x.channel; err == nil && !paused && c.Enabled && c.usesSMPP() {
		var fresh bool
		if fresh, c.unbound = x.bind(ctx, c); ctx.Err() == nil && len(x.waiting) == 0 && (fresh || c.unbound != nil) {
			x.round = x.round.and(c.roundOf(&letter{}, c.unbound))
		}
	}
	return err
}

// next takes the messages that the window and the rate limit allow. Withheld ones count against neither.
func (x *sender) next() []*delivery {
	free, limiter, n := x.window.size(x.channel)-len(x.inFlight), x.rates.of(x.channel), 0
	for ; n < len(x.waiting); n++ {
		if x.waiting[n].outcome.state != "" {
			continue
		}
		if free <= 0 || !limiter.Allow() {
			break
		}
		free--
	}
	next := x.waiting[:n]
	x.waiting = x.waiting[n:]
	return next
}

// exchange records the finished messages and leases the next ones in one transaction, also while the server stops.
// It then starts to send them.
func (x *sender) exchange(ctx context.Context, next []*delivery) error {
	if len(x.finished)+len(next) == 0 && x.round == (round{}) {
		return nil
	}
	write, cancel := context.WithTimeout(store.WithSnapshot(context.WithoutCancel(ctx)), 10*time.Second)
	defer cancel()
	leased, err := store.Run(write, x.env.DB, "notify.exchange", func(ctx context.Context, tx store.Tx) ([]*delivery, error) {
		if err := x.record(ctx, tx, x.finished); err != nil {
			return nil, err
		}
		if err := x.recordRound(ctx, tx, x.channel, x.round); err != nil {
			return nil, err
		}
		return x.claim(ctx, tx, next)
	})
	if err != nil {
		return err
	}
	x.finished, x.round = nil, round{}
	for _, d := range leased {
		if d.outcome.state != "" {
			x.finished = append(x.finished, d)
			continue
		}
		x.inFlight[d.id()] = true
		go x.send(ctx, x.channel, d)
	}
	return nil
}

// stopGrace is how long messages in flight may still take when the server stops.
const stopGrace = 2 * time.Second

func (x *sender) send(server context.Context, c *channel, d *delivery) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(server))
	defer cancel()
	defer context.AfterFunc(server, func() { time.AfterFunc(stopGrace, cancel) })()
	d.Attempts++
	d.outcome, d.round = x.attempt(ctx, c, d)
	if ctx.Err() != nil { // not the channel's failure
		d.round = round{}
	}
	x.results <- d
}

// gather waits until half of the window has finished, but not for long.
func (x *sender) gather() {
	timeout := time.After(gatherFor)
	for 2*len(x.finished) < x.window.size(x.channel) {
		select {
		case d := <-x.results:
			if x.note(d); len(x.inFlight) == 0 {
				return
			}
		case <-timeout:
			return
		}
	}
}

func (x *sender) note(d *delivery) {
	delete(x.inFlight, d.id())
	x.finished, x.round = append(x.finished, d), x.round.and(d.round)
	if d.round.worked {
		x.window.grow(x.channel)
	}
}

// finish waits for all messages in flight or for the timeout, which may be nil, and records those that have finished.
func (x *sender) finish(ctx context.Context, timeout <-chan time.Time) error {
	for len(x.inFlight) > 0 {
		select {
		case d := <-x.results:
			x.note(d)
		case <-timeout:
			return x.exchange(ctx, nil)
		}
	}
	return x.exchange(ctx, nil)
}
