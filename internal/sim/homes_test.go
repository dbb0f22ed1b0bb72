package sim

import "testing"

// Subscribers leave while everything breaks: what was used is charged, what is left
// comes back, and nobody is served any more.
func TestHomes(t *testing.T) {
	if total, enough := many(t, Homes, 15, "TestHome"); enough && (total.Closed == 0 || total.Moved == 0) {
		t.Error("nobody left, or nobody moved")
	}
}

// TestHome runs one seed.
func TestHome(t *testing.T) {
	s, err := Run(Homes(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}

// An account came back to a region that still had the allowances it had left with, and
// brought others, which its next home had given in a new epoch: the records named the old ones.
func TestComesBackWithOtherAllowances(t *testing.T) {
	if _, err := Run(Homes(129)); err != nil {
		t.Fatal(err)
	}
}

// A Stop went to quarantine while region time stood at the beginning of an epoch; its Start came
// later, and opened a session that nothing ended.
func TestStartAfterAStopInQuarantine(t *testing.T) {
	if _, err := Run(Homes(1182)); err != nil {
		t.Fatal(err)
	}
}
