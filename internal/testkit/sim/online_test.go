package sim

import "testing"

// Calls, mobile data, messages and flows draw on the money of RADIUS sessions while everything breaks. Each request and
// batch is charged once, and its repeats get the same answer.
func TestOnlines(t *testing.T) {
	total, enough := many(t, Online, 12, "TestOnline")
	if enough && (total.Online < 10_000_000 || total.Again < 100 || total.Told < 5 || total.Undone < 10 || total.Restored+total.Anew == 0) {
		t.Errorf("there was to be more: %+v", total)
	}
}

// TestOnline runs one seed.
func TestOnline(t *testing.T) {
	s, err := Run(Online(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
