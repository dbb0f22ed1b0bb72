package mail

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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
)

// Pool keeps connections open between messages. It is safe for concurrent use. A nil Pool keeps none.
type Pool struct {
	mu   sync.Mutex
	idle []*connection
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
	msg, err := compose(c, m)
	if err != nil {
		return fmt.Errorf("%w: %w", send.ErrRejected, err)
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, send.DefaultTimeout))
	defer cancel()
	conn := p.take(c)
	if conn != nil {
		err = p.sendOver(ctx, conn, msg)
	}
	if conn == nil || wornOut(err) {
		if conn, err = dial(ctx, c); err == nil {
			err = p.sendOver(ctx, conn, msg)
		}
	}
	if err != nil {
		return explain(c, m, err)
	}
	return nil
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
	if !stop() || err != nil || conn.uses >= maxUses {
		conn.quit()
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, conn)
	return nil
}

// take returns an idle connection with these settings, or nil. It drops those with other settings.
func (p *Pool) take(c Config) *connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.idle) > 0 {
		conn := p.idle[0]
		p.idle = p.idle[1:]
		if conn.config == c {
			return conn
		}
		conn.abort()
	}
	return nil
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
	p.idle = nil
}
