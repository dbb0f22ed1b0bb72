package sim

import "testing"

// Regions lose all their disks: they go on from an old backup, also after they wrote what
// the centre never saw, or are closed and founded anew, some several times in a run.
func TestEpochs(t *testing.T) {
	if total, enough := many(t, Calamities, 24, "TestEpoch"); enough && (total.Restored == 0 || total.Anew == 0 || total.Found == 0) {
		t.Errorf("%d regions were restored, %d founded anew, late entries of %d epochs settled: the faults are too weak", total.Restored, total.Anew, total.Found)
	}
}

// TestEpoch runs one seed.
func TestEpoch(t *testing.T) {
	s, err := Run(Calamities(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}

// A region restored with its time behind opened an epoch, by that time, before a session
// began which it acknowledged and lost; V3 took that for a session of the new epoch.
func TestTimeBehindAtANewEpoch(t *testing.T) {
	if _, err := Run(Calamities(266)); err != nil {
		t.Fatal(err)
	}
}
