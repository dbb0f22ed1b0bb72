package sim

import "testing"

// TestNetworkSeeds runs each combination of the habits of a NAS.
func TestNetworkSeeds(t *testing.T) { many(t, Networks, 16, "TestNetworkSeed") }

// TestNetworkSeed runs one seed, by default with all habits.
func TestNetworkSeed(t *testing.T) {
	n := *seed
	if n == 0 {
		n = 31
	}
	s, err := Run(Networks(n))
	if err != nil {
		t.Fatal(err)
	}
	if *seed == 0 && (s.Roams == 0 || s.Stacks == 0 || s.Ignored == 0) {
		t.Errorf("a habit did not occur: %+v", s)
	}
}
