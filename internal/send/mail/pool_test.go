package mail_test

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/internal/send/mail"
	"meridian/internal/send/mail/mailtest"
)

// limited stands before a server, and refuses connections beyond a number as Postfix does. The others wait for
// the first refusal.
func limited(t *testing.T, server string, most int64) (address string, open *atomic.Int64) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	open = new(atomic.Int64)
	refusal, refused := context.WithCancel(t.Context())
	t.Cleanup(refused)
	pass := func(client net.Conn) {
		defer func() { _ = client.Close() }()
		defer open.Add(-1)
		if open.Add(1) > most {
			_, _ = io.WriteString(client, "421 4.7.0 Error: too many connections\r\n")
			refused()
			return
		}
		<-refusal.Done()
		if to, err := new(net.Dialer).DialContext(t.Context(), "tcp", server); err == nil {
			go func() { _, _ = io.Copy(to, client); _ = to.Close() }()
			_, _ = io.Copy(client, to)
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go pass(client)
		}
	}()
	return listener.Addr().String(), open
}

func TestThePoolKeepsBelowTheServersLimit(t *testing.T) {
	const most, senders, each = 4, 12, 5
	s := mailtest.Start(t)
	c, m := config(s), mail.Message{To: []string{"anna@example.org"}, Text: "x"}
	address, open := limited(t, s.Addr, most)
	c.Server = address
	var pool mail.Pool
	defer pool.Close()
	var wg sync.WaitGroup
	for range senders {
		wg.Go(func() {
			for range each {
				if err := pool.Send(t.Context(), c, m); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	for start := time.Now(); open.Load() >= most && time.Since(start) < time.Minute; {
		time.Sleep(time.Millisecond) // closed connections are counted a moment later
	}
	if got := len(s.Messages()); got != senders*each || open.Load() >= most {
		t.Errorf("%d messages arrived, and %d connections are open", got, open.Load())
	}
	if err := mail.Send(t.Context(), c, m); err != nil {
		t.Errorf("a message outside the pool: %v", err)
	}
}
