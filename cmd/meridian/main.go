// Command meridian is all of Meridian in one binary: the centre, the edge nodes,
// the demo, the checks and the benches.
//
// It owns flags, signals, exit statuses and the wiring of processes. Everything
// else is in the packages that it wires.
package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/admin"
	"meridian/cmd/meridian/bench"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/ctl"
	"meridian/cmd/meridian/demo"
	"meridian/cmd/meridian/serve"
	"meridian/cmd/meridian/tools"
	"meridian/internal/pure/zones"
)

func main() {
	if len(os.Args) > 1 && (os.Args[1] == "edge" || os.Args[1] == bench.MemberCommand) {
		serve.SlackenTimers()
	}
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

func run(args []string, stdout, stderr io.Writer) int {
	return cli.Execute(newRoot(), args, stdout, stderr)
}

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "meridian",
		Short: "Telecom billing that keeps charging when the centre is unreachable",
		Long: "Meridian is a telecom billing system. Regional edge clusters authorize and charge RADIUS sessions, and keep doing so\n" +
			"while the settlement centre is unreachable.\n\n" +
			"Exit status: 0 success, 1 a check failed or a request was refused, 2 wrong usage, 3 something could not be reached\n" +
			"or installed.",
		Example: "  meridian up --dir billing\n" +
			"  meridian demo\n" +
			"  meridian catalog example starter",
		SilenceUsage: true, SilenceErrors: true,
		Args: cli.SubcommandOnly,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.CompletionOptions.HiddenDefaultCmd = true
	root.AddCommand(serve.UpCommand(), serve.InitCommand(), serve.JoinCommand(), serve.InviteCommand(), serve.CertifyCommand())
	root.AddCommand(serve.CentralCommand(), serve.EdgeCommand(), serve.KeysCommand())
	root.AddCommand(tools.CatalogCommand(ctl.CatalogStatusCommand()), tools.RateCommand(), tools.BankCommand())
	root.AddCommand(tools.BranchCommand(), tools.ChurnCommand(), tools.LanguageCommand())
	root.AddCommand(demo.Command(), demo.LoadCommand())
	root.AddCommand(ctl.Command(), ctl.ArchiveCommand(), ctl.AnalyticsCommand())
	root.AddCommand(admin.VerifyCommand(), admin.DoctorCommand(), admin.SupportBundleCommand())
	root.AddCommand(admin.BackupCommand(), admin.RestoreCommand())
	root.AddCommand(bench.Command(), bench.MemberProcess(), versionCommand())
	return root
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version of Meridian and of its time zone data", Example: "  meridian version", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s\nzone data IANA %s\n", cli.Version(), strings.Join(zones.Versions(), ", "))
			return err
		},
	}
}
