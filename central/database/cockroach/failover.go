package cockroach

import (
	"net"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sys/unix"
)

// silenceLimit is how long a database host may stay silent before its connections are given up.
// A machine that loses power closes none, and the kernel's default would wait for 15 minutes.
const silenceLimit = 20 * time.Second

// prepareFailover makes a pool follow a promoted standby: of several hosts it uses the one that
// takes writes, unless the URL says otherwise, and it notices a host that has gone silent.
func prepareFailover(c *pgconn.Config, url string) {
	if severalHosts(c) && c.ValidateConnect == nil && !strings.Contains(url, "target_session_attrs") {
		c.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	}
	dialer := net.Dialer{
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: silenceLimit / 4, Interval: silenceLimit / 4, Count: 3},
		Control:         limitSilence,
	}
	c.DialFunc = dialer.DialContext
}

// severalHosts ignores the fallbacks that only try the same host without TLS.
func severalHosts(c *pgconn.Config) bool {
	for _, f := range c.Fallbacks {
		if f.Host != c.Host || f.Port != c.Port {
			return true
		}
	}
	return false
}

// limitSilence bounds the wait for sent data to be acknowledged, which keep-alives do not cover.
func limitSilence(network, _ string, conn syscall.RawConn) (err error) {
	if !strings.HasPrefix(network, "tcp") {
		return nil
	}
	if failed := conn.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(silenceLimit.Milliseconds())) //nolint:gosec // a descriptor fits
	}); failed != nil {
		return failed
	}
	return err
}

// leaveStandby drops the connections to a host that has become read-only, so that the next ones
// look for the primary.
func (db *DB) leaveStandby(err error) {
	if sqlState(err) == codeReadOnly && db.severalHosts {
		db.pool.Reset()
	}
}
