package tools

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/database/embedded"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/takeover/extract"
)

func branchQueriesCommand() *cobra.Command {
	var system string
	systems := strings.Join(extract.QuerySystems(), ", ")
	cmd := &cobra.Command{
		Use: "queries", Short: "Print a commented file of SQL queries, to extract from any database", Args: cobra.NoArgs,
		Long:    "Adapt it to the old system's tables, and pass it to `branch extract --queries`. See docs/admin/migration-queries.md.",
		Example: cli.Examples("branch queries", "branch queries --system ubilling"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			text := extract.QueryTemplate
			if system != "" {
				text = extract.SystemQueries(system)
			}
			if text == "" {
				return exitcode.Misuse("--system is %q, which is not read by queries: use one of %s", system, systems)
			}
			_, err := io.WriteString(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.Flags().StringVar(&system, "system", "", "print the queries of the reader with this `name`: "+systems)
	return cmd
}

func readQueriesFile(name string) (string, error) {
	if name == "" {
		return "", nil
	}
	file, err := os.Open(name)
	if err != nil {
		return "", exitcode.Misuse("--queries: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	data, err := io.ReadAll(io.LimitReader(file, extract.MaxQueries+1))
	if err != nil {
		return "", exitcode.Misuse("--queries: %w", err)
	}
	if len(data) == 0 {
		return "", exitcode.Misuse("--queries: %s is empty: start from `meridian branch queries`", name)
	}
	return string(data), nil
}

// runExtract gives files of tables a private PostgreSQL, and removes it afterwards.
func runExtract(ctx context.Context, w io.Writer, o extract.Options) (summary extract.Summary, err error) {
	if !o.NeedsScratch() {
		return extract.Run(ctx, w, o)
	}
	dir, err := os.MkdirTemp("", "meridian-scratch-")
	if err != nil {
		return summary, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	scratch, err := embedded.Start(ctx, embedded.Config{Dir: dir, Prefer: embedded.Postgres, NoSync: true})
	if err != nil {
		return summary, exitcode.Missing("start a scratch PostgreSQL for the files: %w", err)
	}
	defer func() { err = errors.Join(err, scratch.Close()) }()
	o.Scratch = scratch.URL()
	return extract.Run(ctx, w, o)
}
