package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

// atOnce is how many packages the everyday suite tests at once, and how many tests start clusters at once. Tests wait
// for processes and timers much of the time, so that is more than there are cores.
func atOnce() int { return runtime.NumCPU() + 1 }

// listPackages reads the packages with tests below the current directory.
func listPackages(ctx context.Context, stderr io.Writer) ([]*testPackage, error) {
	cmd := exec.CommandContext(ctx, "go", "list", "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles", "./...")
	cmd.Stderr = stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var packages []*testPackage
	for in := json.NewDecoder(bytes.NewReader(out)); in.More(); {
		var listed struct {
			ImportPath, Dir           string
			TestGoFiles, XTestGoFiles []string
		}
		if err := in.Decode(&listed); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		files := slices.Concat(listed.TestGoFiles, listed.XTestGoFiles)
		if len(files) == 0 {
			continue
		}
		for i := range files {
			files[i] = filepath.Join(listed.Dir, files[i])
		}
		p, err := readPackage(listed.ImportPath, files)
		if err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// schedule is the runs of go test, and the tests that must pass.
type schedule struct {
	groups   [][]string
	beside   bool // the first group runs beside the others
	fill     bool // the last group begins as soon as the first has ended, or all the others have
	required []testID
}

// each calls run for every group, and returns when all have ended.
func (s schedule) each(run func(group []string)) {
	groups, last := s.groups, func() {}
	if s.fill {
		var begun atomic.Bool
		groups, last = groups[:len(groups)-1], func() {
			if !begun.Swap(true) {
				run(s.groups[len(s.groups)-1])
			}
		}
	}
	var lanes sync.WaitGroup
	lane := func(groups [][]string) {
		lanes.Go(func() {
			for _, group := range groups {
				run(group)
			}
			last()
		})
	}
	if s.beside && len(groups) > 1 {
		lane(groups[:1])
		groups = groups[1:]
	}
	lane(groups)
	lanes.Wait()
}

// choose returns the schedule of a suite or an area.
func (pl plan) choose(ctx context.Context, area string, listed []testID, stderr io.Writer) (schedule, error) {
	packages, err := listPackages(ctx, stderr)
	if err == nil && area != "" {
		packages, err = inArea(packages, area)
	}
	if err != nil {
		return schedule{}, err
	}
	work, err := pl.groups(packages)
	work.required = pl.required(packages, listed)
	return work, err
}
