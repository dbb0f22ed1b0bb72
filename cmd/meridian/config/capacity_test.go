//meridian:norace

package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestCapacityFollowsTheCores(t *testing.T) {
	for cpus, want := range map[int]string{2: "16 4", 8: "32 8", 64: "40 10"} {
		if got := fmt.Sprint(new(loader).capacity(Central{}, cpus)); got != want {
			t.Errorf("%d cores: connections and workers are %s, want %s", cpus, got, want)
		}
	}
}

func TestCapacityLeavesConnectionsForTheAPI(t *testing.T) {
	for text, want := range map[string]string{
		"store_connections: 4":               "use at least 8",
		"store_connections: 20\nworkers: 16": "use at most 5, or set store_connections to 64",
	} {
		_, _, err := LoadCentral(write(t, t.TempDir(), "centre.yaml", text), nil)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
