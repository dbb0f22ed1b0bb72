package compat_test

import (
	"flag"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"meridian/internal/testkit/compat"
)

var record = flag.String("record", "", "record this tree as the named release; ops/record-release.sh passes it")

const baselines = compat.Baselines("testdata")

// The surfaces that need the program itself are checked by TestCompatibility… in cmd/meridian.
func TestCompatibilityOfSource(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // little of what Load allocates is garbage
	source, err := compat.Load(t.Context(), "../../..", "central/api", "edge")
	if err != nil {
		t.Fatal(err)
	}
	check := func(s compat.Surface, facts compat.Facts) {
		t.Run(s.Name, func(t *testing.T) {
			if err := baselines.CheckOrRecord(s, facts, *record); err != nil {
				t.Error(err)
			}
		})
	}
	check(compat.Handlers("core-handlers"), source.Handlers("central/api"))
	check(compat.Handlers("edge-handlers"), source.Handlers("edge"))
	check(compat.Alarms(), compat.AlarmNames(glob(t, "ops/runbooks/*.md"), readAll(t, "ops/alerts/*.yml")))
	check(compat.Metrics(), compat.MetricNames(readAll(t, "docs/reference/metrics.md")))
}

// glob returns the paths of the project's files that match a pattern.
func glob(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob("../../../" + pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no file matches %s (error: %v)", pattern, err)
	}
	return paths
}

// readAll returns the text of the project's files that match a pattern.
func readAll(t *testing.T, pattern string) (text string) {
	t.Helper()
	for _, path := range glob(t, pattern) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		text += string(data)
	}
	return text
}
