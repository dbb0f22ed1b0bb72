package archtest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// wallMark ends a line that needs real time, such as a network deadline or a measurement.
const wallMark = "//meridian:wallclock"

var sqlClock = regexp.MustCompile(`(?i)(^|[^.\w])((now|timeofday|(clock|statement|transaction)_timestamp)\(\)|` +
	`(current_(timestamp|date|time)|localtimestamp|localtime)\b)`)

// businessCode lists the packages that must take the time from their configuration, so that it follows a sandbox.
func businessCode() []string {
	return []string{"central/...", "edge/aaa", "edge/console", "edge/internal/selfcare", "edge/mediation"}
}

// realTimeCode lists the packages and files in businessCode that may read the machine's clock without wallMark.
func realTimeCode() []string {
	return []string{
		// Test support and benchmarks.
		"central/database/cockroach/peersql", "central/office/billing/runs/workload", "central/office/payments/intake/baresql",
		"central/office/testkit", "central/office/insight/reports/workload",
		// Mechanisms.
		"central/office/platform/backups", "central/office/kit/loop", "central/office/kit/jobs/long",
		"central/office/kit/roster",
		// The first release's files, which have timers, deadlines and certificates.
		"central/alarms.go", "central/database/cockroach/db.go", "central/database/cockroach/migrate.go",
		"central/metrics.go", "edge/aaa/effects.go", "edge/aaa/effects_queue.go",
		"edge/aaa/effects_send.go", "edge/aaa/handler.go", "edge/aaa/registry.go",
	}
}

func TestBusinessCodeDoesNotReadTheMachinesClock(t *testing.T) {
	for _, place := range clockReads(t, os.DirFS("../../..")) {
		t.Errorf("%s reads the machine's clock: use the configured Now or, for real time, end the line with %s",
			place, wallMark)
	}
}

func TestClockReadsAreFound(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	got := clockReads(t, fstest.MapFS{
		"central/a/a.go": file(`package a
			import clock "time"
			var a = clock.Now
			var b = clock.Since(x) //meridian:wallclock
			var c = clock.Until(x)
			var d = "SELECT a FROM t WHERE b < now()"
			var e = "SELECT a FROM t WHERE b < $1"
			var f = env.Now()`),
		"central/a/a_test.go":                  file(`package a; import "time"; var a = time.Now()`),
		"central/a/1.sql":                      file("-- not now()\nCREATE TABLE t (a DATE DEFAULT CURRENT_DATE)"),
		"central/office/platform/backups/b.go": file(`package b; import "time"; var a = time.Now()`),
		"radius/r.go":                          file(`package r; import "time"; var a = time.Now()`),
	})
	want := []string{"central/a/1.sql:2", "central/a/a.go:3", "central/a/a.go:5", "central/a/a.go:6"}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// clockReads returns the places in business code that read the machine's or the database's clock.
func clockReads(t *testing.T, tree fs.FS) (places []string) {
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		dir, ext := path.Dir(name), path.Ext(name)
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || d.Name()[0] == '.'):
			return fs.SkipDir
		case ext != ".go" && ext != ".sql", strings.HasSuffix(name, "_test.go"), !anyMatch(businessCode(), dir),
			slices.Contains(realTimeCode(), dir), slices.Contains(realTimeCode(), name):
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		lines := strings.Split(string(source), "\n")
		found := sqlClockLines(lines)
		if ext == ".go" {
			found, err = goClockLines(name, source)
		}
		for _, n := range slices.Compact(found) {
			if !strings.Contains(lines[n-1], wallMark) {
				places = append(places, fmt.Sprintf("%s:%d", name, n))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return places
}

func sqlClockLines(lines []string) (found []int) {
	for i, line := range lines {
		if code, _, _ := strings.Cut(line, "--"); sqlClock.MatchString(code) {
			found = append(found, i+1)
		}
	}
	return found
}

func goClockLines(name string, source []byte) (found []int, _ error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	timePackage := "time"
	ast.Inspect(file, func(node ast.Node) bool {
		reads := false
		switch n := node.(type) {
		case *ast.ImportSpec:
			if n.Path.Value == `"time"` && n.Name != nil {
				timePackage = n.Name.Name
			}
		case *ast.SelectorExpr:
			x, ok := n.X.(*ast.Ident)
			reads = ok && x.Name == timePackage && slices.Contains([]string{"Now", "Since", "Until"}, n.Sel.Name)
		case *ast.BasicLit:
			reads = n.Kind == token.STRING && sqlClock.MatchString(n.Value)
		}
		if reads {
			found = append(found, files.Position(node.Pos()).Line)
		}
		return true
	})
	return found, nil
}
