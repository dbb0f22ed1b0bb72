// Command meridian is all of Meridian in one binary: the centre, the edge nodes,
// the demo, the checks and the benches.
//
// It owns flags, signals, exit statuses and the wiring of processes. Everything
// else is in the packages that it wires.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/bench"
	"meridian/cmd/meridian/exitcode"
	"meridian/cmd/meridian/render"
	"meridian/internal/pure/zones"
)

func main() {
	if len(os.Args) > 1 && (os.Args[1] == "edge" || os.Args[1] == bench.MemberCommand) {
		slackenTimers()
	}
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

// run executes a command line and returns its exit status. The first SIGTERM or
// SIGINT asks the command to end; a second one ends the process at once.
func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	context.AfterFunc(ctx, stop)
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(ctx)
	code := exitcode.Of(err)
	if err != nil {
		fmt.Fprintln(stderr, "meridian:", render.Lines(err.Error()))
		if code == exitcode.Usage {
			fmt.Fprintf(stderr, "run `%s --help` for its flags and examples\n", cmd.CommandPath())
		}
	}
	return code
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
		Args: subcommandOnly,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.CompletionOptions.HiddenDefaultCmd = true
	root.AddCommand(upCommand(), initCommand(), joinCommand(), inviteCommand(), doctorCommand(), certifyCommand(), centralCommand(), edgeCommand(), demoCommand(), loadCommand(), verifyCommand(), benchCommand(), benchMemberCommand(), ctlCommand(), keysCommand(), catalogCommand(), rateCommand(), bankCommand(), branchCommand(), churnCommand(), backupCommand(), restoreCommand(), archiveCommand(), analyticsCommand(), supportBundleCommand(), versionCommand())
	root.AddCommand(languageCommand())
	return root
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version of Meridian and of its time zone data", Example: "  meridian version", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s\nzone data IANA %s\n", version(), strings.Join(zones.Versions(), ", "))
			return err
		},
	}
}
