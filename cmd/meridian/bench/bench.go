// Package bench measures the whole product on this machine, with real processes,
// and says each figure with the runs it comes from.
//
// It owns the loads and the clocks. Benchmarks of single packages are theirs, run
// by `make bench`.
package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
)

// Config says what to measure and how.
type Config struct {
	Name       string
	Part       string // of region: one of RegionParts; of peer: outsidePart; empty: all
	Network    string // first two octets of the processes' addresses
	Runs       int    // at least 3
	RunSeconds int
	// Subscribers is the size of the region whose memory, snapshot and restart are measured.
	Subscribers int
	Failovers   int           // how often the leader is killed
	Backlog     int           // entries that wait for the centre when it is back
	Rows        int           // of one import
	Months      int           // by which a sandbox is advanced, where 0 is twelve; of scale: of history
	*Sizes                    // nil for the defaults; a pointer keeps Config comparable
	Limit       time.Duration // at which it is given up
	Dir         string        // of scale: where the installation is kept, or was; empty: a temporary one
	Regions     int           // of scale; 0 is one
	StoreURL    string        // of scale and payments; empty: an embedded database
	Relay       time.Duration // of scale: what the mail relay takes for a message; 0: no e-mail
	JSON        bool
	Benchstat   bool // a line for each run, as go test -bench writes it
	Out         io.Writer
	Progress    io.Writer // is told what is being done; nil: nobody is
	Logger      *slog.Logger

	roundTrip time.Duration // between the members of a region
}

// Sizes are the customer bases that benchmarks create.
type Sizes struct {
	Customers []int // the two sizes of the office benchmark
	Accounts  []int // the sizes of the billing benchmark
}

// DefaultConfig measures three runs of 4 s, on addresses beside a demo's.
func DefaultConfig() Config {
	return Config{Network: "127.3", Runs: 3, RunSeconds: 4, Subscribers: 1_000_000, Failovers: 50, Backlog: 5_000_000, Rows: 50_000, Sizes: &Sizes{Customers: []int{100_000, 1_000_000}, Accounts: []int{100_000, 1_000_000}}, Limit: 30 * time.Minute}
}

// Result is one figure: the median of the runs, and how far they lie apart.
type Result struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit"`
	Runs  int     `json:"runs"`
	Min   float64 `json:"min"`
	Max   float64 `json:"max"`
	Note  string  `json:"note"`

	Customers int `json:"customers,omitempty"` // tells apart figures of one name that were measured at several sizes

	samples []float64 // of the runs, in their order
}

// newResult is the figure of some runs.
func newResult(name, unit, note string, runs []float64) Result {
	sorted := slices.Sorted(slices.Values(runs))
	middle := len(sorted) / 2
	median := sorted[middle]
	if len(sorted)%2 == 0 {
		median = (sorted[middle-1] + sorted[middle]) / 2
	}
	return Result{Name: name, Value: round(median), Unit: unit, Runs: len(runs), Min: round(sorted[0]), Max: round(sorted[len(sorted)-1]), Note: note, samples: runs}
}

func round(f float64) float64 { return float64(int64(f*100+0.5)) / 100 }

// measurement gives the figures of one name.
type measurement func(context.Context, Config) ([]Result, error)

// benches are the names that can be asked for.
func benches() map[string]measurement {
	return map[string]measurement{
		"diameter": inPlant(diameterBench), "radius": inPlant(radiusBench), "centre": withArchive(inPlant(centreBench)), "region": regionBench, "seed": inPlant(seedBench), "drain": drainBench, "branch": branchBench,
		"import": importBench, "office": officeBench, "billing": billingBench, "payments": inPlant(paymentsBench), "peer": peerBench,
		"reports": reportsBench, "sandbox": sandboxBench, "scale": scaleBench,
		"flows": flowsBench, "online": onlineBench,
		"rate": func(_ context.Context, cfg Config) ([]Result, error) { return rateBench(cfg) }}
}

// Names lists what can be measured.
func Names() []string { return slices.Sorted(maps.Keys(benches())) }

// Run measures and prints.
func Run(ctx context.Context, cfg Config) (err error) {
	measure, ok := benches()[cfg.Name]
	if !ok {
		return exitcode.Misuse("bench %q is not known: use one of %s", cfg.Name, strings.Join(Names(), ", "))
	}
	parts := map[string][]string{"region": RegionParts(), "peer": {outsidePart}}
	if cfg.Part != "" && !slices.Contains(parts[cfg.Name], cfg.Part) {
		return exitcode.Misuse("--part %q of bench %s is not known: region has %s, and peer has %s",
			cfg.Part, cfg.Name, strings.Join(RegionParts(), ", "), outsidePart)
	}
	if cfg.Dir != "" && cfg.Name != "scale" {
		return exitcode.Misuse("--dir is for bench scale only: leave it out")
	}
	if cfg.StoreURL != "" && cfg.Name != "scale" && cfg.Name != "payments" {
		return exitcode.Misuse("--store-url is for bench scale and bench payments only: leave it out")
	}
	layout := plant.Layout{Network: cfg.Network, Nodes: plant.DefaultNodes, Dir: "any"}
	leastRuns := 3
	if cfg.Name == "import" || cfg.Name == "sandbox" || cfg.Name == "scale" { // one run takes minutes
		leastRuns = 1
	}
	if cfg.Sizes == nil {
		cfg.Sizes = DefaultConfig().Sizes
	}
	if err := layout.Validate(); err != nil || cfg.Runs < leastRuns || cfg.Runs > 100 || cfg.RunSeconds < 1 || cfg.RunSeconds > 600 || cfg.Subscribers < 100 || cfg.Subscribers > 10_000_000 || cfg.Failovers < 1 || cfg.Failovers > 1000 || cfg.Backlog < 100 || cfg.Backlog > 15_000_000 || cfg.Limit < time.Second {
		return exitcode.Misuse("--runs %d, --run-seconds %d, --subscribers %d, --failovers %d, --backlog %d, --limit %s, %v: use 3 to 100 runs of 1 to 600 seconds, 100 to 10000000 subscribers, 1 to 1000 fail-overs, a backlog of 100 to 15000000 entries, and a second at least",
			cfg.Runs, cfg.RunSeconds, cfg.Subscribers, cfg.Failovers, cfg.Backlog, cfg.Limit, err)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, cfg.Limit, fmt.Errorf("it did not end within %s: give it longer by --limit, or less to do", cfg.Limit))
	defer cancel()
	results, err := measure(ctx, cfg)
	if err != nil && context.Cause(ctx) != nil {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	if err == nil || cfg.Name == "scale" { // its figures show which requests did not fail
		for _, r := range results {
			if err := r.print(cfg); err != nil {
				return exitcode.Missing("print: %w", err)
			}
		}
	}
	if _, coded := errors.AsType[*exitcode.Error](err); coded || err == nil {
		return err
	}
	return exitcode.Check("bench %s: %w", cfg.Name, err)
}

// inPlant measures with a centre and its store.
func inPlant(measure func(context.Context, *plant.Plant, Config) ([]Result, error)) measurement {
	return inPlantOf(plant.DefaultNodes, time.Time{}, measure)
}

// inPlantOf is inPlant for a number of nodes. With a start, the system is a sandbox.
func inPlantOf(nodes int, start time.Time, measure func(context.Context, *plant.Plant, Config) ([]Result, error)) measurement {
	return func(ctx context.Context, cfg Config) (_ []Result, err error) {
		layout := plant.Layout{Network: cfg.Network, Nodes: nodes, Dir: cfg.Dir}
		if cfg.Dir == "" {
			if layout.Dir, err = os.MkdirTemp("", "meridian-bench-"); err != nil {
				return nil, exitcode.Missing("%w", err)
			}
		}
		p, err := plant.Open(ctx, plant.Config{Layout: layout, StoreURL: cfg.StoreURL, Logger: cfg.Logger, SandboxStart: start})
		if err != nil {
			return nil, exitcode.Missing("%w", err)
		}
		defer func() {
			if err = errors.Join(err, p.Close()); cfg.Dir == "" {
				err = errors.Join(err, p.Remove())
			}
		}()
		cfg.say("a centre and its store are started in %s", layout.Dir)
		if err := p.StartStore(ctx); err != nil {
			return nil, exitcode.Missing("%w", err)
		}
		if err := errors.Join(p.StartCentre(ctx), p.Found(ctx)); err != nil {
			return nil, exitcode.Missing("%w", err)
		}
		return measure(ctx, p, cfg)
	}
}

func (r *Result) print(cfg Config) error {
	switch {
	case cfg.JSON:
		return json.NewEncoder(cfg.Out).Encode(r)
	case cfg.Benchstat:
		for _, v := range r.samples {
			name := strings.ToUpper(r.Name[:1]) + r.Name[1:]
			if r.Customers > 0 {
				name += fmt.Sprintf("/customers=%d", r.Customers)
			}
			if _, err := fmt.Fprintf(cfg.Out, "Benchmark%s 1 %.2f %s\n", name, v, r.Unit); err != nil {
				return err
			}
		}
		return nil
	}
	_, err := fmt.Fprintf(cfg.Out, "%-28s %12.2f %-10s %d runs, %.2f to %.2f  %s\n", r.Name, r.Value, r.Unit, r.Runs, r.Min, r.Max, r.Note)
	return err
}

// machine says on what was measured.
func machine() string {
	return fmt.Sprintf("%d CPUs, load generator on the same machine", runtime.NumCPU())
}

// duration is how long one run takes.
func (c *Config) duration() time.Duration { return time.Duration(c.RunSeconds) * time.Second }
