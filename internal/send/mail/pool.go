package mail

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/textproto"
	"sync"
	"time"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"meridian/internal/send"
)

const (
	// maxUses is how many messages go over one connection. Many servers end a connection after 100.
	maxUses     = 100
	quitTimeout = time.Second
	// ceilingLife is how long the pool keeps to the number of connections that a server has allowed.
	ceilingLife = time.Hour
)

// Pool keeps connections open between messages. It is safe for concurrent use. A nil Pool keeps none.
type Pool struct {
	mu   sync.Mutex
	idle []*connection

	open        int // connections, idle or not
	dialling    int
	ceiling     int // of both together, until ceilingEnds
	ceilingEnds time.Time
	changed     chan struct{} // closed when a connection becomes idle or ends
}

type connection struct {
	config Config
	client *gomail.Client
	smtp   *smtp.Client
	abort  context.CancelFunc // closes the socket
	uses   int
}

// Send delivers a message over an idle connection, or over a new one.
func (p *Pool) Send(ctx context.Context, c Config, m Message) error {
	if p == nil {
		return Send(ctx, c, m)
	}
	if err := c.Validate(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	expire := func() { cancel(context.DeadlineExceeded) }
	limit := &timeLimit{timer: time.AfterFunc(cmp.Or(c.Timeout, send.DefaultTimeout), expire)}
	defer limit.timer.Stop()
	msg, err := compose(c, m, limit)
	if err != nil {
		return fmt.Errorf("%w: %w", send.ErrRejected, err)
	}
	for reuse := true; ; reuse = false {
		conn, err := p.connect(ctx, c, reuse)
		if err != nil {
			return explain(c, m, cmp.Or(context.Cause(ctx), err))
		}
		limit.conn = conn
		used := conn.uses > 0
		if err = p.sendOver(ctx, conn, msg); err == nil {
			return nil
		} else if !used || !wornOut(err) {
			return explain(c, m, err)
		}
	}
}

// connect returns an idle connection or a new one. If the server allows no more, it waits for one of the others.
func (p *Pool) connect(ctx context.Context, c Config, reuse bool) (*connection, error) {
	for {
		conn, wait := p.take(c, reuse)
		if conn != nil {
			return conn, nil
		}
		if wait == nil {
			conn, err := dial(ctx, c)
			if !p.dialled(err) {
				return conn, err
			}
			continue
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// dialled counts the result of a dial, and reports whether the server has refused it as one too many. The pool then
// keeps one fewer than it has, which leaves room for a message outside the pool.
func (p *Pool) dialled(err error) (tooMany bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer p.notify()
	if p.dialling--; err == nil {
		p.open++
		return false
	}
	others := p.open + p.dialling
	if reply, ok := errors.AsType[*textproto.Error](err); !ok || reply.Code != 421 || others == 0 {
		return false
	}
	if !p.limited() || others <= p.ceiling {
		p.ceiling, p.ceilingEnds = max(others-1, 1), time.Now().Add(ceilingLife)
	}
	return true
}

func (p *Pool) limited() bool { return time.Now().Before(p.ceilingEnds) }

// notify wakes those who wait for a connection. The caller holds the lock.
func (p *Pool) notify() {
	if p.changed != nil {
		close(p.changed)
		p.changed = nil
	}
}

// wornOut reports whether a used connection failed before the message began, so that a new one may be tried.
func wornOut(err error) bool {
	failure, ok := errors.AsType[*gomail.SendError](err)
	return ok && (failure.Reason == gomail.ErrConnCheck || failure.Reason == gomail.ErrSMTPMailFrom)
}

func dial(ctx context.Context, c Config) (*connection, error) {
	life, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, abort)()
	conn := &connection{config: c, abort: abort}
	var err error
	if conn.client, err = c.client(life); err == nil {
		conn.smtp, err = conn.client.DialToSMTPClientWithContext(ctx)
	}
	if err != nil {
		abort()
		return nil, err
	}
	return conn, nil
}

// sendOver sends a message, and then keeps or closes the connection.
func (p *Pool) sendOver(ctx context.Context, conn *connection, msg *gomail.Msg) error {
	stop := context.AfterFunc(ctx, conn.abort)
	err := conn.client.SendWithSMTPClient(conn.smtp, msg)
	conn.uses++
	sound := stop() && err == nil && conn.uses < maxUses
	p.mu.Lock()
	keep := sound && (!p.limited() || p.open <= p.ceiling)
	if keep {
		p.idle = append(p.idle, conn)
	} else {
		p.open--
	}
	p.mu.Unlock()
	if !keep {
		conn.quit()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notify()
	return err
}

// take returns an idle connection with these settings, and drops those with others. Without one, the caller dials,
// unless it gets a channel to wait for. Unless reuse is set, it prefers a new connection.
func (p *Pool) take(c Config, reuse bool) (_ *connection, wait <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	full := func() bool { return p.limited() && p.open+p.dialling >= p.ceiling }
	for len(p.idle) > 0 && (reuse || full()) {
		conn := p.idle[0]
		p.idle = p.idle[1:]
		if conn.config == c {
			return conn, nil
		}
		conn.abort()
		p.open, p.ceilingEnds = p.open-1, time.Time{}
	}
	if !full() {
		p.dialling++
		return nil, nil
	}
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	return nil, p.changed
}

func (c *connection) quit() {
	defer c.abort()
	defer time.AfterFunc(quitTimeout, c.abort).Stop()
	_ = c.client.CloseWithSMTPClient(c.smtp) // an error at QUIT changes nothing
}

// Close ends the idle connections. The pool can be used again.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	var wg sync.WaitGroup
	for _, conn := range p.idle {
		wg.Go(conn.quit)
	}
	wg.Wait()
	p.open, p.idle = p.open-len(p.idle), nil
}
