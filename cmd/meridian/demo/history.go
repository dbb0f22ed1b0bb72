package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
)

// plantAt says what a directory becomes that is new now. With the showcase it is a sandbox that begins in the past.
// Without it, it behaves as production unless a sandbox is asked for: such demos serve to try mail and webhooks.
func (c *Config) plantAt(now time.Time) plant.Config {
	out := plant.Config{Layout: plant.Layout{Dir: c.Dir, Network: c.Network, Nodes: c.Nodes}, StoreURL: c.StoreURL, Logger: c.Logger}
	switch {
	case c.Sandbox != nil && !*c.Sandbox:
	case !c.Once && !c.NoShowcase:
		out.SandboxStart, out.HistoryEnd = showcase.HistoryStart(now), now
	case c.Sandbox != nil:
		out.SandboxStart = now
	}
	return out
}

// makeHistory brings a sandbox to the present. It precedes the scenario's subscribers, who would slow it down.
func (d *demo) makeHistory(ctx context.Context) error {
	if !d.plant.History.Pending() {
		return nil
	}
	d.brief.begin(stageHistory)
	end := d.plant.History.End
	readDay := func(ctx context.Context) (string, error) { return d.sandboxDay(ctx, end) }
	ctx, progress, stopWatching := watchProgress(ctx, showcaseTimeout, readDay)
	defer stopWatching()
	if err := d.startSouth(ctx); err != nil {
		return err
	}
	const what = "twelve months of customers, traffic, invoices and payments"
	err := d.step("history", func() (string, error) {
		stop := d.out.watch(func() string { return "  history      " + progress() })
		defer stop()
		err := showcase.MakeHistory(ctx, d.plant, func(time.Time) {})
		if err != nil && errors.Is(context.Cause(ctx), errStalled) {
			err = fmt.Errorf("the clock has stayed at %s for %.0f minutes (%s): read the logs, then continue with --dir %s",
				progress(), showcaseTimeout.Minutes(), err.Error(), d.plant.Dir)
		}
		return what, err
	})
	if err != nil {
		return err
	}
	d.brief.done(what)
	return nil
}

// sandboxDay reads the sandbox's date, and moves the progress bar to it.
func (d *demo) sandboxDay(ctx context.Context, end time.Time) (string, error) {
	clock, err := d.plant.Centre.Clock(ctx)
	if err != nil {
		return "", err
	}
	day, start := clock.Now.UTC().Format(time.DateOnly), showcase.HistoryStart(end)
	d.brief.advance(clock.Now.Sub(start).Hours()/end.Sub(start).Hours(), day)
	return day, nil
}

func (d *demo) startSouth(ctx context.Context) error {
	if d.southRuns {
		return nil
	}
	d.southRuns = true
	p := d.plant
	err := d.step("region south", func() (string, error) {
		return plant.SouthNode + " serves a second region", p.StartSouth(ctx)
	})
	if begins := p.History.Pending() && p.History.Steps == 0; err != nil || !begins && !p.EastFounded {
		return err
	}
	return d.step("region east", func() (string, error) { return "east-1 serves a third region", p.StartEast(ctx) })
}
