package admin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"meridian/cmd/meridian/audit"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/ctl"
	"meridian/cmd/meridian/install"
	"meridian/internal/pure/verify"
)

// verifyInstallation checks a directory of `meridian up` or `meridian init`. While it
// runs, every region is asked. When it is stopped, only its own nodes can be read.
func (v *verifyFlags) verifyInstallation(ctx context.Context, dir string, d *install.Dir, w *verify.Witness, log *slog.Logger) (*audit.Result, error) {
	if d.Kind == install.Node {
		return nil, exitcode.Misuse("%s holds only a node: run verify with the centre's directory", dir)
	}
	if v.archiveDir == "" {
		v.archiveDir = archiveDirOf(d)
	}
	locked, err := install.Open(dir)
	if err == nil {
		defer locked.Close()
		return v.verifyStopped(ctx, locked, w, log)
	}
	if !errors.Is(err, install.ErrRunning) {
		return nil, err
	}
	storeURL, err := d.StoreURL()
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	source, err := allRegions(ctx, ctl.Connect(dir))
	if err != nil {
		return nil, err
	}
	return v.compare(ctx, storeURL, d.CheckpointCAFile(), source, w, log)
}

// allRegions returns a source that audits each region. A region that cannot be
// reached is listed as missing, and the others are still checked.
func allRegions(ctx context.Context, c *ctl.Connection) (audit.Source, error) {
	centre, err := c.Client("")
	if err != nil {
		return nil, err
	}
	regions, err := centre.OpenRegions(ctx)
	if err != nil {
		return nil, c.Explain(err)
	}
	return func(ctx context.Context) (reports []verify.EdgeReport, missing []error, _ error) {
		for _, region := range regions {
			nodes, err := membersOf(ctx, c, centre, region)
			if err == nil {
				some, silent, failed := audit.Reports(ctx, nodes)
				reports, missing, err = append(reports, some...), append(missing, silent...), failed
			}
			if err != nil {
				missing = append(missing, fmt.Errorf("region %s: %w", region, err))
			}
		}
		return reports, missing, nil
	}, nil
}

// membersOf returns clients of the enrolled nodes that are members of a region now.
func membersOf(ctx context.Context, c *ctl.Connection, centre *apiclient.Client, region string) ([]*apiclient.Client, error) {
	enrolled, err := install.EnrolledNodes(ctx, centre, region)
	if err != nil {
		return nil, err
	}
	byName := map[string]*apiclient.Client{}
	for _, n := range enrolled {
		if n.ReplacedAt != nil {
			continue
		}
		if byName[n.Name], err = c.Client(n.URL()); err != nil {
			return nil, err
		}
	}
	for _, node := range byName {
		view, err := node.Members(ctx)
		if err != nil || view.Leader == "" {
			continue
		}
		var members []*apiclient.Client
		for _, m := range view.Members {
			if client := byName[m.ID]; client != nil {
				members = append(members, client)
			}
		}
		return members, nil
	}
	return nil, errors.New("no node that joined by invitation responds and has a leader")
}

func (v *verifyFlags) verifyStopped(ctx context.Context, d *install.Dir, w *verify.Witness, log *slog.Logger) (_ *audit.Result, err error) {
	var reports []verify.EdgeReport
	if d.Kind == install.Single {
		if d.Node == nil {
			return nil, exitcode.Misuse("the installation has never run: start it with meridian up")
		}
		if reports, err = readStoppedNodes(d); err != nil {
			return nil, err
		}
		db, startErr := d.StartStore(ctx, 0, log)
		if startErr != nil {
			return nil, exitcode.Missing("%w", startErr)
		}
		defer func() { err = errors.Join(err, db.Close()) }()
	}
	storeURL, err := d.StoreURL()
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	return v.compare(ctx, storeURL, d.CheckpointCAFile(), audit.Fixed(reports), w, log)
}

func readStoppedNodes(d *install.Dir) (reports []verify.EdgeReport, _ error) {
	nodes, err := d.LocalNodes()
	if err != nil {
		return nil, err
	}
	for _, node := range nodes {
		cfg, err := node.NodeSettings()
		if err != nil {
			return nil, err
		}
		some, err := readStoppedRegion([]string{node.Resolve(cfg.Dir)}, node.Resolve(cfg.DataRingFile))
		if err != nil {
			return nil, err
		}
		reports = append(reports, some...)
	}
	return reports, nil
}
