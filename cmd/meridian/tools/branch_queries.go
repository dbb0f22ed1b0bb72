package tools

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"meridian/central/database/embedded"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/takeover/extract"
)

func branchQueriesCommand() *cobra.Command {
	return &cobra.Command{
		Use: "queries", Short: "Print a commented file of SQL queries, to extract from any database", Args: cobra.NoArgs,
		Long:    "Adapt it to the old system's tables, and pass it to `branch extract --queries`. See docs/admin/migration-sources.md.",
		Example: cli.Examples("branch queries"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := io.WriteString(cmd.OutOrStdout(), extract.QueryTemplate)
			return err
		},
	}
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
