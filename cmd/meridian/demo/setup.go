package demo

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"meridian/central/database/embedded"
	"meridian/cmd/meridian/audit/witness"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/local/traffic"
)

// setUp starts everything and waits until the region serves its subscribers.
func (d *demo) setUp(ctx context.Context) error {
	p, err := plant.Open(ctx, d.cfg.plantAt(d.began))
	if errors.Is(err, plant.ErrPortTaken) || errors.Is(err, plant.ErrRunning) {
		return exitcode.Missing("%w", err)
	}
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	d.plant = p
	if asked := d.cfg.Sandbox; asked != nil && *asked != p.Sandbox {
		return exitcode.Misuse("%s was made with --sandbox=%t, which cannot be changed: omit the flag, or use a new --dir", p.Dir, p.Sandbox)
	}
	if d.watched() {
		d.out.always("The console opens in a few seconds: http://%s/console/", p.CentreHTTP())
		d.brief.line("Sign in as admin with the password %s, and watch.", showcase.Password)
	} else {
		d.brief.line("Meridian %s is starting.", d.cfg.Version)
	}
	d.brief.weights = stageWeights(&d.cfg, p.History.Pending())
	d.brief.begin(stageStart)
	d.out.line("Meridian %s in %s: database, centre and %d edge nodes, each in its own process", d.cfg.Version, p.Dir, p.State.Nodes)
	err = d.step("database", func() (string, error) {
		err := p.StartStore(ctx)
		return p.StoreKind(), err
	})
	if errors.Is(err, embedded.ErrNotInstalled) {
		return exitcode.Missing("%w", err)
	}
	if err != nil {
		return err
	}
	err = errors.Join(
		d.step("centre", func() (string, error) { return "http://" + p.CentreHTTP(), p.StartCentre(ctx) }),
		d.openConsole(ctx),
		d.step("catalog", func() (string, error) { return "offerings from YAML, a region, its NAS", p.Found(ctx) }),
		d.step("edge nodes", func() (string, error) { return d.startNodes(ctx) }),
	)
	if err != nil {
		return err
	}
	d.brief.done("the database, the centre and each edge node run in their own processes")
	if err := d.makeHistory(ctx); err != nil {
		return err
	}
	return d.addSubscribers(ctx)
}

// addSubscribers waits until the region serves the scenario's subscribers.
func (d *demo) addSubscribers(ctx context.Context) error {
	p := d.plant
	d.brief.begin(stageSubscribers)
	err := errors.Join(
		d.provision(ctx),
		d.step("feed", func() (string, error) {
			if err := p.FeedApplied(ctx); err != nil {
				return "", err
			}
			return "every node has every subscriber; leases are granted", p.Founded()
		}),
		d.step("periods", func() (string, error) {
			if err := p.CatchUp(ctx); err != nil {
				return "", err
			}
			return "the region has charged the flat-rate fees", p.PeriodsPaid(ctx)
		}),
	)
	if err != nil {
		return err
	}
	d.brief.done("%d for the scenario, with accounts and deposits", p.Subscribers)
	return nil
}

// step does one thing and prints how long it took.
func (d *demo) step(name string, do func() (string, error)) error {
	if d.failed {
		return nil
	}
	began := time.Now()
	what, err := do()
	if err != nil {
		d.failed = true
		return fmt.Errorf("%s: %w", name, err)
	}
	d.out.line("  %-12s %-58s %6.2f s", name, what, time.Since(began).Seconds())
	return nil
}

func (d *demo) startNodes(ctx context.Context) (string, error) {
	if err := d.plant.StartNodes(); err != nil {
		return "", err
	}
	n, err := d.plant.Leader(ctx)
	return d.plant.NodeID(n) + " leads the region, mutual TLS", err
}

// provision makes subscribers with live figures.
func (d *demo) provision(ctx context.Context) error {
	if d.failed || d.plant.Subscribers >= d.cfg.Subscribers {
		return nil
	}
	return d.step("subscribers", func() (string, error) {
		var made atomic.Int64
		stop := d.out.watch(func() string { return fmt.Sprintf("  subscribers  %d of %d", made.Load(), d.cfg.Subscribers) })
		defer stop()
		err := d.plant.Provision(ctx, d.cfg.Subscribers, func(n int64) {
			made.Store(n)
			d.brief.advance(float64(n)/float64(d.cfg.Subscribers), fmt.Sprint(n))
		})
		return fmt.Sprintf("%d with accounts and deposits", d.plant.Subscribers), err
	})
}

// startTraffic opens the witness and brings subscribers online.
func (d *demo) startTraffic(ctx context.Context) error {
	var err error
	if d.witness, err = witness.Open(d.cfg.Witness); err != nil {
		return err
	}
	c := d.plant.Traffic()
	c.Sessions, c.Witness, c.Logger = d.cfg.Sessions, d.witness, d.cfg.Logger
	c.GiveUp = stepTimeout // a request that is given up fails check V8
	if d.watched() {       // refusals in quick succession would distort the reports
		c.Rest = 3 * time.Second
	}
	if d.traffic, err = traffic.New(c); err != nil {
		return err
	}
	return d.traffic.Start(ctx)
}
