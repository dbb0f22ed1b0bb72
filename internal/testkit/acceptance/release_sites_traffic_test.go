//go:build release

package acceptance

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/radius/attr"
	"meridian/radius/radtest"
)

const siteLines = 16

// dialling is a router whose prepaid lines log in, use one megabyte and log out, again and again.
type dialling struct {
	t    *testing.T
	nas  *radtest.NAS
	over atomic.Bool
	wg   sync.WaitGroup

	mu       sync.Mutex
	sessions [siteLines]int // whose Stop was acknowledged
	accepted time.Time      // the last login
	pause    time.Duration  // the longest between two accepted logins
	slowest  time.Duration  // of all requests, with their repeats
}

// dial gives each server a second, and then tries the next.
func dial(router *host, servers []string) *dialling {
	cfg := radtest.DefaultNASConfig()
	cfg.Identifier, cfg.Addr, cfg.Secret = "nas1", netip.MustParseAddr("10.0.0.1"), []byte("my-radius-secret")
	cfg.Tries, cfg.Rounds = 1, 20
	for _, s := range servers {
		cfg.Auth = append(cfg.Auth, netip.MustParseAddrPort(s+":1812"))
		cfg.Acct = append(cfg.Acct, netip.MustParseAddrPort(s+":1813"))
	}
	d := &dialling{t: router.t, accepted: time.Now()}
	router.inside(func() (err error) {
		if d.nas, err = radtest.NewNAS(cfg, slog.New(slog.DiscardHandler)); err != nil {
			return err
		}
		return d.nas.Start(context.Background())
	})
	d.t.Cleanup(d.stop)
	for line := range siteLines {
		d.wg.Go(func() {
			time.Sleep(time.Duration(line) * time.Second / siteLines)
			for !d.over.Load() {
				if err := d.session(d.t.Context(), line); err != nil {
					d.t.Errorf("line%d: %v", line, err)
					return
				}
			}
		})
	}
	return d
}

func (d *dialling) session(ctx context.Context, line int) error {
	began := time.Now()
	s, err := d.nas.Login(ctx, radtest.Login{
		User: fmt.Sprint("line", line), Password: "line-password", Port: uint32(line + 1),
		SessionID: fmt.Sprintf("%x-%d", began.UnixNano(), line), CallingStation: fmt.Sprintf("02:00:00:00:00:%02x", line),
	})
	if err != nil {
		return err
	}
	started := d.answered(began, func(now time.Time) { d.pause, d.accepted = max(d.pause, now.Sub(d.accepted)), now })
	if err := s.Start(ctx, started); err != nil {
		return err
	}
	d.answered(started, func(time.Time) {})
	time.Sleep(time.Second)
	ended := time.Now()
	used := radtest.Usage{SessionS: uint32(ended.Unix() - started.Unix()), Out: 1_000_000}
	if err := s.Stop(ctx, ended, used, attr.CauseUserRequest); err != nil {
		return err
	}
	d.answered(ended, func(time.Time) { d.sessions[line]++ })
	return nil
}

// answered notes the response to a request, and calls note with the lock held.
func (d *dialling) answered(asked time.Time, note func(now time.Time)) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	d.slowest = max(d.slowest, now.Sub(asked))
	note(now)
	return now
}

func (d *dialling) counts() [siteLines]int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.sessions
}

// goesOn waits until every line has had a whole new session.
func (d *dialling) goesOn() {
	d.t.Helper()
	before := d.counts()
	eventually(d.t, patience, func() error {
		for line, n := range d.counts() {
			if n < before[line]+2 {
				return errors.New("a line is not served")
			}
		}
		return nil
	})
}

// stop lets every line end its session.
func (d *dialling) stop() {
	if d.over.Swap(true) {
		return
	}
	d.wg.Wait()
	if err := d.nas.Close(); err != nil {
		d.t.Error(err)
	}
}
