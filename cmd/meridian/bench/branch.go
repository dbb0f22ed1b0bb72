package bench

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"time"

	"meridian/central/office/branches"
	"meridian/cmd/meridian/branchclient"
	"meridian/cmd/meridian/exitcode"
	"meridian/cmd/meridian/plant"
	"meridian/internal/branch/pack"
	"meridian/internal/branch/sample"
)

// branchBench migrates an invented branch of each size once, into an empty centre.
func branchBench(ctx context.Context, cfg Config) (results []Result, _ error) {
	sizes := cfg.Accounts
	if len(sizes) == 0 || !slices.IsSorted(sizes) || sizes[0] < 100 || sizes[len(sizes)-1] > pack.MaxRows {
		return nil, exitcode.Misuse("--accounts is %v: give rising sizes from 100 to %d", sizes, pack.MaxRows)
	}
	var rates []float64
	for _, size := range sizes {
		more, err := inPlant(func(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
			return migrateBranch(ctx, p, cfg, size)
		})(ctx, cfg)
		if err != nil {
			return nil, err
		}
		results, rates = append(results, more...), append(rates, more[0].samples[0])
	}
	if last := len(sizes) - 1; last > 0 {
		note := fmt.Sprintf("time per subscriber at %d over that at %d", sizes[last], sizes[0])
		results = append(results, newResult("branch/growth", "ratio", note, []float64{rates[0] / rates[last]}))
	}
	return results, nil
}

// migrateBranch returns the figures of one size, the overall rate first.
func migrateBranch(ctx context.Context, p *plant.Plant, cfg Config, size int) ([]Result, error) {
	c := branchclient.Client{API: p.Centre, Branch: "bench"}
	cfg.say("uploading and mapping %d subscribers", size)
	if err := prepareBranch(ctx, c, size); err != nil {
		return nil, err
	}
	seconds := map[string]float64{}
	for _, step := range []struct {
		route string
		body  any
	}{{"/checks", nil}, {"/parallel-runs", nil}, {"/waves", branches.WaveRequest{Count: size, Override: "the benchmark runs no region"}}} {
		began := time.Now()
		run, err := c.Pass(ctx, step.route, step.body)
		if err != nil {
			return nil, err
		}
		seconds[run.Kind] = time.Since(began).Seconds()
		cfg.say("the %s took %.1f s", run.Kind, seconds[run.Kind])
		if equal := run.Result.Counts[branches.Equal]; run.Kind != branches.KindCheck && equal != int64(size) {
			return nil, fmt.Errorf("only %d of %d accounts are equal in the %s", equal, size, run.Kind)
		}
	}
	peak, err := peakMiB(p.CentrePID())
	result := func(name, unit, what string, value float64) Result {
		r := newResult("branch/"+name, unit, fmt.Sprintf("%s; %d subscribers with history since the start of last month, %s, %s", what, size, p.StoreKind(), machine()), []float64{value})
		r.Customers = size
		return r
	}
	const unit = "subscribers/s"
	check, wave, n := seconds[branches.KindCheck], seconds[branches.KindWave], float64(size)
	return []Result{
		result("subscribers_per_s", unit, "check, load and reconciliation", n/(check+wave)),
		result("peak_mib", "MiB", "the centre through all steps, without its database", peak),
		result("check_per_s", unit, "the check", n/check),
		result("wave_per_s", unit, "one wave: its dry run, load and reconciliation", n/wave),
		result("parallel_per_s", unit, "the parallel run", n/seconds[branches.KindParallel]),
	}, err
}

func prepareBranch(ctx context.Context, c branchclient.Client, size int) error {
	if _, err := c.API.Send(ctx, "/v1/branches", rand.Text(), branches.NewBranch{ID: c.Branch, Name: "Bench", Region: plant.Region}); err != nil {
		return err
	}
	file, w := io.Pipe()
	defer func() { _ = file.Close() }() // it ends the writer
	go func() {
		_, err := sample.Write(w, "package", sample.Options{Subscribers: size, Months: 1, At: time.Now(), Clean: true, Currency: plant.Currency, NAS: "127.0.9.1"})
		_ = w.CloseWithError(err)
	}()
	if _, err := c.Upload(ctx, "bench.zip", file); err != nil {
		return err
	}
	if _, err := c.Run(ctx, "/maps", nil); err != nil {
		return err
	}
	return c.Post(ctx, "/plans/grandfather", nil, nil)
}
