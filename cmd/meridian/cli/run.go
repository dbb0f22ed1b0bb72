package cli

import (
	"context"
	"fmt"
	"io"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
)

// Execute runs a command line and returns its exit status. The first SIGTERM or
// SIGINT asks the command to end; a second one ends the process at once.
func Execute(root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	context.AfterFunc(ctx, stop)
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(ctx)
	code := exitcode.Of(err)
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "meridian:", render.Lines(err.Error()))
		if code == exitcode.Usage {
			_, _ = fmt.Fprintf(stderr, "run `%s --help` for its flags and examples\n", cmd.CommandPath())
		}
	}
	return code
}
