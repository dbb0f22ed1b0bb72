package compat_test

import (
	"flag"
	"testing"

	"meridian/internal/compat"
)

var record = flag.String("record", "", "record this tree as the named release; ops/record-release.sh passes it")

const baselines = compat.Baselines("testdata")

// The surfaces that need the program itself are checked in cmd/meridian.
func TestSourceKeepsThePromise(t *testing.T) {
	source, err := compat.Load(t.Context(), "../..")
	if err != nil {
		t.Fatal(err)
	}
	check := func(s compat.Surface, facts compat.Facts, err error) {
		t.Run(s.Name, func(t *testing.T) {
			if err == nil && *record != "" {
				err = baselines.Record(*record, s, facts)
			} else if err == nil {
				err = baselines.Check(s, facts)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	check(compat.Go(), source.GoNames(), nil)
}
