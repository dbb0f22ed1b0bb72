package tools

import (
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/sheet"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// ReadCatalogFile reads a catalog file, and refuses one past the limit without reading the rest.
func ReadCatalogFile(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, exitcode.Misuse("catalog file: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	data, err := io.ReadAll(io.LimitReader(f, sheet.MaxFileBytes+1))
	if err != nil {
		return nil, exitcode.Misuse("catalog file: %w", err)
	}
	if len(data) > sheet.MaxFileBytes {
		return nil, exitcode.Misuse("catalog file %s is larger than the limit of %d MiB: split it, and move long prefix lists into a shared table",
			file, sheet.MaxFileBytes>>20)
	}
	return data, nil
}

// ReadPrefixTable reads a prefix table and prints its warnings. Options is nil if no flags describe this file.
func ReadPrefixTable(cmd *cobra.Command, file string, options *tabular.Options) (sheet.PrefixTable, error) {
	f, err := os.Open(file)
	if err != nil {
		return sheet.PrefixTable{}, exitcode.Misuse("prefix table: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	flags := options != nil
	if !flags {
		options = &tabular.Options{Encoding: TableEncoding(cmd)}
	}
	table, faults := sheet.ReadPrefixTable(cmd.Context(), file, f, *options, flags)
	if len(faults) > 0 {
		return table, faulty(file, faults)
	}
	cli.PrintTableWarnings(cmd.ErrOrStderr(), table.Warnings)
	return table, nil
}

// AddTableEncoding gives a command that reads catalog files the flag for the encoding of their prefix tables.
func AddTableEncoding(cmd *cobra.Command) {
	cmd.Flags().String("table-encoding", "", "`name` of the prefix tables' encoding, such as windows-1251 (default: UTF-8)")
}

// TableEncoding returns the flag of AddTableEncoding.
func TableEncoding(cmd *cobra.Command) string {
	name, _ := cmd.Flags().GetString("table-encoding") // a command without the flag reads UTF-8
	return name
}

// loadSharedTables reads the tables of --table NAME=FILE.
func loadSharedTables(cmd *cobra.Command, flags []string) (map[string]*rating.Prefixes, error) {
	tables := map[string]*rating.Prefixes{}
	for _, pair := range flags {
		name, file, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, exitcode.Misuse("--table is %q: write name=file", pair)
		}
		table, err := ReadPrefixTable(cmd, file, nil)
		if err != nil {
			return nil, err
		}
		if tables[name], err = rating.NewTable(&tariff.Table{Destinations: table.Zones}); err != nil {
			return nil, exitcode.Check("table %s: %w", name, err)
		}
	}
	return tables, nil
}

// endsOnInterrupt makes a command return as soon as its context ends, which Ctrl-C causes. Its work is abandoned and
// ends with the process, so this suits only commands that change nothing.
func endsOnInterrupt(cmd *cobra.Command) *cobra.Command {
	work := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		done := make(chan error, 1)
		go func() { done <- work(cmd, args) }()
		select {
		case err := <-done:
			return err
		case <-cmd.Context().Done():
			return exitcode.Check("interrupted")
		}
	}
	return cmd
}
