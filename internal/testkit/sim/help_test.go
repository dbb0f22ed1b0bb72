package sim

import "testing"

// Regions lend and redeem vouchers while leaders die, regions are lost and the centre is restored. No voucher is spent
// twice, no limit is passed, and in the end every account has what was paid less what was used.
func TestHelpSeeds(t *testing.T) {
	total, enough := many(t, Help, 24, "TestHelpSeed")
	if enough && (total.Credits == 0 || total.Vouchers == 0 || total.Denied == 0 || total.Anew+total.Restored == 0 || total.Resent == 0) {
		t.Errorf("too little has happened: %+v", total)
	}
}

// TestHelpSeed runs one seed.
func TestHelpSeed(t *testing.T) {
	s, err := Run(Help(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
