// Package loopback finds addresses for the servers of tests.
//
// It does not hold them: who gets an address listens on it.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// Ports below those that Linux gives to sockets that name none (32768 on, see
// ip_local_port_range): such a socket of any process, bound to all addresses, would
// otherwise take a port between the search and its use.
const firstPort, lastPort = 20000, 32767

// Free is an address, host:port, where neither a TCP nor a UDP server listens, on a
// loopback IP of its own.
func Free(t testing.TB) string {
	t.Helper()
	var err error
	for range 20 {
		addr := fmt.Sprintf("127.%d.%d.%d:%d", 64+rand.N(128), rand.N(256), 1+rand.N(254), firstPort+rand.N(lastPort-firstPort+1))
		if err = try(addr); err == nil {
			return addr
		}
	}
	t.Fatalf("no free loopback address in 20 attempts: %v", err)
	return ""
}

func try(addr string) error {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	defer l.Close()
	p, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	return p.Close()
}
