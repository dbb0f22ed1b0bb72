package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
)

// maxOutputBytes bounds what is kept of one package's output until it is known
// whether the package failed.
const maxOutputBytes = 4 << 20

// event is a line of `go test -json`; see `go doc test2json`.
type event struct {
	Action  string
	Package string
	Test    string
	Elapsed float64 // seconds
	Output  string
}

// testID names a test or subtest of a package.
type testID struct{ pkg, test string }

func (id testID) String() string { return id.pkg + " " + id.test }

// pkgState is what is known of a package that has not ended.
type pkgState struct {
	line      string // go test's result
	output    []event
	bytes     int
	truncated bool
	passed    map[string]bool // tests whose output is of no interest any more
}

// report follows the events of one or more runs, also at the same time, and shows them as
// go test does.
type report struct {
	mu      sync.Mutex // held while a line is taken in
	out     io.Writer
	open    map[string]*pkgState
	results map[testID]string // pass, fail or skip
	elapsed map[testID]float64
	reasons map[testID]string // why a test was skipped or failed
	runs    map[string]int    // how many runs of a package have yet to end
	verdict map[string]string // go test's line of each package
	seconds map[string]float64
	bad     bool
}

func newReport(out io.Writer) *report {
	return &report{
		out: out, open: map[string]*pkgState{}, results: map[testID]string{},
		elapsed: map[testID]float64{}, reasons: map[testID]string{},
		runs: map[string]int{}, verdict: map[string]string{}, seconds: map[string]float64{},
	}
}

// read consumes the output of one `go test -json`. Lines that are no events,
// such as those of a tool that failed, are shown as they are.
func (r *report) read(in io.Reader) error {
	lines := bufio.NewReader(in)
	begun := map[string]bool{} // packages of this run
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			begun[r.line(line)] = true
		}
		if errors.Is(err, io.EOF) {
			r.abandon(begun)
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the test output: %w", err)
		}
	}
}

// line takes one line in and returns the package that it is about.
func (r *report) line(line []byte) (pkg string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var e event
	if json.Unmarshal(line, &e) != nil || e.Action == "" {
		fmt.Fprint(r.out, string(line))
		return ""
	}
	r.add(e)
	return e.Package
}

func (r *report) add(e event) {
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		r.keep(e)
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(e)
		} else {
			r.endTest(e)
		}
	}
}

func (r *report) state(pkg string) *pkgState {
	s := r.open[pkg]
	if s == nil {
		s = &pkgState{passed: map[string]bool{}}
		r.open[pkg] = s
	}
	return s
}

func (r *report) keep(e event) {
	s := r.state(e.Package)
	if isPackageLine(e) {
		s.line = e.Output
		return
	}
	if s.bytes+len(e.Output) > maxOutputBytes {
		s.truncated = true
		return
	}
	s.bytes += len(e.Output)
	s.output = append(s.output, e)
}

func (r *report) endTest(e event) {
	id := testID{e.Package, e.Test}
	r.results[id], r.elapsed[id] = e.Action, e.Elapsed
	s := r.state(e.Package)
	if e.Action != "pass" {
		r.reasons[id] = reason(s.output, e.Test)
	}
	if e.Action == "fail" {
		return
	}
	s.passed[e.Test] = true
	if strings.Contains(e.Test, "/") {
		return // dropped with its parent, or shown if the package fails otherwise
	}
	s.output = slices.DeleteFunc(s.output, func(o event) bool {
		gone := o.Test == e.Test || strings.HasPrefix(o.Test, e.Test+"/")
		if gone {
			s.bytes -= len(o.Output)
		}
		return gone
	})
}

func (r *report) endPackage(e event) {
	s := r.state(e.Package)
	delete(r.open, e.Package)
	if e.Action == "fail" {
		r.bad = true
		r.show(s)
	}
	r.endRun(e.Package, s.line, e.Elapsed)
}

// endRun prints a package's line after its last run. A package runs twice if only some of its tests use -race.
func (r *report) endRun(pkg, line string, seconds float64) {
	r.seconds[pkg] += seconds
	switch earlier := r.verdict[pkg]; {
	case strings.HasPrefix(earlier, "FAIL"):
		line = earlier
	case earlier != "" && strings.HasPrefix(line, "ok"):
		line = fmt.Sprintf("ok  \t%s\t%.3fs\n", pkg, r.seconds[pkg])
	}
	r.verdict[pkg] = line
	if r.runs[pkg]--; r.runs[pkg] <= 0 {
		fmt.Fprint(r.out, line)
	}
}

// abandon shows what is known of those of a run's packages that never ended: go test was killed.
func (r *report) abandon(begun map[string]bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var pkgs []string
	for pkg := range r.open {
		if begun[pkg] {
			pkgs = append(pkgs, pkg)
		}
	}
	slices.Sort(pkgs)
	for _, pkg := range pkgs {
		r.bad = true
		r.show(r.open[pkg])
		r.endRun(pkg, "FAIL\t"+pkg+" [did not end]\n", 0)
		delete(r.open, pkg)
	}
}

// show prints a failed package's output, without the progress of its tests and
// what passed.
func (r *report) show(s *pkgState) {
	if s.truncated {
		fmt.Fprintf(r.out, "(output beyond the first %d MiB is left out)\n", maxOutputBytes>>20)
	}
	for _, o := range s.output {
		if o.Test != "" && (s.passed[o.Test] || strings.HasPrefix(o.Output, "=== ")) {
			continue
		}
		fmt.Fprint(r.out, o.Output)
	}
}

// isPackageLine recognizes go test's result of a package.
func isPackageLine(e event) bool {
	return e.Test == "" && (strings.HasPrefix(e.Output, "ok  \t") || strings.HasPrefix(e.Output, "FAIL\t"))
}

// reason is the text that a skipped or failed test gave, from its own output.
func reason(output []event, test string) string {
	var said []string
	for _, o := range output {
		text := strings.TrimSpace(o.Output)
		if o.Test == test && text != "" && !strings.HasPrefix(text, "=== ") && !strings.HasPrefix(text, "--- ") {
			said = append(said, text)
		}
	}
	return strings.Join(said, " ")
}

func (r *report) failed() bool { return r.bad }

// summary prints the slowest tests and those that proved nothing. It returns
// whether every test ran that should have.
func (r *report) summary(slowest int, required []testID) bool {
	r.printSlowest(slowest)
	clean := true
	var skipped []testID
	for id, result := range r.results {
		if result == "skip" {
			skipped = append(skipped, id)
		}
	}
	slices.SortFunc(skipped, byName)
	if len(skipped) > 0 {
		clean = false
		fmt.Fprintln(r.out, "\nSkipped:")
		for _, id := range skipped {
			fmt.Fprintf(r.out, "  %s: %s\n", id, cmp.Or(r.reasons[id], "no reason given"))
		}
	}
	var absent []testID
	for _, id := range required {
		if result := r.results[id]; result != "pass" && result != "fail" {
			absent = append(absent, id)
		}
	}
	if len(absent) > 0 {
		clean = false
		fmt.Fprintln(r.out, "\nRequired and not run:")
		for _, id := range absent {
			fmt.Fprintf(r.out, "  %s: %s\n", id, cmp.Or(r.results[id], "did not run"))
		}
	}
	return clean
}

func (r *report) printSlowest(n int) {
	var ids []testID
	for id := range r.elapsed {
		if !strings.Contains(id.test, "/") && r.elapsed[id] > 0 {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b testID) int {
		return cmp.Or(cmp.Compare(r.elapsed[b], r.elapsed[a]), byName(a, b))
	})
	if len(ids) > n {
		ids = ids[:n]
	}
	if len(ids) == 0 {
		return
	}
	fmt.Fprintln(r.out, "\nSlowest tests:")
	for _, id := range ids {
		fmt.Fprintf(r.out, "  %8.2fs  %s\n", r.elapsed[id], id)
	}
}

func byName(a, b testID) int {
	return cmp.Or(strings.Compare(a.pkg, b.pkg), strings.Compare(a.test, b.test))
}

// failures names the tests that failed, but not those of which a subtest did, with the
// beginning of what each said: near the end of a long output stands what to look at.
func (r *report) failures() {
	const most = 300
	var ids []testID
	for id, result := range r.results {
		if result == "fail" {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, byName)
	ids = slices.DeleteFunc(ids, func(id testID) bool {
		return slices.ContainsFunc(ids, func(o testID) bool { return o.pkg == id.pkg && strings.HasPrefix(o.test, id.test+"/") })
	})
	for _, pkg := range r.brokenPackages() {
		id := testID{pkg, "(the package)"}
		ids, r.reasons[id] = append(ids, id), "it failed outside a test; its output is above"
	}
	if len(ids) == 0 {
		return
	}
	fmt.Fprintln(r.out, "\nFailed tests:")
	for _, id := range ids {
		why := r.reasons[id]
		if len(why) > most {
			why = strings.ToValidUTF8(why[:most], "") + " …"
		}
		fmt.Fprintf(r.out, "  %s: %s\n", id, why)
	}
}

// readRequired reads 'package Test' lines; empty lines and comments are passed
// over. No file, no required tests.
func readRequired(path string) ([]testID, error) {
	if path == "" {
		return nil, nil
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("required tests: %w", err)
	}
	var ids []testID
	for i, line := range strings.Split(string(b), "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		if len(fields) != 2 {
			return nil, fmt.Errorf("required tests: %s:%d: %q: write a package and a test", path, i+1, line)
		}
		ids = append(ids, testID{fields[0], fields[1]})
	}
	return ids, nil
}
