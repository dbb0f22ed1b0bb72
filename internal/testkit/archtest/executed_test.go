package archtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExecutedSQLIsChecked(t *testing.T) {
	a, err := parseAllowed("functions: count # and no other\npostgresql: FROM pg_locks\nlarge: 9000 step in g\n")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, content := range map[string]string{
		"1.sql": "a.go:1\nINSERT INTO t(a) SELECT COUNT(*)::DECIMAL(9) FROM u AS x(a) WHERE a = ANY($1::TEXT[])",
		"2.sql": "b.go:2\nSELECT width_bucket(a, 1, 2, 3), b / 2 FROM t",
		"3.sql": "b.go:2\nSELECT width_bucket(a, 1, 2, 4) FROM t",
		"4.sql": "c.go:3\nSELECT pg_blocking_pids(pid) FROM pg_locks",
		"5.sql": "d.go:4\nSELECT (SELECT t.a FROM t WHERE t.b = k.b LIMIT 1) FROM k",
		"6.sql": "",
		"1.tx":  "e.go:5\n5000 at the limit",
		"2.tx":  "f/f.go:6\n7000 step",
		"3.tx":  "f/f.go:6\n5001 step",
		"4.tx":  "g/g.go:7\n9000 step",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want := []string{
		"b.go:2: dialect: a division",
		"b.go:2: dialect: the function width_bucket is not in",
		"d.go:4: dialect: a LIMIT in a LATERAL join",
		`f/f.go:6: rows: the transaction "step in f" wrote 7000 rows, and may write 5000`,
	}
	statements, found, err := a.check(dir)
	if err != nil {
		t.Fatal(err)
	}
	if statements != 5 || len(found) != len(want) {
		t.Fatalf("%d statements with the violations %q, want 5 with %q", statements, found, want)
	}
	for i, v := range found {
		if !strings.HasPrefix(v.String(), want[i]) {
			t.Errorf("got %q, want %q", v, want[i])
		}
	}
}

func TestListOfExecutedSQLIsReadStrictly(t *testing.T) {
	if _, err := parseAllowed(executedText); err != nil {
		t.Error(err)
	}
	for _, line := range []string{"function: abs", "postgresql: # would exempt everything", "large: wave", "large: 9000"} {
		if _, err := parseAllowed(line); err == nil {
			t.Errorf("%q was accepted", line)
		}
	}
}
