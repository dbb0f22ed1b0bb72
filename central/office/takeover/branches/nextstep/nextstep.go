// Package nextstep finds what to do next in a branch's migration. The console and the commands give the same advice.
package nextstep

import (
	"fmt"
	"net/url"
	"slices"

	"meridian/central/api"
	"meridian/central/office/takeover/branches"
)

// Step is a thing to do.
type Step int

// Steps. From Upload to Finished, they are in the order of the work.
const (
	Wait     Step = iota // a run is under way
	Resume               // a wave has failed
	RollBack             // a roll-back has failed
	HandBack             // the package is older than a roll-back
	Upload
	Map
	Plans
	Duplicates
	Check
	Findings
	DryRun
	Problems
	Parallel
	Differences
	Pilot
	Wave
	Finished
	Access // the dry run has unexplained access differences; it comes after Problems
)

// Getter decodes the response of a GET. The path is below the branch's route.
type Getter func(path string, out any) error

// Latest returns the branch's latest run of a kind. Its Number is 0 if there is none.
func Latest(b *branches.Branch, kind string) (latest branches.Run) {
	for _, run := range slices.Concat(b.Runs, b.Waves) {
		if run.Kind == kind {
			latest = run
		}
	}
	return latest
}

// Running returns the run that is under way.
func Running(b *branches.Branch) (branches.Run, bool) {
	for _, run := range slices.Concat(b.Runs, b.Waves) {
		if run.State == branches.Running {
			return run, true
		}
	}
	return branches.Run{}, false
}

// Of returns the next step.
func Of(b *branches.Branch, get Getter) (Step, error) {
	wave, mapped := Latest(b, branches.KindWave), Latest(b, branches.KindMap)
	switch _, running := Running(b); {
	case running:
		return Wait, nil
	case Latest(b, branches.KindRollBack).State == branches.Failed:
		return RollBack, nil
	case b.Unmapped:
		return Upload, nil
	case wave.State == branches.Failed && wave.Package == b.Package.Number && b.Package.State == branches.Ready:
		return Resume, nil
	case b.Moved > 0 && mapped.State == branches.Done && b.Moved >= mapped.Result.Counts["accounts"] && b.Package.Number == wave.Package:
		return Finished, nil
	case b.Package == nil || b.Package.State != branches.Ready:
		return Upload, nil
	}
	for _, w := range b.Waves {
		if w.State != branches.RolledBack {
			continue
		}
		var back branches.Run
		if err := get(fmt.Sprint("/runs/roll-back/", w.Number), &back); err != nil ||
			back.CreatedAt.After(b.Package.CreatedAt) && back.CreatedAt.After(wave.CreatedAt) {
			return HandBack, err
		}
	}
	if step, err := prepare(b, get); err != nil || step != DryRun {
		return step, err
	}
	dry, parallel := Latest(b, branches.KindDryRun), Latest(b, branches.KindParallel)
	if dry.State != branches.Done || dry.Stale {
		return DryRun, nil
	}
	if dry.Result.Counts[branches.AccessCount] > 0 && (dry.Result.Passed || b.Moved > 0) {
		var found branches.Access
		if err := get("/access", &found); err != nil || found.Unexplained > 0 {
			return Access, err
		}
	}
	switch {
	case b.Moved > 0:
		return Wave, nil
	case !dry.Result.Passed:
		return Problems, nil
	case mapped.Result.NoMoney:
		return Pilot, nil
	case parallel.State != branches.Done || parallel.Stale:
		return Parallel, nil
	case !parallel.Result.Passed:
		return Differences, nil
	}
	return Pilot, nil
}

// prepare returns the first step before the dry run that is still open, or DryRun.
func prepare(b *branches.Branch, get Getter) (Step, error) {
	done := func(kind string) bool {
		run := Latest(b, kind)
		return run.State == branches.Done && run.Package == b.Package.Number
	}
	if !done(branches.KindMap) {
		return Map, nil
	}
	if open, err := contains(get, "/plans?", func(p branches.Plan) bool { return p.Offering == "" && p.Subscriptions > 0 }); open || err != nil {
		return Plans, err
	}
	if open, err := contains(get, "/duplicates?", func(d branches.Duplicate) bool { return d.Decision == "" }); open || err != nil {
		return Duplicates, err
	}
	if !done(branches.KindCheck) {
		return Check, nil
	}
	if open, err := Unwaived(get); open || err != nil {
		return Findings, err
	}
	return DryRun, nil
}

// Unwaived reports whether a critical finding has no waiver.
func Unwaived(get Getter) (bool, error) {
	return contains(get, "/findings?severity=critical&", func(f branches.Finding) bool { return f.Waiver == nil })
}

func contains[T any](get Getter, list string, open func(T) bool) (bool, error) {
	for after := ""; ; {
		var page api.List[T]
		err := get(list+"limit=1000&after="+url.QueryEscape(after), &page)
		if found := slices.ContainsFunc(page.Items, open); found || err != nil || page.Next == "" {
			return found, err
		}
		after = page.Next
	}
}
