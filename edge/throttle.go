package edge

import (
	"crypto/sha256"
	"fmt"
	"net/netip"
	"sync"
	"time"
)

const (
	// An address is throttled once it has failed failuresAllowed times, until it has not failed for failureWindow.
	failuresAllowed = 20
	failureWindow   = time.Minute
	// failuresAlarming failures from all addresses within failureWindow raise the alarm too.
	failuresAlarming = 100
	// throttleDelay is how long a request from a throttled address waits before its secret is checked.
	throttleDelay = time.Second
	// throttleSize bounds the addresses and the secrets that are remembered. Further addresses count as one.
	throttleSize = 10_000
)

// throttle slows down addresses that keep sending wrong secrets. It never refuses a right one, so nobody can lock a
// user out, not even from the user's own address. The zero value is ready.
type throttle struct {
	mu        sync.Mutex
	addresses map[netip.Prefix]failures
	proven    map[[sha256.Size]byte]struct{} // hashes of secrets that have worked: they never wait
	swept     time.Time                      // when addresses was last cleaned
	recent    int                            // failures since swept
	alarming  int                            // failures since the alarm last looked that are worth an alarm
}

type failures struct {
	count int
	last  time.Time
}

// sourceOf groups IPv6 addresses by their /64, which one host commonly has for itself.
func sourceOf(remoteAddr string) netip.Prefix {
	ap, _ := netip.ParseAddrPort(remoteAddr) // all unreadable addresses count as one
	addr := ap.Addr().Unmap()
	source, _ := addr.Prefix(min(addr.BitLen(), 64))
	return source
}

// slotOf returns the key under which a source is counted.
func (t *throttle) slotOf(source netip.Prefix) netip.Prefix {
	if _, known := t.addresses[source]; !known && len(t.addresses) >= throttleSize {
		return netip.Prefix{}
	}
	return source
}

// waits reports whether a request must wait before its secret is checked.
func (t *throttle) waits(source netip.Prefix, secret [sha256.Size]byte, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, proven := t.proven[secret]
	f := t.addresses[t.slotOf(source)]
	return !proven && f.count >= failuresAllowed && now.Sub(f.last) < failureWindow
}

func (t *throttle) succeeded(secret [sha256.Size]byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.proven == nil || len(t.proven) >= throttleSize {
		t.proven = map[[sha256.Size]byte]struct{}{}
	}
	t.proven[secret] = struct{}{}
}

// failed counts a wrong secret. It returns the failures of the source in a row, and whether this one should be logged:
// a flood must not fill the disk.
func (t *throttle) failed(source netip.Prefix, secret [sha256.Size]byte, now time.Time) (count int, log bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.proven, secret)
	if now.Sub(t.swept) >= failureWindow {
		kept := map[netip.Prefix]failures{}
		for key, f := range t.addresses {
			if now.Sub(f.last) < failureWindow {
				kept[key] = f
			}
		}
		t.addresses, t.swept, t.recent = kept, now, 0
	}
	key := t.slotOf(source)
	f := t.addresses[key]
	if now.Sub(f.last) >= failureWindow {
		f.count = 0
	}
	f.count, f.last = f.count+1, now
	t.addresses[key] = f
	t.recent++
	if f.count >= failuresAllowed || t.recent >= failuresAlarming {
		t.alarming = max(t.recent, f.count)
	}
	return f.count, f.count <= failuresAllowed && t.recent <= failuresAlarming || t.recent%failuresAlarming == 0
}

// problem is the alarm's look. The status page is public, so only the log names addresses.
func (t *throttle) problem() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	count := t.alarming
	if t.alarming = 0; count == 0 {
		return nil
	}
	return fmt.Errorf("%d recent sign-ins or tokens were wrong: the log names the addresses", count)
}
