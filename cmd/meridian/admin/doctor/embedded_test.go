package doctor

import (
	"testing"
	"time"

	"meridian/central/database/embedded"
)

func TestTheEmbeddedVersionIsAnnouncedInTime(t *testing.T) {
	now := time.Date(2027, time.January, 9, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		versions embedded.Versions
		want     Level
	}{
		"current":                {embedded.Versions{Data: 18, Installed: true, Newest: 18}, OK},
		"near its end":           {embedded.Versions{Data: 15, Installed: true, Newest: 15}, Advice},
		"a newer one is there":   {embedded.Versions{Data: 18, Installed: true, Newest: 19}, Advice},
		"only the newer is left": {embedded.Versions{Data: 15, Newest: 18}, Problem},
	} {
		if got := Embedded(c.versions, now); got.Level != c.want {
			t.Errorf("%s: %+v, want the level %s", name, got, c.want)
		}
	}
}
