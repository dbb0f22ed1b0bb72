package tools

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/takeover/pack"
)

func BranchCommand() *cobra.Command {
	return cli.Group("branch", "Extract and check the data of an acquired branch, offline",
		branchExtractCommand(), branchCheckCommand(), branchSampleCommand(), branchTemplateCommand(),
		branchMappingCommand(), branchStatementCommand(), branchQueriesCommand(),
	)
}

func branchTemplateCommand() *cobra.Command {
	return &cobra.Command{
		Use: "template FILE", Short: "Write an empty migration package, to fill in from spreadsheets", Args: cobra.ExactArgs(1),
		Long: "Writes a ZIP of CSV files that have only their header rows. Unpack it, fill in branch.csv and the tables that you\n" +
			"have, and use the folder or a new ZIP of it as the package. docs/reference/package.md describes the columns.",
		Example: cli.Examples("branch template FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := writeBranchFile(args[0], func(w io.Writer) error { return pack.NewWriter(w, pack.Branch{}).Close() }); err != nil {
				return err
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "Wrote %s. Unpack it and begin with branch.csv.\n", args[0])
			return err
		},
	}
}

// writeBranchFile creates a private file. It replaces none: an earlier extract is evidence.
func writeBranchFile(name string, write func(io.Writer) error) error {
	if _, err := os.Lstat(name); err == nil {
		return exitcode.Misuse("%s exists: choose another name", name)
	}
	err := pack.WriteFile(name, write)
	if _, hasStatus := errors.AsType[*exitcode.Error](err); err == nil || hasStatus {
		return err
	}
	return exitcode.Check("%w", err)
}

// printBranchResult prints the value as JSON, or else the text with its tabs aligned.
func printBranchResult(cmd *cobra.Command, asJSON bool, value any, text string) error {
	if asJSON {
		out := json.NewEncoder(cmd.OutOrStdout())
		out.SetIndent("", "  ")
		return out.Encode(value)
	}
	out := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	_, err := io.WriteString(out, text)
	return errors.Join(err, out.Flush())
}
