//meridian:norace

package ownfields

import (
	"strings"
	"testing"

	"meridian/central/base/fault"
)

func TestParse(t *testing.T) {
	for _, c := range []struct{ kind, typed, want string }{
		{Text, " Flat 7 ", "Flat 7"}, {Text, "a\nb", ""}, {Text, Mask, ""}, {Text, strings.Repeat("я", 201), ""},
		{Number, "010", "10"}, {Number, "-1,50", "-1.5"}, {Number, "1,250", ""}, {Number, "4.9E+11", ""},
		{Date, "31.12.2026", "2026-12-31"}, {Date, "01/02/2026", ""}, {Date, "2026-02-30", ""},
		{Date, "46387", "2026-12-31"}, {Date, "2026", ""}, {Choice, "gpon", "GPON"}, {Choice, "ADSL", ""},
	} {
		var faults fault.Collector
		got := (&OwnField{Key: "k", Kind: c.kind, Choices: []string{"GPON"}}).Parse(&faults, c.typed)
		if refused := faults.Err() != nil; refused != (c.want == "") || !refused && got != c.want {
			t.Errorf("the %s %q gives %q, %v; want %q", c.kind, c.typed, got, faults.Err(), c.want)
		}
	}
}

// FuzzParse wants a stored value to be read as itself.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"1,5", "-0.0", "1.2.2026", " gpon"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		for _, kind := range []string{Text, Number, Date, Choice} {
			var faults fault.Collector
			field := OwnField{Key: "k", Kind: kind, Choices: []string{"GPON"}}
			stored := field.Parse(&faults, typed)
			if faults.Err() == nil && (field.Parse(&faults, stored) != stored || faults.Err() != nil) {
				t.Errorf("the %s %q is stored as %q, which is not read again", kind, typed, stored)
			}
		}
	})
}
