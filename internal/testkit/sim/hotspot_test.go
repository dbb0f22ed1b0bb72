package sim

import "testing"

// Guests share hotspot cards while leaders die, regions are lost and the centre is restored. No card is granted time or
// volume that its region knows to be gone, and where reports arrive it stays within its bound.
func TestHotspotSeeds(t *testing.T) {
	total, enough := many(t, Hotspots, 16, "TestHotspotSeed")
	if enough && min(total.Guests, total.Crowded, total.UsedUp, total.Ousted, total.Continued, total.Resent, total.Crashes) == 0 {
		t.Errorf("too little has happened: %+v", total)
	}
}

// TestHotspotSeed runs one seed.
func TestHotspotSeed(t *testing.T) {
	s, err := Run(Hotspots(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}
