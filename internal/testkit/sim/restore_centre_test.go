package sim

import "testing"

// TestCentreRestores loses acknowledged entries and sent feed rows at the centre. In the end every account has exactly
// what was paid less what was used.
func TestCentreRestores(t *testing.T) {
	if total, enough := many(t, CentreRestores, 24, "TestCentreRestore"); enough && (total.Resent == 0 || total.Excesses == 0 || total.Adopted == 0) {
		t.Errorf("%d ledgers were resent, %d excesses booked, %d orders adopted: the restores lose too little", total.Resent, total.Excesses, total.Adopted)
	}
}

// TestCentreRestore runs one seed.
func TestCentreRestore(t *testing.T) {
	s, err := Run(CentreRestores(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
