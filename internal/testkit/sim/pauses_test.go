package sim

import (
	"testing"

	"meridian/edge/command"
)

// pausesByTurns runs every second seed below level 10, where even a pause of seconds refunds its day.
func pausesByTurns(seed uint64) Config {
	cfg := Pauses(seed)
	if seed%2 == 0 {
		cfg.Level = command.LevelKeptValue
	}
	return cfg
}

// Subscriptions are paused and resumed while everything breaks and accounts move: a paused one has no service and no
// fees, and what a pause refunds is charged again only once.
func TestPauses(t *testing.T) {
	if total, enough := many(t, pausesByTurns, 9, "TestPause"); enough && total.Refunded == 0 {
		t.Error("no pause refunded a fee")
	}
}

// TestPause runs one seed.
func TestPause(t *testing.T) {
	s, err := Run(pausesByTurns(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
