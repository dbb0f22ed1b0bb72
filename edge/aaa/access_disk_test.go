package aaa

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

// Without disk space, a flat-rate login needs no session slot. Every other check still applies.
func TestLoginsWithoutDiskSpace(t *testing.T) {
	var short atomic.Bool
	cfg := testConfig()
	cfg.ShortOfDisk = short.Load
	strict := flat("strict", 1)
	strict.WhenStale = tariff.StaleRefuse
	n := newNodeWith(t, cfg, vendor.Generic, flat("flat", 1), strict, prepaid("p", tariff.Bytes, micros, 1<<20, 1<<20))
	n.feed(n.subscriber("flat", "flat"), n.subscriber("strict", "strict"), n.subscriber("metered", "p"),
		cash("metered", 5*micros), n.subscriber("barred", "flat"))
	n.feed(&feed.Order{ID: "o1", Subscription: "sub-barred", Action: feed.ActionBar})
	n.set(func(r *region) { r.answer = &command.Result{Code: command.Overloaded} })
	if _, err := n.login(radtest.Login{User: "flat"}); !errors.Is(err, errUnanswered) {
		t.Errorf("the last slot was given without the log: %v", err)
	}
	short.Store(true)
	for _, stale := range []bool{false, true} {
		if stale {
			n.set(func(r *region) { r.heard = time.Now().Add(-time.Minute) })
		}
		for login, want := range map[string]bool{"flat": true, "strict": !stale, "metered": false, "barred": false} {
			if _, err := n.login(radtest.Login{User: login}); (err == nil) != want {
				t.Errorf("%s, stale %v: %v", login, stale, err)
			}
		}
	}
}
