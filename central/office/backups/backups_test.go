package backups

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/central/office/feature"
)

func TestOverdue(t *testing.T) {
	now, empty, used := time.Now(), t.TempDir(), t.TempDir()
	for _, file := range []string{filepath.Join(used, "a.backup"), filepath.Join(empty, "a.backup.partial")} {
		if err := os.WriteFile(file, []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name, dir string
		after     time.Duration
		raised    bool
	}{
		{"no backups were asked for", "", 1000 * time.Hour, false},
		{"the first is being written", empty, time.Minute, false},
		{"the first never came", empty, 2 * time.Hour, true},
		{"the directory is missing", filepath.Join(empty, "gone"), 2 * time.Hour, true},
		{"the newest is recent", used, 25 * time.Hour, false},
		{"the newest is old", used, 27 * time.Hour, true},
	} {
		if err := overdue(feature.Backups{Dir: c.dir, MaxAge: 26 * time.Hour}, now, now.Add(c.after)); (err != nil) != c.raised {
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}
