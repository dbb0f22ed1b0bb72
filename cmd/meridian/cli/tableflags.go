package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/tabular"
)

// AddTableFlags gives a command the flags that settle how a CSV or XLSX file is read. A flag that the command has
// already is left alone. Call checkTableFlags before reading.
func AddTableFlags(cmd *cobra.Command, o *tabular.Options) {
	for _, f := range []struct {
		to         *string
		name, help string
	}{
		{&o.Encoding, "encoding", "`name` of the file's encoding, such as windows-1251 (default: UTF-8)"},
		{&o.Separator, "separator", "`character` between cells, or comma, semicolon, tab, pipe (default: detected)"},
		{&o.Decimal, "decimal", "decimal `mark`: point or comma (default: detected)"},
		{&o.DateOrder, "date-order", "`order` in dates such as 05/03/2026: dmy, mdy or ymd (default: detected)"},
		{&o.Zone, "zone", "time `zone` of times that have no offset, such as Europe/Berlin"},
		{&o.Sheet, "sheet", "`name` or number of the XLSX worksheet (default: the one that has the columns)"},
	} {
		if cmd.Flags().Lookup(f.name) == nil {
			cmd.Flags().StringVar(f.to, f.name, *f.to, f.help)
		}
	}
}

// CheckTableFlags refuses unknown values of the flags as wrong use.
func CheckTableFlags(o tabular.Options) error {
	if err := o.Validate(); err != nil {
		return exitcode.Misuse("%w", err)
	}
	return nil
}

// PrintTableWarnings shows what a reader skipped or assumed.
func PrintTableWarnings(stderr io.Writer, warnings []*tabular.Error) {
	for _, w := range warnings {
		_, _ = fmt.Fprintln(stderr, "warning:", w)
	}
}
