// Package dbtrial is meridian doctor --trial: a short month in a scratch database on the user's cluster.
//
// The installation is the demo's, as a sandbox with one node. The centre runs in this process, so that the trial sees
// each statement that the database refuses.
package dbtrial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"meridian/central"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/verify"
)

// Config says where a trial runs.
type Config struct {
	URL     string // of the user's database, which the trial only connects to
	Version string
	Out     io.Writer
	// Verify runs meridian verify on a directory. A violated check is an error.
	Verify func(ctx context.Context, dir string) ([]verify.Finding, error)
}

type trial struct {
	Config
	scratch  *scratch
	refusals *refusals
	dir      string
	log      *os.File // the centre's
	plant    *plant.Plant
	centre   *central.Server

	retries        atomic.Int64 // that were forced
	passed, failed []string     // steps
}

// step is one line of the output.
type step struct {
	name  string
	needs []string // the steps without which it is skipped
	run   func(context.Context) (summary string, _ error)
}

func (t *trial) steps() []step {
	running := []string{"start"}
	return []step{
		{"migrate", nil, t.migrate},
		{"start", nil, t.start},
		{"import", running, t.importSubscribers},
		{"sale", running, t.sell},
		{"usage", running, t.use},
		{"payment", []string{"start", "import"}, t.pay},
		{"billing", []string{"start", "sale"}, t.bill},
		{"mass change", []string{"start", "import"}, t.changePlans},
		{"close", []string{"start", "usage"}, t.closeMonth},
		{"reports", running, t.runReports},
		{"BI login", nil, t.readAsAnalyst},
		{"verify", running, t.verify},
	}
}

// Run runs a trial, and removes what it has made, also when ctx ends. Its error is the verdict.
func Run(ctx context.Context, cfg Config) error {
	s, err := newScratch(cfg.URL)
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	t := &trial{Config: cfg, scratch: s, refusals: &refusals{}}
	if t.dir, err = os.MkdirTemp("", s.name+"-"); err != nil {
		return exitcode.Missing("make a temporary directory: %w: set TMPDIR", err)
	}
	server, err := s.create(ctx)
	if err != nil {
		return errors.Join(err, t.cleanUp(ctx))
	}
	t.line("ok", "database", s.name+" on "+server)
	for _, next := range t.steps() {
		if ctx.Err() == nil {
			t.take(cockroach.WithTracer(ctx, t.refusals), next)
		}
	}
	interrupted := ctx.Err() != nil
	refused := t.refusals.list(t.failed) // before the shutdown cancels statements
	left := t.cleanUp(ctx)
	if left == nil {
		t.line("ok", "clean-up", "everything that the trial made is removed")
	}
	for _, r := range refused {
		t.print("\n%s\n", r.String())
	}
	t.print("\n")
	return errors.Join(t.verdict(interrupted, len(refused), left == nil), left)
}

func (t *trial) take(ctx context.Context, s step) {
	for _, needed := range s.needs {
		if !slices.Contains(t.passed, needed) {
			t.line("skipped", s.name, "it needs the step "+needed)
			return
		}
	}
	t.refusals.begin(s.name)
	summary, err := s.run(ctx)
	switch {
	case err == nil:
		t.passed = append(t.passed, s.name)
		t.line("ok", s.name, summary)
	case ctx.Err() != nil:
		t.line("stopped", s.name, "cleaning up; another Ctrl-C would leave the scratch database behind")
	default:
		t.failed = append(t.failed, s.name)
		t.line("FAILED", s.name, firstLine(err))
	}
}

func (t *trial) verdict(interrupted bool, refused int, clean bool) error {
	switch {
	case interrupted:
		return exitcode.Check("the trial was interrupted")
	case len(t.failed) > 0:
		return exitcode.Check("the trial failed at: %s. Refused statements: %d", strings.Join(t.failed, ", "), refused)
	case refused > 0:
		return exitcode.Check("the trial failed, although every step finished. Refused statements: %d", refused)
	case clean:
		t.print("The trial passed: every step finished, and the database refused no statement.\n")
	}
	return nil
}

// cleanUp stops and removes whatever exists so far. Its error says what is left, and how to remove it.
func (t *trial) cleanUp(ctx context.Context) error {
	if t.plant != nil {
		_ = t.plant.KillNode(1) // its data is not needed again
		_ = t.plant.Close()     // it would report a node that has died, as a step has already
	}
	if t.centre != nil {
		t.centre.Close()
	}
	if t.log != nil {
		_ = t.log.Close() // it is deleted
	}
	if err := errors.Join(t.scratch.drop(ctx), os.RemoveAll(t.dir)); err != nil {
		return exitcode.Check("the clean-up failed: %w", err)
	}
	return nil
}

func (t *trial) line(state, name, text string) { t.print("%-8s %-12s %s\n", state, name, text) }

// print ignores errors, because the trial must clean up also when nobody reads its output.
func (t *trial) print(format string, args ...any) { _, _ = fmt.Fprintf(t.Out, format, args...) }

// firstLine shortens joined errors to the first.
func firstLine(err error) string {
	lines := strings.Split(strings.ReplaceAll(err.Error(), "\n\t", " "), "\n") // pgx indents the causes of one error
	if len(lines) > 1 {
		return fmt.Sprintf("%s (and %d more)", lines[0], len(lines)-1)
	}
	return lines[0]
}
