package sim

import "testing"

// The NOC and the centre change the same NAS, passwords and bindings while leaders die, regions are lost and the centre
// is restored. Each repair is in the ledger once, no lift outlasts its time, and both sides end with the same values.
func TestRepairs(t *testing.T) {
	if total, enough := many(t, Repairs, 9, "TestRepair"); enough && (total.Repaired == 0 || total.Overruled == 0 || total.Restored+total.Anew == 0) {
		t.Errorf("%d repairs were adopted, %d overruled, and %d regions lost", total.Repaired, total.Overruled, total.Restored+total.Anew)
	}
}

// TestRepair runs one seed.
func TestRepair(t *testing.T) {
	s, err := Run(Repairs(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
