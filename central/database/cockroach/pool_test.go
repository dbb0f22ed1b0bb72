package cockroach_test

import (
	"context"
	"io"
	"net"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

// mutedWriter drops everything once the number of failures has risen, as a proxy does whose server has died.
type mutedWriter struct {
	io.Writer
	born     int32
	failures *atomic.Int32
}

func (w mutedWriter) Write(p []byte) (int, error) {
	if w.failures.Load() != w.born {
		return len(p), nil
	}
	return w.Writer.Write(p)
}

func TestThePoolGivesUpASilentConnection(t *testing.T) {
	t.Parallel()
	u, err := url.Parse(testdb.Used(t))
	if err != nil {
		t.Fatal(err)
	}
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	var failures atomic.Int32
	go func(server string) {
		for {
			client, err := proxy.Accept()
			if err != nil {
				return
			}
			go func() {
				defer client.Close()
				backend, err := net.Dial("tcp", server)
				if err != nil {
					return
				}
				defer backend.Close()
				go func() { _, _ = io.Copy(client, backend); client.Close() }()
				_, _ = io.Copy(mutedWriter{backend, failures.Load(), &failures}, client)
			}()
		}
	}(u.Host)
	u.Host = proxy.Addr().String()
	db, err := cockroach.Open(t.Context(), u.String(), cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	failures.Add(1)
	time.Sleep(1100 * time.Millisecond) // the pool checks a connection that has been idle for a second
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = db.View(ctx, "test", func(ctx context.Context, tx store.Tx) error {
		_, err := cockroach.Origin(ctx, tx)
		return err
	})
	if err != nil {
		t.Errorf("a read after the server's failure: %v", err)
	}
}
