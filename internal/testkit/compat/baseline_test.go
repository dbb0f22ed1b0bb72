package compat_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"meridian/internal/testkit/compat"
)

// folder writes files into a new temporary folder.
func folder(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o750))
		must(t, os.WriteFile(path, []byte(text), 0o600))
	}
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// change is an edit of a surface's source, with a part of the failure that it causes, or "" if it is compatible.
type change struct{ name, old, new, want string }

func (c change) apply(t *testing.T, text string) string {
	t.Helper()
	if !strings.Contains(text, c.old) {
		t.Fatalf("%s: the example has no %q", c.name, c.old)
	}
	return strings.ReplaceAll(text, c.old, c.new)
}

// expect records a release and checks a tree against it. A failure must also name the release and the remedy.
func (c change) expect(t *testing.T, s compat.Surface, release, tree compat.Facts) {
	t.Helper()
	b := compat.Baselines(folder(t, map[string]string{"allowed.txt": ""}))
	must(t, b.CheckOrRecord(s, release, "v1"))
	err := b.CheckOrRecord(s, tree, "")
	if c.want == "" {
		if err != nil {
			t.Errorf("%s: a compatible change was refused: %v", c.name, err)
		}
		return
	}
	for _, part := range []string{c.want, "release v1", s.Remedy, "allowed.txt"} {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("%s: want a failure with %q, got: %v", c.name, part, err)
			return
		}
	}
}

func TestAllowedDifferences(t *testing.T) {
	for _, c := range []struct{ name, allowed, want string }{
		{"for every release", "metrics\n\tgone: a reason", ""},
		{"for each release", "metrics v1\n\tgone: a reason\nmetrics v2\n\tgone: a reason", ""},
		{"for one release only", "metrics v1\n\tgone: a reason", "release v2 can break"},
		{"for another surface", "alarms\n\tgone: a reason", "gone was removed"},
		{"without a reason", "metrics\n\tgone", "give the reason"},
		{"without need", "metrics\n\tgone: a reason\n\tkept: a reason", `lists "kept"`},
	} {
		b := compat.Baselines(folder(t, map[string]string{
			"allowed.txt": c.allowed, "v1/metrics.txt": "gone\nkept\n", "v2/metrics.txt": "gone\nkept\n",
		}))
		err := b.CheckOrRecord(compat.Metrics(), compat.Facts{"kept": {}}, "")
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, got: %v", c.name, c.want, err)
		}
	}
}

func TestNothingToCompareIsAFailure(t *testing.T) {
	b := compat.Baselines(folder(t, map[string]string{"allowed.txt": "", "v1/alarms.txt": "p\n"}))
	for want, err := range map[string]error{
		"ops/record-release.sh": b.CheckOrRecord(compat.Metrics(), compat.Facts{"kept": {}}, ""),
		"adapt its reader":      b.CheckOrRecord(compat.Metrics(), compat.Facts{}, "v2"),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want a failure with %q, got: %v", want, err)
		}
	}
}
