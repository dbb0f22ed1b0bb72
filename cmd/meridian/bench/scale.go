package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
)

const (
	leastScale = 200 // customers; with fewer, some kinds of them would be missing
	// grownFile marks a directory whose installation is complete. It holds the number of customers.
	grownFile = "grown.json"
)

// scaleBench grows one installation as its users would, and then times all that they read.
func scaleBench(ctx context.Context, cfg Config) ([]Result, error) {
	size, grown, err := scaleSize(&cfg)
	if err != nil {
		return nil, err
	}
	return inPlantOf(1, time.Time{}, func(ctx context.Context, p *plant.Plant, cfg Config) (results []Result, err error) {
		c, err := openCountry(ctx, p, max(cfg.Regions, 1))
		defer func() { err = errors.Join(err, c.close()) }()
		if err == nil && grown {
			err = c.startNodes(ctx)
		}
		if err != nil {
			return nil, err
		}
		g := &growth{country: c, cfg: &cfg, size: size}
		if !grown {
			if results, err = g.grow(ctx); err != nil {
				return results, err
			}
			waste, err := g.waste(ctx)
			if results = append(results, waste...); err != nil {
				return results, err
			}
			if err := os.WriteFile(filepath.Join(p.Dir, grownFile), fmt.Appendln(nil, size), 0o600); err != nil {
				return nil, err
			}
		}
		if err := g.settle(ctx); err != nil {
			return nil, err
		}
		reads, failures := timeReads(ctx, p, &cfg, size)
		memory, err := peakMemory(p)
		results = append(append(results, reads...), memory...)
		if !grown && err == nil {
			var closing []Result
			closing, err = g.closeMonth(ctx)
			results = append(results, closing...)
		}
		for i := range results {
			results[i].Customers = size
		}
		return results, errors.Join(failures, err)
	})(ctx, cfg)
}

// scaleSize returns the number of customers, and whether cfg.Dir has them already.
func scaleSize(cfg *Config) (size int, grown bool, _ error) {
	if cfg.Regions < 0 || cfg.Regions > maxRegions || cfg.Relay < 0 {
		return 0, false, exitcode.Misuse("--regions is %d and --relay is %s: give 1 to %d, and 0s or more", cfg.Regions,
			cfg.Relay, maxRegions)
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
	return size, false, nil
}

func peakMemory(p *plant.Plant) ([]Result, error) {
	centre, err := peakMiB(p.CentrePID())
	node, nodeErr := peakMiB(p.NodePID(1))
	return []Result{
		newResult("scale/centre_peak_mib", "MiB", "the centre since its start, without its database", []float64{centre}),
		newResult("scale/node_peak_mib", "MiB", "the first region's node since its start", []float64{node}),
	}, errors.Join(err, nodeErr)
}
