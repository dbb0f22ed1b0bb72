package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"net/textproto"
	"sync/atomic"
	"time"
)

// relay is an SMTP server that takes a fixed time for each message, and only counts it.
type relay struct {
	net.Listener
	delay    time.Duration
	messages atomic.Int64
}

func startRelay(ctx context.Context, delay time.Duration) (*relay, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	r := &relay{Listener: listener, delay: delay}
	go func() {
		for conn, err := r.Accept(); err == nil; conn, err = r.Accept() {
			go r.serve(textproto.NewConn(conn))
		}
	}()
	return r, nil
}

func (r *relay) serve(conn *textproto.Conn) {
	defer func() { _ = conn.Close() }() // the client has gone
	for reply := "220 ready"; conn.PrintfLine("%s", reply) == nil; {
		command, err := conn.ReadLine()
		switch reply = "250 ok"; {
		case err != nil:
			return
		case command == "QUIT":
			reply = "221 bye"
		case command == "DATA" && conn.PrintfLine("354 go ahead") == nil:
			if _, err := io.Copy(io.Discard, conn.DotReader()); err != nil {
				return
			}
			time.Sleep(r.delay)
			r.messages.Add(1)
		}
	}
}

func (g *growth) setMail(ctx context.Context, on bool) error {
	if g.relay == nil {
		return nil
	}
	_, err := g.Centre.Send(ctx, "/v1/notification-channels/email", rand.Text(),
		map[string]any{"enabled": on, "server": g.relay.Addr().String(), "security": "none", "from": "billing@telecom.example"})
	return err
}

// mailFor is how long the mail is timed. The rest is then dropped, because a million take more than half an hour.
const mailFor = 30 * time.Second

func (g *growth) mail(ctx context.Context) (int, error) {
	want := g.invoices - len(g.members(g.hasLeft)) // those who joined in their place have no address
	began, before := time.Now(), g.relay.messages.Load()
	err := g.until(ctx, func() (bool, error) {
		return g.relay.messages.Load() >= int64(want) || time.Since(began) > mailFor, nil
	})
	if err == nil && g.relay.messages.Load() == 0 {
		err = errors.New("the relay has got no message: see the centre's log")
	}
	return int(g.relay.messages.Load() - before), err
}
