package sim

import "testing"

// Limits rise and fall and accounts are adjusted while everything breaks: each node has what the naive count says.
func TestCreditSeeds(t *testing.T) { many(t, Credit, 16, "TestCreditSeed") }

// TestCreditSeed runs one seed.
func TestCreditSeed(t *testing.T) {
	s, err := Run(Credit(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
