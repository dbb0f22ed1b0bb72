package sim

import "testing"

// Requests have details while everything breaks: each session is still charged once.
func TestDetailedSeeds(t *testing.T) { many(t, Detailed, 16, "TestDetailedSeed") }

// TestDetailedSeed runs one seed.
func TestDetailedSeed(t *testing.T) {
	s, err := Run(Detailed(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
