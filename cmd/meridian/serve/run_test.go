package serve

import (
	"io"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func newRoot() *cobra.Command {
	root := &cobra.Command{Use: "meridian", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(KeysCommand())
	return root
}

func run(args []string, stdout, stderr io.Writer) int {
	return cli.Execute(newRoot(), args, stdout, stderr)
}
