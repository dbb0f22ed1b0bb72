package admin

import (
	"io"
	"testing"

	"github.com/spf13/cobra"

	"meridian/central/database/testdb"
	"meridian/cmd/meridian/cli"
)

func TestMain(m *testing.M) { testdb.Main(m) }

func newRoot() *cobra.Command {
	root := &cobra.Command{Use: "meridian", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(VerifyCommand())
	return root
}

func run(args []string, stdout, stderr io.Writer) int {
	return cli.Execute(newRoot(), args, stdout, stderr)
}
