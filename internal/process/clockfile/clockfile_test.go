package clockfile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/internal/process/clockfile"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEveryReaderSeesTheClockMoveForwardOnly(t *testing.T) {
	path, start := filepath.Join(t.TempDir(), "clock"), time.Date(2025, time.March, 1, 0, 0, 0, 0, time.UTC)
	must(t, clockfile.Create(path, start))
	open := func() *clockfile.Clock {
		c, err := clockfile.Open(path)
		must(t, err)
		t.Cleanup(func() { must(t, c.Close()) })
		return c
	}
	centre, node := open(), open()
	if now := node.Now(); now.Before(start) || now.UTC().Month() != time.March || node.Held() {
		t.Fatalf("a new clock shows %s, held %t", now, node.Held())
	}

	later := start.AddDate(3, 0, 0)
	must(t, centre.Hold(later))
	first, second := node.Now(), centre.Now()
	if !first.Equal(later.Add(time.Microsecond)) || second.Sub(first) != time.Microsecond || !open().Held() {
		t.Fatalf("a held clock shows %s, then %s", first, second)
	}
	must(t, centre.Hold(start))
	if now := node.Now(); !now.After(second) {
		t.Fatalf("the clock went back to %s", now)
	}

	must(t, centre.Release())
	wall := time.Now()
	if now := node.At(wall); node.Held() || now.Before(second) || node.At(wall.Add(time.Hour)).Sub(now) != time.Hour {
		t.Fatalf("a released clock shows %s, held %t", now, node.Held())
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	for _, content := range []string{"", "MCLOCK1\n", "MCLOCK1\n123456789", "something else.\n"} {
		path := filepath.Join(t.TempDir(), "clock")
		must(t, os.WriteFile(path, []byte(content), 0o600))
		if _, err := clockfile.Open(path); err == nil || !strings.Contains(err.Error(), "not the clock of a sandbox") {
			t.Errorf("%q: %v", content, err)
		}
	}
}
