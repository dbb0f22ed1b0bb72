package store

import (
	"os"
	"testing"
	"time"
)

func TestAcknowledgedSegmentsAreRetained(t *testing.T) {
	s, err := openTestSegments(t, t.TempDir(), 50) // a file for each entry
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	mustAppend(t, s, 1, 10)
	wantFirst := func(why string, want uint64) {
		t.Helper()
		if first, _ := s.bounds(); first != want {
			t.Fatalf("%s: the first entry is %d, want %d", why, first, want)
		}
	}
	s.retainFor(Retention{Age: time.Hour, Bytes: 1 << 20})
	s.trim(1, 8)
	wantFirst("within the window", 1)

	old := time.Now().Add(-2 * time.Hour)
	if err := os.Chtimes(s.files[0].path, old, old); err != nil {
		t.Fatal(err)
	}
	s.trim(1, 8)
	wantFirst("too old", 2)

	s.retainFor(Retention{Age: time.Hour, Bytes: 3 * s.files[0].size})
	wantFirst("too large", 6)

	s.retainFor(Retention{})
	wantFirst("low disk", 9)
}
