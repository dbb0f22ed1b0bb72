package trial

import (
	"strings"
	"testing"
)

// What is wrong with a file is told at its line, with what to do.
func TestFilesThatAreNearlyRight(t *testing.T) {
	for _, c := range []struct{ name, data, want string }{
		{"a list that ends early", "[{\"start\": \"2026-03-01T10:00:00Z\"},\n {\"quantity\": 3}\n", "u:2:1: usage: the file ends before its last bracket: "},
		{"a column of another name", "who,start\nann,2026-03-01T10:00:00Z\n", "u:1:1: who: is not a column: use subscription, "},
		{"more cells than columns", "start\n2026-03-01T10:00:00Z,3\n", "u:2:1: the row has 2 cells, but the header has 1: "},
	} {
		if _, err := ReadUsage("u", []byte(c.data)); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.name, err, c.want)
		}
	}
	for text, want := range map[string]string{"": "is missing", "2026-03-01 10:00": "has no time zone (in UTC it is written 2026-03-01T10:00:00Z)", "soon": "is not a date and time", "1960-01-01T00:00:00Z": "is out of range"} {
		if _, err := instant(text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}
