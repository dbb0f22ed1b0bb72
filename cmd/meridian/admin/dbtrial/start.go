package dbtrial

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"

	"meridian/central"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
)

// The centre is small, because the cluster may be serving production.
const (
	connections = 8
	workers     = 2
)

// migrationProgress prints the records of cockroach.Config.MigrationLog.
type migrationProgress struct {
	slog.Handler
	trial *trial
	total int64
}

func (*migrationProgress) Enabled(context.Context, slog.Level) bool { return true }

func (p *migrationProgress) Handle(_ context.Context, r slog.Record) error {
	values := map[string]any{}
	for a := range r.Attrs {
		values[a.Key] = a.Value.Any()
	}
	p.total, _ = values["total"].(int64)
	if values["done"] != values["total"] {
		p.trial.line("", "migrate", fmt.Sprintf("%v of %d", values["done"], p.total))
	}
	return nil
}

func (t *trial) migrate(ctx context.Context) (string, error) {
	progress := &migrationProgress{Handler: slog.DiscardHandler, trial: t}
	cfg := cockroach.DefaultConfig()
	cfg.MigrationLog, cfg.MigratePastRefusals = slog.New(progress), true
	db, err := cockroach.Open(ctx, t.scratch.url, cfg)
	if err != nil {
		return "", err
	}
	defer db.Close()
	err = db.Migrate(ctx)
	return fmt.Sprintf("%d schema changes", progress.total), err
}

func (t *trial) start(ctx context.Context) (string, error) {
	if err := t.openPlant(ctx); err != nil {
		return "", err
	}
	if err := t.startCentre(ctx); err != nil {
		return "", err
	}
	ctx, cancel := t.patiently(ctx)
	defer cancel()
	if err := t.plant.Found(ctx); err != nil {
		return "", t.explain(err)
	}
	if err := showcase.SetUpSeller(ctx, t.plant); err != nil {
		return "", t.explain(err)
	}
	if err := t.plant.StartNodes(); err != nil {
		return "", err
	}
	return "a centre and a region, as a sandbox on " + firstDay().Format("2 January 2006"), t.plant.FeedApplied(ctx)
}

// openPlant prepares the directory. It takes free loopback ports between Meridian's own and the ephemeral ones.
func (t *trial) openPlant(ctx context.Context) (err error) {
	const tries, leastShift, shifts = 10, 10_000, 14_000
	layout := plant.Layout{Dir: t.dir, Nodes: 1}
	for range tries {
		layout.Network = fmt.Sprint("127.", 1+rand.N(254)) //nolint:gosec // it is no secret
		layout.PortShift = leastShift + rand.N(shifts)     //nolint:gosec // the same
		if err = layout.FreePorts(ctx); !errors.Is(err, plant.ErrPortTaken) {
			break
		}
	}
	if err != nil {
		return err
	}
	t.plant, err = plant.Open(ctx, plant.Config{Layout: layout, StoreURL: t.scratch.url, SandboxStart: firstDay()})
	if err != nil {
		return err
	}
	return t.plant.StartStore(ctx)
}

func (t *trial) startCentre(ctx context.Context) error {
	cfg, _, err := config.LoadCentral(t.plant.CentreConfig(), nil)
	if err != nil {
		return err
	}
	if t.log, err = os.Create(filepath.Join(t.dir, "centre.log")); err != nil {
		return err
	}
	cfg.Logger, cfg.Version = slog.New(slog.NewJSONHandler(t.log, nil)), t.Version
	cfg.Migrate = false // after a refused migration, the trial continues with the schema that there is
	cfg.Database.MaxConns, cfg.Workers = connections, workers
	cfg.Database.ApplicationName, cfg.Database.BeforeCommit = "meridian-trial", t.forceRetry
	if t.centre, err = central.New(cfg); err != nil {
		return err
	}
	return t.centre.Start(ctx)
}
