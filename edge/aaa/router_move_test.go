package aaa

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/routermove"
	"meridian/internal/pure/tariff"
	"meridian/radius"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

func TestAMoveShowsAStrangerNoLogin(t *testing.T) {
	n := newNode(t, vendor.Generic, prepaid("p", tariff.Bytes, micros, 1<<20, 1<<20))
	home := n.state.Region
	n.tick(1_800_000_000)
	n.feed(n.subscriber("here", "p"), cash("here", 5*micros),
		&feed.Subscription{ID: "sub-coming", Account: "b", Login: "coming", Offering: "p", Moving: home, Gone: true})
	strangers := []string{"nobody", "here", "coming"}
	for _, method := range []radtest.Method{radtest.PAP, radtest.MSCHAP2} {
		for _, login := range strangers {
			_, err := n.login(radtest.Login{User: login, Password: "guess", Method: method})
			rejected, is := errors.AsType[*radtest.RejectError](err)
			if !is || rejected.Message != RejectUnknown.Message() || method == radtest.MSCHAP2 && rejected.MSCHAP[:5] != "E=691" {
				t.Errorf("%s by method %v: %#v", login, method, err)
			}
		}
	}
	if got := n.handler.Stats().Rejects[RejectMoving]; got != 2 {
		t.Errorf("%d logins are counted as moving, want 2", got)
	}

	ref := feed.SettingRef{Kind: routermove.Kind, Region: home, Key: nasID}
	n.feed(ref.Row(`{"from":"` + home + `","to":"elsewhere"}`))
	for _, login := range strangers {
		if _, err := n.login(radtest.Login{User: login, Password: "guess"}); !errors.Is(err, errUnanswered) {
			t.Errorf("%s at a moving NAS: %v", login, err)
		}
	}
	n.set(func(r *region) { r.answer = &command.Result{Code: command.Refused, Reason: command.ReasonUnknown} })
	if _, err := n.login(radtest.Login{User: "here"}); !errors.Is(err, errUnanswered) {
		t.Errorf("a login whose account leaves before the log takes it: %v", err)
	}
}

//meridian:deep
func TestEAPAtAMovingNASIsLeftToTheOtherRegion(t *testing.T) {
	t.Parallel()
	s := newEAPSite(t)
	ref := feed.SettingRef{Kind: routermove.Kind, Region: s.state.Region, Key: "local"}
	s.feed(ref.Row(`{"from":"` + s.state.Region + `","to":"elsewhere"}`))
	s.expect("alice", accepted, peer("eap=PEAP"))

	s.write("peer.conf", []byte(peer("eap=PEAP", `identity="nobody"`)))
	port := fmt.Sprint(s.server.AuthAddr().Port())
	untilUnanswered := func() string {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		client := exec.CommandContext(ctx, "stdbuf", "-oL", "eapol_test", "-c", "peer.conf", "-a", "127.0.0.1", "-p", port, "-s", secret)
		client.Dir = s.dir
		before := s.handler.counters.authLeft.Load()
		go func() {
			for ctx.Err() == nil && s.handler.counters.authLeft.Load() == before {
				time.Sleep(10 * time.Millisecond)
			}
			stop() // it would wait for its own timeout
		}()
		out, _ := client.CombinedOutput() // it fails in either case
		if s.handler.counters.authLeft.Load() == before || strings.Contains(string(out), "(Access-Reject)") {
			t.Errorf("an unknown login is not left unanswered: %s", out[max(0, len(out)-700):])
		}
		return string(out)
	}
	if !strings.Contains(untilUnanswered(), "(Access-Challenge)") {
		t.Error("the first conversation did not begin here")
	}
	if strings.Contains(untilUnanswered(), "(Access-Challenge)") {
		t.Error("the device's next conversation begins here again, and not at the next server")
	}
	s.expect("alice", accepted, peer("eap=PEAP"))
}

func TestADeviceIsSentToTheNextServerOnce(t *testing.T) {
	var devices redirectedDevices
	at := func(seconds int64) *radius.Request {
		return &radius.Request{Client: &radius.Client{ID: nasID}, Received: time.Unix(1_800_000_000+seconds, 0)}
	}
	devices.add(at(0))
	if next, repeated, later := devices.has(at(60)), devices.has(at(75)), devices.has(at(90)); !next || !repeated || later {
		t.Errorf("unanswered: the next login %v, its repetition %v, a later login %v", next, repeated, later)
	}
	devices.add(at(100))
	if devices.has(at(1000)) || len(devices.until) > 0 {
		t.Error("a device that did not come back is kept")
	}
}
