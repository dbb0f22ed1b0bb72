package sim

import (
	"context"
	"testing"
	"time"

	"meridian/central/core/accounts"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// X1: 59 minutes of balance, 5 used; the region is cut off, 5 more; the link
// returns, 5 more: every view says 44 before the session ends. docs/development/design/testing.md has the
// same story as a peer's test tells it.
func TestX1CutOffAndBackEveryViewSays44(t *testing.T) {
	w := newCalmWorld(t)
	ctx := context.Background()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	minutes := tariff.Offering{
		ID: "minutes", Name: "Minutes", Currency: "EUR", ValidFrom: epochStart.Unix() - 1, Service: "internet",
		Usage:       tariff.PerUnit(tariff.Seconds, money.Micro, 60),
		Reservation: tariff.Reservation{Quota: 1800, TTLSeconds: 3600},
		Profile:     tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed,
	}
	must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{minutes}))
	must(w.office.services.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: "x1", Customer: "cust", Currency: "EUR"}))
	must(w.office.services.Accounts.Subscribe(ctx, accounts.NewSubscription{ID: "x1", Account: "x1", Home: "north", Login: "x1", Password: "a long password", Offering: "minutes"}))
	p := &subscriber{w: w, region: w.regions[0], account: "x1", id: "x1", login: "x1"}
	w.office.deposit(p, 59*money.Micro)
	w.runUntil(w.now + 5*time.Second)

	key := fsm.ReserveKey("nas-north", "x1-1", "", "", "x1")
	if res, err := w.regions[0].do(&command.Reserve{NAS: "nas-north", Key: key, SessionID: "x1-1", Login: "x1"}); err != nil || res.Code != command.OK {
		t.Fatalf("login: %+v %v", res, err)
	}
	start := w.unix()
	report := func(status command.Status, minutes int64) command.Code {
		t.Helper()
		w.runUntil(epochStartPlus(start, minutes))
		c := &command.Accounting{NAS: "nas-north", SessionID: "x1-1", Login: "x1", Status: status, Event: start + 60*minutes, Seconds: 60 * minutes, Giga: true}
		res, err := w.regions[0].do(c)
		if err != nil {
			t.Fatal(err)
		}
		return res.Code
	}
	mode := func() command.Mode { return w.regions[0].nodes[0].state.Mode }
	for _, step := range []struct {
		what    string
		away    bool // the centre cannot be reached
		status  command.Status
		minutes int64 // of the call, as the NAS reports them
		left    money.Amount
		centre  money.Amount // what its statement closes with
	}{
		{"the call begins", false, command.Start, 0, 59, 59},
		{"5 minutes", false, command.Interim, 5, 54, 54},
		{"the region is cut off, 10 minutes", true, command.Interim, 10, 49, 54},
		{"the link is back, 15 minutes", false, command.Interim, 15, 44, 44},
		{"the call ends", false, command.Stop, 15, 44, 44},
	} {
		if w.calm = !step.away; step.away {
			w.regions[0].cutTill = w.now + time.Hour
		}
		if code := report(step.status, step.minutes); code != command.OK && code != command.Repeated {
			t.Fatalf("%s: code %d", step.what, code)
		}
		if step.away != (mode() == command.Isolated) {
			t.Errorf("%s: the region is %s", step.what, mode())
		}
		must(w.regions[0].do(&command.CutAll{Limit: 10}))
		w.runUntil(w.now + 10*time.Second)
		for _, n := range w.regions[0].nodes {
			n.catchUp()
			v := n.state.Account("x1")[0]
			if left := money.Amount(v.Available + v.Held); left != step.left*money.Micro {
				t.Errorf("%s: node %s says that %s minutes are left, want %d", step.what, n.id, left, step.left)
			}
		}
		st, err := w.office.services.Statement.Of(ctx, "x1", 0, w.clock().UnixMicro()+1)
		if err != nil {
			t.Fatal(err)
		}
		if st.Closing != step.centre*money.Micro {
			t.Errorf("%s: the centre says that %s minutes are left, want %d", step.what, st.Closing, step.centre)
		}
	}
	if s := w.regions[0].nodes[0].state; s.Backlog() != 0 || s.Count().Open != 0 {
		t.Errorf("backlog %d, open %d at the end", s.Backlog(), s.Count().Open)
	}
	if _, err := w.audit.check(); err != nil {
		t.Error(err)
	}
}

// newCalmWorld is a region of three nodes and a centre without misfortune and
// without people of their own will.
func newCalmWorld(t *testing.T) *World {
	t.Helper()
	return newCalmWorldAt(t, command.Level)
}

func newCalmWorldAt(t *testing.T, level uint64) *World {
	t.Helper()
	w := newWorld(Config{Seed: 1, Regions: 1, Nodes: 3, Level: level})
	w.calm = true
	if err := w.open(); err != nil {
		t.Fatal(err)
	}
	w.runUntil(5 * time.Second)
	return w
}

func epochStartPlus(start, minutes int64) time.Duration {
	return time.Duration(start+60*minutes-epochStart.Unix()) * time.Second
}
