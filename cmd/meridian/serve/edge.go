package serve

import (
	"context"
	"errors"
	"os"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/serve/gcgoal"
	"meridian/edge"
	"meridian/internal/process/requests"
	"meridian/ops/logging"
	"meridian/ops/metrics"
)

func EdgeCommand() *cobra.Command {
	var configFile, centres string
	var defaults, found, join bool
	cmd := &cobra.Command{
		Use: "edge --config FILE", Short: "Run an edge node",
		Long: "Runs one node of a region from a configuration file: RADIUS, the replicated state and, while it leads, the link to\n" +
			"the centre. meridian up and meridian join write the configuration for you.\n\n" +
			"SIGTERM or SIGINT stops it within shutdown_timeout. A leader hands over first, and no acknowledged data is lost.\n" +
			"A node that is still opening its data stops at once, with status 0.\n\n" +
			"A variable such as MERIDIAN_EDGE_POLICY_CUT_AGE (the prefix and a key in capitals) overrides the file. An unknown\n" +
			"MERIDIAN_ variable is an error. Files that hold secrets must have mode 0600.\n\n" +
			"Every node starts with the same command line. A node without data waits for its peers, and then:\n" +
			"  - if all of them are empty and list the same peers, they create the region together;\n" +
			"  - if the region is running and does not know the node, it waits to be added (meridian ctl edge add);\n" +
			"  - if it is a member that lost its disk, it is refused until it has been removed, because it would otherwise vote\n" +
			"    without the data that it had acknowledged.\n" +
			"Use --found or --join if your own orchestration makes this choice.",
		Example: "  meridian edge --print-defaults > north-1.yaml\n  meridian edge --config north-1.yaml", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if defaults {
				return printDefaults(cmd, config.DefaultEdge())
			}
			start := edge.Resume
			switch {
			case found:
				start = edge.Found
			case join:
				start = edge.Join
			}
			return runEdge(cmd.Context(), configFile, centres, start)
		},
	}
	configFlags(cmd, &configFile, &defaults)
	cmd.Flags().BoolVar(&found, "found", false, "if the node has no data, create a new region together with all peers")
	cmd.Flags().BoolVar(&join, "join", false, "if the node has no data, wait to be added to the running region")
	cmd.Flags().StringVar(&centres, "centres-file", "", "`file` in which meridian up lists further servers of the centre")
	cmd.MarkFlagsOneRequired("config", "print-defaults")
	cmd.MarkFlagsMutuallyExclusive("found", "join")
	return cmd
}

func runEdge(ctx context.Context, file, centres string, start edge.Start) error {
	cfg, logCfg, err := config.LoadEdge(file, os.Environ())
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	cfg.Version, cfg.Start = cli.Version(), start
	if centres != "" {
		cfg.LearntCentres = func() []string { return install.LinksIn(centres) }
	}
	written, err := config.PeekEdge(file, os.Environ())
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	if err := loadLanguages(file, written.LanguagesDir); err != nil {
		return err
	}
	if cfg.Logger, err = logging.New(os.Stderr, logCfg); err != nil {
		return exitcode.Misuse("%w", err)
	}
	cfg.Logger = requests.Logger(cfg.Logger)
	if cfg.Registry, err = metrics.NewRegistry(); err != nil {
		return exitcode.Check("metrics: %w", err)
	}
	if err := cfg.Validate(); err != nil {
		return exitcode.Misuse("%s: %w", file, err)
	}
	if err := testControl(&cfg); err != nil {
		return exitcode.Missing("%w", err)
	}
	gcgoal.Keep(ctx)
	if runtime.GOMAXPROCS(0) == 1 && os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(2) // the runtime's only processor would wait with the log's syncs, and logins behind it
	}
	if cfg.MemoryLimit > 0 {
		debug.SetMemoryLimit(int64(cfg.MemoryLimit))
	}
	return serveNode(ctx, cfg, func() (runner, error) {
		settled, err := edge.Settle(ctx, cfg)
		if err != nil {
			return nil, err
		}
		return edge.New(settled)
	})
}

// runner is what serveNode needs of a node.
type runner interface {
	Start(ctx context.Context) error
	Close() error
}

// serveNode opens a node, which takes as long as its state is large, and runs it
// until ctx ends. When that is while the node is being opened, the process ends as
// it is: nothing was taken in, and what is on disk bears a crash at any point.
func serveNode(ctx context.Context, cfg edge.Config, open func() (runner, error)) error {
	type result struct {
		node runner
		err  error
	}
	opened := make(chan result, 1)
	go func() {
		node, err := open()
		opened <- result{node, err}
	}()
	var r result
	select {
	case r = <-opened:
	case <-ctx.Done():
		cfg.Logger.Warn("asked to stop while the node's data was being opened: the node ends without having served")
		return nil
	}
	if r.err != nil {
		return exitcode.Missing("%w", r.err)
	}
	// A signal must not end what Close stops in order, the leadership first.
	if err := r.node.Start(context.WithoutCancel(ctx)); err != nil {
		return exitcode.Missing("%w", errors.Join(err, r.node.Close()))
	}
	<-ctx.Done()
	return within(cfg.ShutdownTimeout, "the node", r.node.Close)
}
