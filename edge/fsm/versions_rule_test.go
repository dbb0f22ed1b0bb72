package fsm

import (
	"cmp"
	"testing"

	"meridian/internal/pure/tariff"
)

// It tries every catalog of four versions that begin at one of three instants, and last, expire or are grandfathered.
func TestTheCentreChoosesTheRegionsVersion(t *testing.T) {
	const count, kinds = 4, 9
	for n := range kinds * kinds * kinds * kinds {
		s := &State{}
		s.offerings = map[string][]*version{}
		var all []*tariff.Offering
		for rest := n; len(all) < count; rest /= kinds {
			o := &tariff.Offering{ID: "home", Version: uint32(len(all) + 1), ValidFrom: int64(1 + rest%3*2)}
			o.Grandfathered = rest/3%3 == 1
			if rest/3%3 == 2 {
				o.ValidUntil = o.ValidFrom + 3
			}
			all = append(all, o)
			s.offerings["home"] = append(s.offerings["home"], &version{Offering: o})
		}
		for at := range int64(10) {
			for bought := range uint32(count + 1) {
				want := cmp.Or(s.heldAt("home", bought, at), s.offerings["home"][0])
				if got := tariff.Held(all, bought, at); got != want.Offering {
					t.Fatalf("catalog %d, bought %d, at %d: version %d, want %d", n, bought, at, got.Version, want.Version)
				}
			}
		}
	}
}
