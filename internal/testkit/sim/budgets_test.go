package sim

import "testing"

// Two regions share a promotion's budget while everything breaks and days pass without the
// centre: they never give more than it in all, and in the end most of it is given.
func TestBudgets(t *testing.T) {
	if total, enough := many(t, Budgets, 10, "TestBudget"); enough && total.Promoted < 5*dayBudget {
		t.Errorf("budgets of %d gave %d in all", dayBudget, total.Promoted)
	}
}

// TestBudget runs one seed.
func TestBudget(t *testing.T) {
	s, err := Run(Budgets(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
