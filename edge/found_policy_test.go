package edge

import (
	"testing"

	"meridian/edge/command"
)

func TestBacklogFitsTheDisk(t *testing.T) {
	for name, c := range map[string]struct {
		free         uint64
		set, wantGiB int64
	}{
		"a small disk":      {10, 8, 8},
		"a large disk":      {1024, 8, 256},
		"a configured size": {1024, 20, 20},
	} {
		p := command.DefaultPolicy()
		p.MaxBacklogBytes = c.set << 30
		if got := fitToDisk(p, c.free<<30).MaxBacklogBytes >> 30; got != c.wantGiB {
			t.Errorf("%s: %d GiB, want %d", name, got, c.wantGiB)
		}
	}
}
