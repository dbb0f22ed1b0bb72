package partners

import (
	"strings"
	"testing"
)

func FuzzParseStreams(f *testing.F) {
	for _, line := range []string{"sport: arena, match-*", "sport", ": one", "a: b*c", "кино: кино/*"} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		streams, err := parseStreams([]string{line})
		if (err == nil) != (len(streams) == 1) {
			t.Fatalf("%q gives %v and %v", line, streams, err)
		}
		for code, names := range streams {
			again, err := parseStreams([]string{code + ":" + strings.Join(names, ",")})
			if err != nil || len(names) == 0 || strings.Join(again[code], ",") != strings.Join(names, ",") {
				t.Errorf("%q gives %v, and then %v and %v", line, streams, again, err)
			}
		}
	})
}
