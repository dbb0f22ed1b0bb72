package sim

import "testing"

// Subscribers leave while everything breaks: what was used is charged, what is left
// comes back, and nobody is served any more.
func TestHomes(t *testing.T) {
	if total, enough := many(t, Homes, 40, "TestHome"); enough && (total.Closed == 0 || total.Moved == 0) {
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

// TestOutages runs many seeds in which that goes on for days.
func TestOutages(t *testing.T) {
	if total, enough := many(t, Outages, 12, "TestOutage"); enough && total.Moved == 0 {
		t.Error("nobody moved")
	}
}

// TestOutage runs one seed.
func TestOutage(t *testing.T) {
	if _, err := Run(Outages(max(*seed, 1))); err != nil {
		t.Fatal(err)
	}
}

func TestOutagesThatOnceFailed(t *testing.T) {
	for seed, what := range map[uint64]string{
		171: "a new epoch counted days from the time of day before a lapse, and charged a short one in full",
		285: "an order's refusal from before its subscription came back hid its execution in the same batch",
	} {
		if _, err := Run(Outages(seed)); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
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
