package iplookup

import (
	"testing"
	"time"
)

func TestParseTime(t *testing.T) {
	zone := time.FixedZone("", 3*3600)
	for text, want := range map[string]string{
		"2026-03-10 13:30": "10:30:00", "2026-03-10T13:30:05": "10:30:05", "2026-03-10 13:30:05 UTC": "13:30:05", "2026-03-10t13:30:05.25z": "13:30:05",
		"2026-03-10 13:30 -0500": "18:30:00", "2026-03-10 13:30:05+04": "09:30:05", "2026-03-10 13:30 CST": "", "2026-03-10": "", "13:30": "",
	} {
		if got, ok := parseTime(text, zone); ok != (want != "") || ok && got.UTC().Format(time.TimeOnly) != want {
			t.Errorf("%q gives %v, %v; want %q", text, got, ok, want)
		}
	}
}

func FuzzParseTime(f *testing.F) {
	f.Add("2026-03-10 13:30 +03")
	f.Fuzz(func(t *testing.T, text string) {
		got, ok := parseTime(text, time.UTC)
		if again, _ := parseTime(got.Format(time.RFC3339Nano), time.UTC); ok && !again.Equal(got) {
			t.Errorf("%q gives %v, which is read as %v", text, got, again)
		}
	})
}
