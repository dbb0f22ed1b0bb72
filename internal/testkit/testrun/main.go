package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// Exit statuses, as those of all of Meridian's programs.
const (
	exitOK     = 0
	exitFailed = 1
	exitUsage  = 2
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr, os.Getenv("CI") == "true"))
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer, strict bool) int {
	own, groups := split(args)
	flags := flag.NewFlagSet("testrun", flag.ContinueOnError)
	flags.SetOutput(stderr)
	slowest := flags.Int("slowest", 20, "how many of the slowest tests to list")
	beside := flags.Bool("beside", false, "run the first group beside the others")
	requiredFile := flags.String("required", "", "file with a 'package Test' a line: tests that must have passed")
	suite := flags.String("suite", "", "everyday or deep: choose the tests by what they declare")
	race := flags.Bool("race", false, "with -suite: use the race detector")
	area := flags.String("area", "", "with -suite: only this area of the office")
	recorded := flags.String("sql", "", "run no test, and check the SQL that a failed run has left in this directory")
	if err := flags.Parse(own); err != nil {
		return exitUsage
	}
	if *recorded != "" {
		text, clean := checkSQL(*recorded)
		fmt.Fprint(stdout, text)
		if !clean {
			return exitFailed
		}
		return exitOK
	}
	planned := *suite == "everyday" || *suite == "deep"
	if planned == (len(groups) > 0) || flags.NArg() > 0 {
		fmt.Fprintln(stderr, "testrun: give -suite everyday or deep, or name the packages after --, as in: testrun -- -race ./...")
		return exitUsage
	}
	required, err := readRequired(*requiredFile)
	work := schedule{groups: groups, beside: *beside, required: required}
	if err == nil && planned {
		work, err = plan{deep: *suite == "deep", race: *race}.choose(ctx, *area, required, stderr)
	}
	if err != nil {
		fmt.Fprintln(stderr, "testrun:", err)
		return exitUsage
	}

	sqlDir, err := newSQLDir()
	if err != nil {
		fmt.Fprintln(stderr, "testrun: make a directory for the executed SQL:", err)
		return exitFailed
	}

	database := databaseDir(sqlDir)
	if err := errors.Join(os.RemoveAll(database), os.Mkdir(database, 0o700)); err != nil {
		fmt.Fprintln(stderr, "testrun: make a directory for the tests' database:", err)
		return exitFailed
	}
	defer func() { _ = os.RemoveAll(database) }() // the next run removes what is left

	rep := newReport(stdout)
	rep.expect(work.groups)
	stopProgress := rep.showProgress(work.required)
	failed := runAll(ctx, work, sqlDir, rep, stderr)
	stopProgress()
	clean := rep.summary(*slowest, work.required)
	if strict && !clean {
		failed = true
		fmt.Fprintln(stdout, "\nCI=true: a test that was skipped or did not run fails the run")
	}
	sqlReport, sqlClean := checkSQL(sqlDir)
	fmt.Fprint(stdout, sqlReport)
	if sqlClean {
		_ = os.RemoveAll(sqlDir) // one that is left only changes the next run's name
	} else {
		failed = true
	}
	rep.failures()
	failed = failed || rep.failed() || ctx.Err() != nil
	fmt.Fprintf(stdout, "\n%s\n", rep.totals(failed))
	if failed {
		return exitFailed
	}
	return exitOK
}

// runAll runs the groups of a schedule. It returns whether one failed as a whole.
func runAll(ctx context.Context, work schedule, sqlDir string, rep *report, stderr io.Writer) bool {
	var failed atomic.Bool
	work.each(func(group []string) {
		if ctx.Err() != nil {
			return
		}
		if err := goTest(ctx, group, sqlDir, rep, stderr); err != nil {
			failed.Store(true)
			fmt.Fprintf(stderr, "testrun: go test: %v\n", err)
		}
	})
	return failed.Load()
}

// split separates the program's own arguments from the groups, each of which
// begins with `--`. A group without an argument is dropped: `go test` alone
// would test the current directory.
func split(args []string) (own []string, groups [][]string) {
	current := -1
	for _, arg := range args {
		switch {
		case arg == "--":
			groups = append(groups, nil)
			current++
		case current < 0:
			own = append(own, arg)
		default:
			groups[current] = append(groups[current], arg)
		}
	}
	kept := groups[:0]
	for _, group := range groups {
		if namesPackage(group) {
			kept = append(kept, group)
		}
	}
	return own, kept
}

// namesPackage tells whether a group has more than flags. A flag's value in an
// argument of its own looks like a package; those are durations and numbers
// here, which no package's name begins with.
func namesPackage(group []string) bool {
	for _, arg := range group {
		if !strings.HasPrefix(arg, "-") && (arg[0] < '0' || arg[0] > '9') {
			return true
		}
	}
	return false
}

// goTest runs one group. An error says that the run failed as a whole; failed
// tests are in the report too.
func goTest(ctx context.Context, args []string, sqlDir string, rep *report, stderr io.Writer) error {
	cmd := exec.CommandContext(ctx, "go", append([]string{"test", "-json"}, args...)...)
	cmd.Env = append(os.Environ(), sqlVariable+"="+sqlDir, databaseVariable+"="+databaseDir(sqlDir))
	if slices.Contains(args, "-race") {
		cmd.Env = append(cmd.Env, "CGO_ENABLED=1") // the race detector needs it
	}
	// go test passes an interrupt on to the tests and reports what ran.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	cmd.Stderr = stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("read its output: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	readErr := rep.read(out)
	return errors.Join(readErr, cmd.Wait())
}
