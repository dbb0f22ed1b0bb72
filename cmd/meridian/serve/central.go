package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian"
	"meridian/central"
	"meridian/central/base/store"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/serve/gcgoal"
	"meridian/ops/logging"
	"meridian/ops/metrics"

	"meridian/cmd/meridian/cli"
	"meridian/internal/web/lang"
)

func CentralCommand() *cobra.Command {
	var configFile, storeDir string
	var defaults bool
	cmd := &cobra.Command{
		Use: "central [--config FILE]", Short: "Run a centre server",
		Long: "Runs a centre server from a configuration file: the API, the link that regions connect to, and the general ledger in\n" +
			"the database. Several servers may share one database. SIGTERM or SIGINT stops it within 10 seconds.\n" +
			"meridian up and meridian init write the configuration for you.\n\n" +
			"A variable such as MERIDIAN_CENTRAL_HTTP (the prefix and a key in capitals) overrides the file. Without\n" +
			"--config, the variables are the whole configuration. An unknown MERIDIAN_ variable is an error. Files that hold\n" +
			"secrets must have mode 0600, or 0440 if they belong to root.",
		Example: "  meridian central --print-defaults > centre.yaml\n  meridian central --config centre.yaml", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if defaults {
				return printDefaults(cmd, config.DefaultCentral())
			}
			configures := func(variable string) bool { return strings.HasPrefix(variable, "MERIDIAN_CENTRAL_") }
			if configFile == "" && !slices.ContainsFunc(os.Environ(), configures) {
				return exitcode.Misuse("give --config FILE or MERIDIAN_CENTRAL_ variables; --print-defaults lists the keys")
			}
			return runCentral(cmd.Context(), configFile, storeDir)
		},
	}
	configFlags(cmd, &configFile, &defaults)
	cmd.Flags().StringVar(&storeDir, "store-dir", "", "`directory` of a database on this machine: /readyz fails while its disk is full")
	return cmd
}

func configFlags(cmd *cobra.Command, config *string, defaults *bool) {
	cmd.Flags().StringVar(config, "config", "", "configuration `file` (YAML)")
	cmd.Flags().BoolVar(defaults, "print-defaults", false, "print a configuration file with every key, its meaning and its default")
	cmd.MarkFlagsMutuallyExclusive("config", "print-defaults")
}

func printDefaults(cmd *cobra.Command, s interface{ Describe() []byte }) error {
	_, err := cmd.OutOrStdout().Write(s.Describe())
	return err
}

func runCentral(ctx context.Context, file, storeDir string) error {
	cfg, logCfg, err := config.LoadCentral(file, os.Environ())
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	cfg.StoreDir, cfg.Version = storeDir, cli.Version()
	written, err := config.PeekCentral(cmp.Or(file, os.DevNull), os.Environ())
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	if err := loadLanguages(file, written.LanguagesDir); err != nil {
		return err
	}
	if cfg.Logger, err = logging.New(os.Stderr, logCfg); err != nil {
		return exitcode.Misuse("%w", err)
	}
	if cfg.Registry, err = metrics.NewRegistry(); err != nil {
		return exitcode.Check("metrics: %w", err)
	}
	cfg.Manual = meridian.Manual()
	cfg.Unpacking = gcgoal.Start(ctx)
	config.LimitMemory()
	server, err := central.New(cfg)
	if err != nil {
		return exitcode.Misuse("%s: %w", cmp.Or(file, "environment"), err)
	}
	if err := server.Start(ctx); err != nil {
		return notStarted(ctx, cfg.Logger, err)
	}
	select {
	case <-ctx.Done():
	case failed := <-server.Failed():
		err = exitcode.Check("the centre failed: %w", failed)
	}
	// Requests are waited for up to ShutdownTimeout, the rest takes a moment.
	return errors.Join(err, within(cfg.ShutdownTimeout+time.Second, "the centre", func() error {
		server.Close()
		return nil
	}))
}

// notStarted is what the process ends with: nothing is wrong when it was told to stop
// while it started, and everything was taken down again.
func notStarted(ctx context.Context, log *slog.Logger, err error) error {
	if ctx.Err() != nil {
		log.Warn("asked to stop while the centre started: it ends without having served", "error", err)
		return nil
	}
	if errors.Is(err, store.ErrUnavailable) {
		err = fmt.Errorf("%w: check that the database of store_url is running", err)
	}
	return exitcode.Missing("%w", err)
}

// within stops a part and ends the process when that takes longer than the
// budget: what was acknowledged is on disk, and a supervisor that waits kills.
func within(budget time.Duration, what string, stop func() error) error {
	stopped := make(chan error, 1)
	go func() { stopped <- stop() }()
	timer := time.NewTimer(budget)
	defer timer.Stop()
	select {
	case err := <-stopped:
		if err != nil {
			return exitcode.Check("stop %s: %w", what, err)
		}
		return nil
	case <-timer.C:
		return exitcode.Check("%s did not stop within %s, so the process exits without waiting; no acknowledged data is lost", what, budget)
	}
}

// loadLanguages installs the operator's PO files. dir is relative to the configuration file.
func loadLanguages(config, dir string) error {
	path := cmp.Or(dir, "languages")
	if !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(config), path)
	}
	if _, err := os.Stat(path); dir == "" && (config == "" || errors.Is(err, fs.ErrNotExist)) {
		return nil
	}
	files, err := lang.ReadDir(path)
	if err != nil {
		return exitcode.Misuse("languages_dir: %w", err)
	}
	lang.Install(files...)
	return nil
}
