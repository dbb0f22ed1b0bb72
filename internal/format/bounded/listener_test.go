package bounded

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
)

func TestOneAddressCannotTakeAllConnections(t *testing.T) {
	plain, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	var refused atomic.Uint64
	l := PerAddress(plain, 2, &refused, netip.MustParsePrefix("127.0.0.9/32"))
	dial := func(from string) net.Conn {
		c, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}).DialContext(t.Context(), "tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	admitted := func(from string) net.Conn {
		client := dial(from)
		c, err := l.Accept()
		if err != nil || c.RemoteAddr().String() != client.LocalAddr().String() {
			t.Fatalf("from %s: accepted %v, %v", from, c, err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	first := admitted("127.0.0.2")
	admitted("127.0.0.2")
	third := dial("127.0.0.2")
	admitted("127.0.0.3")
	if _, err := third.Read(make([]byte, 1)); !errors.Is(err, io.EOF) || refused.Load() != 1 {
		t.Errorf("the third connection read %v, and %d were refused", err, refused.Load())
	}
	first.Close()
	admitted("127.0.0.2")
	for range 3 {
		admitted("127.0.0.9")
	}
}

func TestAnIPv6CustomerIsOneSource(t *testing.T) {
	for ip, want := range map[string]string{"2001:db8:1:2:3::4": "2001:db8:1:2::/64", "::ffff:192.0.2.7": "192.0.2.7/32"} {
		if got := Source(&net.TCPAddr{IP: net.ParseIP(ip)}).String(); got != want {
			t.Errorf("%s counts as %s, want %s", ip, got, want)
		}
	}
}
