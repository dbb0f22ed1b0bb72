package bench

import (
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/ops/logging"
)

func Command() *cobra.Command {
	cfg := DefaultConfig()
	cmd := &cobra.Command{
		Use: "bench NAME", Short: "Measure performance on this machine",
		Long: "Starts the parts to measure as separate processes, and prints each figure as the median of several runs, with the\n" +
			"minimum and maximum. NAME is one of " + strings.Join(Names(), ", ") + ".",
		Example: "  meridian bench radius --json\n  meridian bench centre\n  meridian bench sandbox --accounts 100 --months 3\n" +
			"  meridian bench scale --customers 100000 --json\n" +
			"  meridian bench scale --customers 5000 --regions 20 --months 36",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return exitcode.Misuse("%d benchmarks were named: name one of %s", len(args), strings.Join(Names(), ", "))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg.Name, cfg.Out, cfg.Progress = args[0], cmd.OutOrStdout(), cmd.ErrOrStderr()
			if (cfg.Name == "billing" || cfg.Name == "branch" || cfg.Name == "reports" || cfg.Name == "scale") && !cmd.Flags().Changed("limit") {
				cfg.Limit *= 4 // a million accounts are written, billed and copied
			}
			if cfg.Name == "sandbox" && !cmd.Flags().Changed("accounts") {
				cfg.Accounts = []int{SandboxAccounts}
			}
			if cfg.Name == "sandbox" && !cmd.Flags().Changed("runs") {
				cfg.Runs = 1
			}
			if cfg.Name == "scale" && !cmd.Flags().Changed("months") {
				cfg.Months = 0 // three years of the default size need half a terabyte
			}
			var err error
			if cfg.Logger, err = logging.New(os.Stderr, logging.Config{Level: "warn", Format: logging.Text}); err != nil {
				return exitcode.Misuse("%w", err)
			}
			return Run(cmd.Context(), cfg)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&cfg.JSON, "json", false, "print one JSON object per line")
	f.BoolVar(&cfg.Benchstat, "benchstat", false, "print one line per run, in the format of go test -bench")
	f.StringVar(&cfg.Part, "part", "", "region: measure only this `part`: "+strings.Join(RegionParts(), ", ")+"; peer: "+outsidePart)
	f.IntVar(&cfg.Runs, "runs", cfg.Runs, "runs per figure, at least 3; sandbox makes one unless this is given")
	f.IntVar(&cfg.RunSeconds, "run-seconds", cfg.RunSeconds, "length of one run in seconds")
	f.IntVar(&cfg.Subscribers, "subscribers", cfg.Subscribers, "region, seed and flows: subscribers in the measured region; flows takes at most 100000")
	f.IntVar(&cfg.Backlog, "backlog", cfg.Backlog, "drain: ledger entries queued when the centre returns, divided among the runs")
	f.IntVar(&cfg.Rows, "rows", cfg.Rows, "import: rows in the file of each run; --runs may be as low as 1")
	f.IntSliceVar(&cfg.Customers, "customers", cfg.Customers, "office: the two `sizes` of the customer base; reports and scale: the last is its size")
	f.StringVar(&cfg.Dir, "dir", "", "scale: keep the installation in this `directory`; one that was kept is only timed again")
	f.IntVar(&cfg.Regions, "regions", 1,
		"scale: regions of one node each, up to 100; with more than one, the centre has two servers")
	f.StringVar(&cfg.StoreURL, "store-url", "", "scale and payments: `URL` of an empty PostgreSQL database on this machine")
	f.DurationVar(&cfg.Relay, "relay", 200*time.Millisecond,
		"scale: how long the mail relay takes for a message; 0s turns e-mail off")
	f.IntSliceVar(&cfg.Accounts, "accounts", cfg.Accounts, "billing and branch: the `sizes` of the customer base; one above 100000 is billed once, and each is migrated once; sandbox: the same, but 1000 by default")
	f.IntVar(&cfg.Months, "months", 12,
		"sandbox: months to advance, 1 to 60; the figure is scaled to a year; scale: months of history, none unless given")
	f.IntVar(&cfg.Failovers, "failovers", cfg.Failovers, "region: how many times the leader is killed, at least 1")
	f.DurationVar(&cfg.Limit, "limit", cfg.Limit, "give up after this long")
	f.StringVar(&cfg.Network, "network", cfg.Network, "first two `octets` of the loopback addresses to use")
	cmd.MarkFlagsMutuallyExclusive("json", "benchstat")
	return cmd
}

// MemberProcess is what a bench starts as the processes that it measures.
func MemberProcess() *cobra.Command {
	return &cobra.Command{
		Use: MemberCommand, Short: "Run one node of a region under measurement", Example: "  meridian " + MemberCommand,
		Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			logger, err := logging.New(os.Stderr, logging.Config{Level: "warn", Format: logging.Text})
			if err != nil {
				return exitcode.Misuse("%w", err)
			}
			if err := RunMember(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), logger); err != nil {
				return exitcode.Missing("%w", err)
			}
			return nil
		},
	}
}
