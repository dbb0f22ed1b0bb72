package bench

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/branchclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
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
	seconds, steps := map[string]float64{}, takeoverSteps(ctx, c, size)
	for _, step := range steps {
		began := time.Now()
		if err := step.do(); err != nil {
			return nil, err
		}
		seconds[step.name] = time.Since(began).Seconds()
		cfg.say("%s took %.1f s", step.what, seconds[step.name])
	}
	peak, err := peakMiB(p.CentrePID())
	result := func(name, unit, what string, value float64) Result {
		r := newResult("branch/"+name, unit,
			fmt.Sprintf("%s; %d subscribers with history since the start of last month, %s, %s", what, size,
				p.StoreKind(), machine()), []float64{value})
		r.Customers = size
		return r
	}
	const unit = "subscribers/s"
	check, wave, n := seconds["check"], seconds["pilot"]+seconds["rest"], float64(size)
	results := []Result{
		result("subscribers_per_s", unit, "check, load and reconciliation", n/(check+wave)),
		result("peak_mib", "MiB", "the centre through all steps, without its database", peak),
		result("check_per_s", unit, "the check", n/check),
		result("wave_per_s", unit, "both waves: their dry run, load and reconciliation", n/wave),
		result("parallel_per_s", unit, "the parallel run", n/seconds["parallel"]),
	}
	for _, step := range steps {
		results = append(results, result(step.name+"_s", "s", step.what, seconds[step.name]))
	}
	return results, err
}

type takeoverStep struct {
	name, what string
	do         func() error
}

func takeoverSteps(ctx context.Context, c branchclient.Client, size int) []takeoverStep {
	const override = "the benchmark runs no region"
	pilot := size / 100
	run := func(route string, body any, count string, want int) func() error {
		return func() error {
			run, err := c.Run(ctx, route, body)
			if got := run.Result.Counts[count]; err == nil && got != int64(want) {
				err = fmt.Errorf("the %s counts %d as %s, and not %d", run.Kind, got, count, want)
			}
			return err
		}
	}
	return []takeoverStep{
		{"upload", "inventing and uploading the package", func() error { return uploadBranch(ctx, c, size) }},
		{"statement", "the acquisition statement", func() error { _, err := c.Pass(ctx, "/statements", nil); return err }},
		{"map", "the map", run("/maps", nil, "accounts", size)},
		{"grandfather", "publishing the plans", func() error { return c.Post(ctx, "/plans/grandfather", nil, nil) }},
		{"check", "the check", run("/checks", nil, "critical", 0)},
		{"dry_run", "the dry run", run("/dry-runs", nil, branches.Equal, size)},
		{"parallel", "the parallel run", run("/parallel-runs", nil, branches.Equal, size)},
		{"pilot", "a pilot wave of 1%",
			run("/waves", branches.WaveRequest{Count: pilot, Override: override}, branches.Equal, pilot)},
		{"rest", "a wave of the rest",
			run("/waves", branches.WaveRequest{Rest: true, Override: override}, branches.Equal, size-pilot)},
		{"roll_back", "the pilot's roll-back",
			run("/waves/1/roll-back", branches.RollBackRequest{Reason: "benchmark"}, "accounts", pilot)},
	}
}

func uploadBranch(ctx context.Context, c branchclient.Client, size int) error {
	if _, err := c.API.Send(ctx, "/v1/branches", rand.Text(), branches.NewBranch{ID: c.Branch, Name: "Bench", Region: plant.Region}); err != nil {
		return err
	}
	file, w := io.Pipe()
	defer func() { _ = file.Close() }() // it ends the writer
	go func() {
		_, err := sample.Write(w, "package", sample.Options{
			Subscribers: size, Months: 1, At: time.Now(), Clean: true, Currency: plant.Currency, NAS: "127.0.9.1",
		})
		_ = w.CloseWithError(err)
	}()
	_, err := c.Upload(ctx, "bench.zip", file)
	return err
}
