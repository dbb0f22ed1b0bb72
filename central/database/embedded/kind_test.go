package embedded

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCockroachRunsOnlyWhenItIsAskedFor(t *testing.T) {
	programs := t.TempDir()
	program := filepath.Join(programs, "cockroach")
	write(t, program, "#!/bin/sh\n", 0o755)
	t.Setenv("PATH", programs)
	for _, c := range []struct{ named, holds, want string }{
		{"", "", Postgres},
		{program, "", Cockroach},
		{"", Cockroach, Cockroach},
		{program, Postgres, Postgres},
	} {
		t.Setenv("COCKROACH_BINARY", c.named)
		dir := t.TempDir()
		if err := os.MkdirAll(filepath.Join(dir, c.holds, "data"), 0o700); err != nil {
			t.Fatal(err)
		}
		if got, _, err := chooseKind(Config{Dir: dir, Prefer: Auto}); got != c.want || err != nil {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}
