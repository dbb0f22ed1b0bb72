package sim

import "testing"

// Everybody has a telephone beside the internet, on the same money, while everything breaks:
// each second of a call is charged once, at its own price, whatever the internet does.
func TestCalls(t *testing.T) {
	if total, enough := many(t, Calls, 30, "TestCall"); enough && total.Talked < 100_000 {
		t.Errorf("%d s of calls were charged: there were to be more", total.Talked)
	}
}

// TestCall runs one seed.
func TestCall(t *testing.T) {
	s, err := Run(Calls(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
