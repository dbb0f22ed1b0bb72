package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/exitcode"
	"meridian/internal/branch/pack"
)

func branchCommand() *cobra.Command {
	return group("branch", "Extract and check the data of an acquired branch, offline",
		branchTemplateCommand(),
	)
}

func branchTemplateCommand() *cobra.Command {
	return &cobra.Command{
		Use: "template FILE", Short: "Write an empty migration package, to fill in from spreadsheets", Args: cobra.ExactArgs(1),
		Long: "Writes a ZIP of CSV files that have only their header rows. Unpack it, fill in branch.csv and the tables that you\n" +
			"have, and use the folder or a new ZIP of it as the package. docs/migration-sources.md describes the columns.",
		Example: examples("branch template FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := os.Lstat(args[0]); err == nil {
				return exitcode.Misuse("%s exists: choose another name", args[0])
			}
			if err := pack.WriteFile(args[0], func(w io.Writer) error { return pack.NewWriter(w, pack.Branch{}).Close() }); err != nil {
				return exitcode.Check("%w", err)
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "Wrote %s. Unpack it and begin with branch.csv.\n", args[0])
			return err
		},
	}
}
