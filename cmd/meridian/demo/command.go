package demo

import (
	"os"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
	"meridian/ops/logging"
)

func Command() *cobra.Command {
	cfg := DefaultConfig()
	level, sandbox := "warn", false
	cmd := &cobra.Command{
		Use: "demo", Short: "Run a demo with simulated subscribers and failures on this machine",
		Long: "Starts a database, a centre and a region of edge nodes as separate processes, and runs a scenario (the story): normal\n" +
			"traffic, a broken link, a killed centre, a killed leader, catching up, and verification. With --once it stops\n" +
			"there, with exit status 0 only if every check passed. Otherwise it adds more regions, staff and invented customers\n" +
			"with live traffic, says how to sign in to the console, and keeps running until Ctrl-C. Its output then fits on one\n" +
			"screen, unless --verbose is given.\n\n" +
			"A new directory that gets these customers is a sandbox: it begins a year ago and is advanced to the present, so\n" +
			"they have a real history. Its clock can be moved further, and it sends nothing out. The console is open from the\n" +
			"start, so the scenario then spares the centre, unless --report is given.\n\n" +
			"Addresses, after the two octets of --network:\n" +
			"  .0.1   centre: API 8080, link 7000, and at 7100 the relay through which the demo breaks the link\n" +
			"  .1.N   node N: RADIUS 1812 and 1813, API 8090\n" +
			"  .2.N   simulated NAS N: CoA and Disconnect 3799\n" +
			"  .3.N   the nodes of the regions south and east\n" +
			"  .4.N   the simulated NAS of the invented customers\n\n" +
			"The shared secret is demo-secret. Subscribers are user000001 and so on, with passwords such as pw-user000001.",
		Example: "  meridian demo\n" +
			"  meridian demo --no-story --dir .demo\n" +
			"  meridian demo --once --report report.json",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg.Version, cfg.Out = cli.Version(), cmd.OutOrStdout()
			if cmd.Flags().Changed("sandbox") {
				cfg.Sandbox = &sandbox
			}
			if !cmd.Flags().Changed("subscribers") && !cfg.Once && !cfg.NoShowcase && cfg.Report == "" {
				cfg.Subscribers = 20 // more would distort the console's figures
			}
			var err error
			if cfg.Logger, err = logging.New(os.Stderr, logging.Config{Level: level, Format: logging.Text}); err != nil {
				return exitcode.Misuse("%w", err)
			}
			return Run(cmd.Context(), cfg)
		},
	}
	f := cmd.Flags()
	f.StringVar(&cfg.Dir, "dir", "", "data `directory`; a later demo resumes from it (default: a temporary one, removed at the end)")
	f.IntVar(&cfg.Subscribers, "subscribers", cfg.Subscribers,
		"minimum number of the scenario's subscribers; 20 beside the invented customers")
	f.IntVar(&cfg.Nodes, "nodes", 0, "edge nodes of the region: 1, 3 or 5 (default 3, or the number stored in --dir)")
	f.StringVar(&cfg.Network, "network", "", "first two `octets` of the loopback addresses (default "+plant.DefaultNetwork+", or the value stored in --dir)")
	f.BoolVar(&cfg.Once, "once", false, "stop after the scenario")
	f.BoolVar(&cfg.Verbose, "verbose", false, "print every step with its amounts and ids, and all addresses (--once always prints the steps)")
	f.BoolVar(&cfg.NoStory, "no-story", false, "start the system without running the scenario")
	f.BoolVar(&cfg.NoShowcase, "no-showcase", false,
		"leave out the other regions, the staff, the invented customers and their traffic")
	f.BoolVar(&sandbox, "sandbox", false, "make a new directory a sandbox (default: true, except with --once or --no-showcase)")
	f.IntVar(&cfg.PhaseSeconds, "phase-seconds", cfg.PhaseSeconds, "minimum length of each phase of the scenario in seconds")
	f.IntVar(&cfg.Sessions, "sessions", cfg.Sessions, "subscribers online at a time")
	f.StringVar(&cfg.Report, "report", "", "write the measurements to this JSON `file`")
	f.StringVar(&cfg.Witness, "witness", "", "`file` that logs the accounting requests acknowledged to the NAS (default: witness.jsonl in the directory)")
	f.StringVar(&cfg.StoreURL, "store-url", "", "`URL` of a database to use instead of the embedded one")
	f.StringVar(&level, "log-level", level, "the demo's own log `level`: debug, info, warn or error")
	return cmd
}
