package counter

import (
	"math/rand/v2"
	"testing"

	"meridian/edge/session"
)

func TestTheGuardTakesAnOrdinaryReportAsItIs(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2))
	size := func() uint64 { return dice.Uint64N(1 << dice.IntN(40)) }
	var ordinary int
	for range 200_000 {
		s := Session{Speed: session.Speed{In: size(), Out: size()}, Gigawords: dice.IntN(2) == 0}
		s.Meter = session.Meter{In: size(), Out: size(), Seconds: dice.Int64N(900)}
		r := session.Report{In: s.Meter.In + size(), Out: size(), Seconds: dice.Int64N(1800) - 1, Giga: dice.IntN(2) == 0}
		if !Ordinary(&s.Meter, &r, s.Speed) {
			continue
		}
		ordinary++
		var g Guard
		var x Resets
		at := Arrival{Passed: dice.Int64N(900), Last: dice.IntN(2) == 0, Lag: dice.Int64N(60), Alone: dice.IntN(2) == 0}
		want := Reading{Report: r}
		want.Giga = true
		if got := g.Read(s, &x, r, at); got != want || g != (Guard{}) || x != (Resets{}) {
			t.Fatalf("%+v after %+v with %+v is read as %+v, and leaves %+v and %+v", r, s, at, got, g, x)
		}
	}
	if ordinary < 10_000 {
		t.Errorf("only %d reports were ordinary", ordinary)
	}
}
