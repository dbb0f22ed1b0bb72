package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"meridian/internal/pure/journal"
)

// Whatever is taken off in whatever order, each NAS's effects stay in theirs, and each
// NAS has its turn.
func TestEffectsByTurns(t *testing.T) {
	s, r := New(), rand.New(rand.NewPCG(1, 2))
	add := func(nas string) {
		if !s.queue(&Effect{Kind: EffectDisconnect, Session: journal.SessionKey{NAS: nas, ID: fmt.Sprint(s.nextEffect)}}) {
			t.Fatal("no room")
		}
	}
	for range 500 {
		add("a")
	}
	add("b")
	add("c")
	add("b")
	got := ""
	for _, e := range s.Effects(6) {
		got += fmt.Sprintf("%s%d ", e.Session.NAS, e.ID)
	}
	if want := "a1 b501 c502 a2 b503 a3 "; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for len(s.effects) > 0 {
		if r.IntN(3) == 0 && s.nextEffect < 900 {
			add([]string{"a", "b", "c"}[r.IntN(3)])
		}
		list := s.Effects(1 + r.IntN(40))
		s.takeOff(s.effects[list[r.IntN(len(list))].ID])
		last := map[string]uint64{}
		all := s.Effects(MaxEffects)
		for _, e := range all {
			if e.ID <= last[e.Session.NAS] {
				t.Fatalf("effect %d of %s after %d", e.ID, e.Session.NAS, last[e.Session.NAS])
			}
			last[e.Session.NAS] = e.ID
		}
		ids := make([]uint64, len(all))
		for i := range all {
			ids[i] = all[i].ID
		}
		slices.Sort(ids)
		if !slices.Equal(ids, sortedKeys(s.effects)) {
			t.Fatalf("by NAS there are %d effects, in all %d", len(ids), len(s.effects))
		}
	}
	if len(s.effectsOf) != 0 {
		t.Errorf("%d NAS without effects are kept", len(s.effectsOf))
	}
}
