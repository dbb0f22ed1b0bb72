package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

const progressEvery = 30 * time.Second

// expect notes how often each package will run.
func (r *report) expect(groups [][]string) {
	for _, arg := range slices.Concat(groups...) {
		r.runs[arg]++ // flags are counted too, and are never asked for
	}
}

// showProgress prints how many of the required tests have ended, at intervals, until stop is called.
func (r *report) showProgress(required []testID) (stop func()) {
	began, done := time.Now(), make(chan struct{})
	var showing sync.WaitGroup
	showing.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(progressEvery):
				r.progress(required, time.Since(began))
			}
		}
	})
	return func() {
		close(done)
		showing.Wait()
	}
}

func (r *report) progress(required []testID, elapsed time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	ended, all := 0, 0
	for _, id := range required {
		if id.isSubtest() {
			continue
		}
		if all++; r.results[id] != "" {
			ended++
		}
	}
	if all > 0 {
		_, _ = fmt.Fprintf(r.out, "testrun: %d of %d tests done after %s\n", ended, all, elapsed.Round(time.Second))
	}
}

func (id testID) isSubtest() bool { return strings.Contains(id.test, "/") }

// totals returns the closing line. It counts no subtests. A package that failed outside its tests, as when it does
// not compile, counts as one failure, and so does a run that failed for any other reason.
func (r *report) totals(runFailed bool) string {
	count := map[string]int{"fail": len(r.brokenPackages())}
	for id, result := range r.results {
		if !id.isSubtest() {
			count[result]++
		}
	}
	if runFailed {
		count["fail"] = max(count["fail"], 1)
	}
	line := fmt.Sprintf("%d passed, %d failed", count["pass"], count["fail"])
	if count["skip"] > 0 {
		line += fmt.Sprintf(", %d skipped", count["skip"])
	}
	return line
}

// brokenPackages returns the packages that failed, although none of their tests did.
func (r *report) brokenPackages() []string {
	failed := maps.Clone(r.verdict)
	maps.DeleteFunc(failed, func(_, line string) bool { return !strings.HasPrefix(line, "FAIL") })
	for id, result := range r.results {
		if result == "fail" && !id.isSubtest() {
			delete(failed, id.pkg)
		}
	}
	return slices.Sorted(maps.Keys(failed))
}
