//meridian:norace

package campaigns

import (
	"fmt"
	"testing"

	"meridian/central/office/customers/records"
)

func TestReduction(t *testing.T) {
	// With one of each added, the shares are 10 and 20 of 100: a variance of 0.0009 + 0.0016, so 0.1 ± 1.96 × 0.05.
	if got := fmt.Sprintf("%.3f", *reduction(CampaignGroup{98, 9}, CampaignGroup{98, 19})); got != "{0.102 0.002 0.198}" {
		t.Error(got)
	}
}

func TestControlGroupsAreIndependent(t *testing.T) {
	draft, first, both := CampaignDraft{ControlPercent: 20}, 0, 0
	a, b := Campaign{ID: "a", CampaignDraft: draft}, Campaign{ID: "b", CampaignDraft: draft}
	for i := range 10_000 {
		if to := (records.Recipient{ID: fmt.Sprint(i)}); a.inControl(to) {
			if first++; b.inControl(to) {
				both++
			}
		}
	}
	if first < 1850 || first > 2150 || both < 330 || both > 470 {
		t.Errorf("%d are in one control group and %d in both, want about 2000 and 400", first, both)
	}
}
