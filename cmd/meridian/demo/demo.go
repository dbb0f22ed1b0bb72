// Package demo tells the whole story on one machine: a region is cut off, the
// centre dies, the leader dies, all come back, and the books are equal.
//
// It owns the story's order and its figures. The system is plant's, the load
// traffic's, the judgement internal/pure/verify's.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"meridian/cmd/meridian/audit/witness"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/local/traffic"
)

// Config is what the command line says.
type Config struct {
	Dir          string // empty: a temporary one, removed at a clean end
	Network      string // empty: as the directory has it, or plant.DefaultNetwork
	Nodes        int    // 0: as the directory has it, or plant.DefaultNodes
	Subscribers  int
	StoreURL     string
	Once         bool
	Verbose      bool // print the details that Once prints, instead of one screen
	NoStory      bool
	NoShowcase   bool  // leave out the second region and the console's sample data
	Sandbox      *bool // whether a new directory is a sandbox; nil: if it gets the showcase
	PhaseSeconds int
	Sessions     int
	Report       string
	Witness      string
	Version      string
	Out          io.Writer
	Logger       *slog.Logger
}

// DefaultConfig returns the documented defaults.
func DefaultConfig() Config {
	return Config{
		Subscribers: 1000, PhaseSeconds: 6, Sessions: traffic.DefaultConfig().Sessions,
	}
}

// Validate reports every fault at once.
func (c *Config) Validate() error {
	var faults []error
	need := func(ok bool, format string, args ...any) {
		if !ok {
			faults = append(faults, fmt.Errorf(format, args...))
		}
	}
	need(c.Subscribers >= 20 && c.Subscribers <= 1_000_000, "--subscribers is %d: use 20 to 1000000", c.Subscribers)
	need(c.PhaseSeconds >= 1 && c.PhaseSeconds <= 3600, "--phase-seconds is %d: use 1 to 3600", c.PhaseSeconds)
	need(c.Sessions >= 1 && c.Sessions <= 20_000, "--sessions is %d: use 1 to 20000", c.Sessions)
	need(!c.NoStory || c.Report == "", "--report needs the scenario: omit --no-story")
	layout := plant.Layout{Dir: "any", Network: cmp.Or(c.Network, plant.DefaultNetwork), Nodes: cmp.Or(c.Nodes, plant.DefaultNodes)}
	if err := layout.Validate(); err != nil {
		faults = append(faults, err)
	}
	return errors.Join(faults...)
}

// demo is one run.
type demo struct {
	cfg     Config
	out     *screen
	brief   overview
	plant   *plant.Plant
	traffic *traffic.Traffic
	witness *witness.Witness
	report  Report
	began   time.Time
	failed  bool      // a step of the set-up failed
	paid    []payment // while the link was cut
	family  *family
	voucher string // the code of the student's

	southRuns    bool
	stopShowcase []func() error
}

func newDemo(cfg Config) *demo {
	out := newScreen(cfg.Out)
	out.brief, out.quiet = !cfg.Once && !cfg.Verbose, !cfg.Once
	return &demo{cfg: cfg, out: out, brief: overview{out: out}, began: time.Now()}
}

// Run sets the system up, tells the story, and leaves it running until ctx ends
// or, with Once, stops it.
func Run(ctx context.Context, cfg Config) (err error) {
	if err := cfg.Validate(); err != nil {
		return exitcode.Misuse("%w", err)
	}
	d := newDemo(cfg)
	temporary := cfg.Dir == ""
	if temporary {
		if d.cfg.Dir, err = os.MkdirTemp("", "meridian-demo-"); err != nil {
			return exitcode.Missing("make a temporary directory: %w: choose one with --dir", err)
		}
	}
	if d.cfg.Witness == "" {
		d.cfg.Witness = filepath.Join(d.cfg.Dir, "witness.jsonl")
	}
	err = d.run(ctx)
	d.brief.hideBar()
	if d.plant != nil {
		err = errors.Join(err, d.stop())
	}
	if temporary && err == nil && d.plant != nil {
		err = d.plant.Remove()
	} else if temporary && d.plant != nil {
		d.out.always("data and logs are kept in %s", d.cfg.Dir)
	}
	return err
}

func (d *demo) run(ctx context.Context) error {
	if err := d.setUp(ctx); err != nil {
		return classify(err, exitcode.Unreachable)
	}
	realTime, err := d.plant.HasRealTime()
	if err != nil {
		return exitcode.Missing("%w", err)
	}
	const advanced = "this sandbox's clock has been advanced, and the scenario checks its records by the real time"
	if !realTime && !d.cfg.NoStory && (d.cfg.Once || d.cfg.Report != "") {
		return exitcode.Misuse("%s: use a new --dir", advanced)
	}
	if d.watched() {
		if err := d.openOffice(ctx); err != nil {
			return classify(err, exitcode.Failed)
		}
	}
	if d.cfg.NoStory {
		d.out.line("the scenario is skipped (--no-story)")
	} else if !realTime {
		d.cfg.NoStory = true
		d.out.always("the scenario is skipped: %s", advanced)
	} else if err := d.story(ctx); err != nil {
		return classify(err, exitcode.Failed)
	}
	var broken error
	if !d.cfg.NoStory {
		broken = d.verdict()
		d.tellVerdict(broken)
		if err := d.report.write(d.cfg.Report); err != nil {
			return exitcode.Missing("%w", err)
		}
	}
	if d.cfg.Once || ctx.Err() != nil {
		return broken
	}
	if err := d.finishOffice(ctx); err != nil {
		return errors.Join(broken, classify(err, exitcode.Failed))
	}
	d.brief.hideBar()
	if d.out.brief {
		d.tellAddresses()
	} else {
		d.tellWhere()
		d.tellConsole(ctx)
	}
	<-ctx.Done()
	return broken
}

// classify gives an error without an exit status the one of what was being done.
func classify(err error, code int) error {
	var has *exitcode.Error
	switch {
	case err == nil, errors.As(err, &has):
		return err
	case errors.Is(err, context.Canceled):
		return exitcode.Check("the demo was interrupted")
	}
	return &exitcode.Error{Code: code, Err: err}
}

// stop ends traffic and system; it takes no longer than their patience.
func (d *demo) stop() error {
	var faults []error
	if d.traffic != nil {
		faults = append(faults, d.traffic.Stop())
	}
	for _, stop := range d.stopShowcase {
		faults = append(faults, stop())
	}
	if d.witness != nil {
		faults = append(faults, d.witness.Close())
	}
	d.out.always("stopping: nodes, centre, database")
	if err := d.plant.Close(); err != nil {
		faults = append(faults, exitcode.Check("stop: %w", err))
	}
	return errors.Join(faults...)
}

func (d *demo) tellWhere() {
	p := d.plant
	d.out.line("")
	d.out.line("The system goes on running. Ctrl-C stops it.")
	d.out.line("  centre       http://%s/v1/regions   (token: %s)", p.CentreHTTP(), p.TokenFile())
	for n := 1; n <= p.State.Nodes; n++ {
		d.out.line("  %-12s http://%s/status   RADIUS %s, %s", p.NodeID(n), p.NodeHTTP(n), p.Auth(n), p.Acct(n))
	}
	d.out.line("  self-care    http://%s/   (user000001, pw-user000001)", p.NodeSelfCare(1))
	if !d.cfg.NoShowcase {
		d.out.line("  %-12s http://%s/status   RADIUS %s, %s", plant.SouthNode, p.SouthHTTP(), p.SouthAuth(), p.SouthAcct())
	}
	d.out.line("  data, logs   %s", p.Dir)
	d.out.line("Try:")
	d.out.line("  echo 'User-Name=user000001,User-Password=pw-user000001,Message-Authenticator=0x00' | radclient -x %s auth %s", p.Auth(1), plant.Secret)
	d.out.line("  curl -s -H \"Authorization: Bearer $(cat %s)\" http://%s/v1/accounts/acc000001/statement", p.TokenFile(), p.CentreHTTP())
	d.out.line("  meridian load --dir %s --seconds 30", p.Dir)
	d.out.line("  meridian verify --dir %s --witness %s", p.Dir, d.cfg.Witness)
	if p.Sandbox {
		d.out.line("  meridian ctl clock advance --dir %s --by 1month --simulate", p.Dir)
	}
}
