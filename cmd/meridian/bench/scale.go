package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
)

const (
	leastScale  = 200 // customers; with fewer, some kinds of them would be missing
	leastRegion = 50  // customers, for the same reason
	// grownFile marks a directory whose installation is complete. It holds the number of customers.
	grownFile = "grown.json"
)

// scaleBench grows one installation as its users would, and then times all that they read.
func scaleBench(ctx context.Context, cfg Config) ([]Result, error) {
	size, grown, err := scaleSize(&cfg)
	if err != nil {
		return nil, err
	}
	if grown {
		cfg.Months = 0
	}
	cfg.Regions = max(cfg.Regions, 1)
	start := historyStart(cfg.Months)
	return inPlantOf(1, start, func(ctx context.Context, p *plant.Plant, cfg Config) (results []Result, err error) {
		defer func() {
			for i := range results {
				results[i].Customers = size
			}
		}()
		g := &growth{cfg: &cfg, size: size}
		if cfg.Months > 0 {
			each := withoutNew(size, cfg.Regions)
			if results, err = writeHistory(ctx, p, &cfg, start, each); err != nil {
				return results, err
			}
			g.aged = each * cfg.Regions
		}
		g.country, err = openCountry(ctx, p, cfg.Regions)
		defer func() { err = errors.Join(err, g.close()) }()
		if err != nil {
			return results, err
		}
		more, err := g.run(ctx, grown)
		return append(results, more...), err
	})(ctx, cfg)
}

// run takes the parts of the benchmark in order. A request that fails does not stop them, nor does a finding of verify.
func (g *growth) run(ctx context.Context, grown bool) (results []Result, _ error) {
	var failures error
	tolerant := func(part measure) measure {
		return func(ctx context.Context) ([]Result, error) {
			figures, err := part(ctx)
			failures = errors.Join(failures, err)
			return figures, nil
		}
	}
	parts := []measure{g.grow, g.waste, g.keep, g.settle, tolerant(g.timeReads), g.sizes,
		tolerant(g.verify), g.timeNight, g.closeMonth}
	if grown {
		start := func(ctx context.Context) ([]Result, error) { return nil, g.startNodes(ctx) }
		parts = []measure{start, g.settle, tolerant(g.timeReads), g.sizes}
	}
	for _, part := range parts {
		figures, err := part(ctx)
		if results = append(results, figures...); err != nil {
			return results, errors.Join(failures, err)
		}
	}
	return results, failures
}

// measure is a part of the benchmark.
type measure func(context.Context) ([]Result, error)

// keep marks the directory as complete.
func (g *growth) keep(context.Context) ([]Result, error) {
	return nil, os.WriteFile(filepath.Join(g.Dir, grownFile), fmt.Appendln(nil, g.size), 0o600)
}

func (g *growth) verify(ctx context.Context) ([]Result, error) {
	return g.timeSteps([]timedStep{
		{"verify", "meridian verify", func() error { return verifyBooks(ctx, g.Plant, *g.cfg) }},
	})
}

// scaleSize returns the number of customers, and whether cfg.Dir has them already.
func scaleSize(cfg *Config) (size int, grown bool, _ error) {
	if cfg.Regions < 0 || cfg.Regions > maxRegions || cfg.Relay < 0 {
		return 0, false, exitcode.Misuse("--regions is %d and --relay is %s: give 1 to %d, and 0s or more", cfg.Regions,
			cfg.Relay, maxRegions)
	}
	if cfg.Months < 0 || cfg.Months > maxMonths {
		return 0, false, exitcode.Misuse("--months is %d: give 0 to %d", cfg.Months, maxMonths)
	}
	if files, _ := os.ReadDir(cfg.Dir); len(files) > 0 { // a directory that cannot be read fails when it is opened
		text, err := os.ReadFile(filepath.Join(cfg.Dir, grownFile))
		if err != nil || json.Unmarshal(text, &size) != nil || size < leastScale {
			return 0, false, exitcode.Misuse("--dir %s holds no installation that this benchmark has finished growing: name an empty or new directory", cfg.Dir)
		}
		if s := cfg.Customers; len(s) == 1 && s[0] != size {
			return 0, false, exitcode.Misuse("--customers is %d, but --dir %s has %d: leave --customers out, or name a new directory", s[0], cfg.Dir, size)
		}
		return size, true, nil
	}
	if s := cfg.Customers; len(s) > 0 {
		size = s[len(s)-1]
	}
	if size < leastScale || size > maxImportRows {
		return 0, false, exitcode.Misuse("--customers is %v: give a size from %d to %d", cfg.Customers, leastScale, maxImportRows)
	}
	if cfg.Months > 0 && size < leastRegion*cfg.Regions {
		return 0, false, exitcode.Misuse("--customers is %d: with --months, give at least %d for each region",
			size, leastRegion)
	}
	return size, false, nil
}

// sizes reports the memory and the disk.
func (g *growth) sizes(ctx context.Context) ([]Result, error) {
	centre, centreErr := peakMiB(g.CentrePID())
	node, nodeErr := peakMiB(g.NodePID(1))
	now, err := g.read(ctx)
	return []Result{
		newResult("scale/centre_peak_mib", "MiB", "the centre since its start, without its database", []float64{centre}),
		newResult("scale/node_peak_mib", "MiB", "the first region's node since its start", []float64{node}),
		newResult("scale/account_bytes", "B", fmt.Sprintf("of the database's %d MB, for each customer", now.bytes/1e6),
			[]float64{float64(now.bytes) / float64(g.size)}),
	}, errors.Join(centreErr, nodeErr, err)
}
