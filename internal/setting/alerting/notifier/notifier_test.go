package notifier

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/internal/setting/alerting"
	"meridian/ops/alarm"
	"meridian/replication/seal"
)

func TestChangesWaitForTheReceiver(t *testing.T) {
	var down atomic.Bool
	got := make(chan Message, 10)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m Message
		if json.NewDecoder(r.Body).Decode(&m) != nil || down.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		got <- m
	}))
	defer server.Close()
	ring, ringErr := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}})
	board, err := alarm.New(time.Now, slog.New(slog.DiscardHandler),
		alarm.Definition{Name: "fire", Severity: alarm.Critical, Means: "Hot."}, alarm.Definition{Name: "smoke", Severity: alarm.Warning, Means: "Grey."})
	if err := errors.Join(ringErr, err); err != nil {
		t.Fatal(err)
	}
	n := &Notifier{Ring: ring}
	to := &alerting.Receiver{
		Target: alerting.Target{CriticalOnly: true}, SavedAt: time.Now(),
		URL: ring.Seal(nil, []byte(server.URL), []byte(alerting.URLAAD("pager"))),
	}
	look := func(alarms []alarm.Alarm, want, failure string) {
		t.Helper()
		n.Look(t.Context(), map[string]*alerting.Receiver{"pager": to}, alarms)
		n.Wait()
		subject := ""
		if len(got) > 0 {
			subject, _ = (<-got).compose()
		}
		if d := n.Deliveries()[0]; strings.TrimPrefix(subject, "[] ") != want || !strings.Contains(d.Error, failure) ||
			(n.Problem() == nil) != (failure == "") {
			t.Fatalf("got %q and %+v, want %q and %q", subject, d, want, failure)
		}
	}
	for _, target := range [][2]string{{alerting.Email, server.Listener.Addr().String()}, {alerting.Telegram, server.URL}, {alerting.Webhook, ""}} {
		to.Channel, to.Server = target[0], target[1]
		look(nil, "", "not a public address")
	}
	to.Private = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	down.Store(true)
	board.Set("fire", errors.New("here"))
	board.Set("smoke", errors.New("there"))
	look(board.All(), "", "502")
	board.Set("fire", nil)
	down.Store(false)
	look(board.All(), "TEST", "")
	look(board.All(), "CRITICAL fire, CLEARED fire", "")
	board.Set("fire", errors.New("again"))
	look(board.All(), "CRITICAL fire", "")
	board.Set("fire", errors.New("hotter"))
	look(board.All(), "", "")
	n.Lists = []string{"fire"}
	board.Set("fire", errors.New("in two rooms"))
	look(board.All(), "CRITICAL fire", "")
	look(nil, "", "") // another node speaks for it now
}
