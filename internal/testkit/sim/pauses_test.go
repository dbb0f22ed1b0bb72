package sim

import "testing"

// Subscriptions are paused and resumed while everything breaks and accounts move: a paused one has no service and no
// fees, and what a pause refunds is charged again only once.
func TestPauses(t *testing.T) {
	if total, enough := many(t, Pauses, 9, "TestPause"); enough && total.Refunded == 0 {
		t.Error("no pause refunded a fee")
	}
}

// TestPause runs one seed.
func TestPause(t *testing.T) {
	s, err := Run(Pauses(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
