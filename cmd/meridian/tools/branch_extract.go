package tools

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/internal/takeover/extract"
)

func branchExtractCommand() *cobra.Command {
	var o extract.Options
	var out, keyFile, passwordFile, queriesFile string
	var asJSON bool
	cmd := &cobra.Command{
		Use: "extract", Short: "Read another billing system, and write a migration package", Args: cobra.NoArgs,
		Long: "Reads the source in one read-only transaction. Rows that cannot be carried over are listed in the package's\n" +
			"problems.csv. The package holds passwords and personal data. docs/admin/migration-sources.md describes each source.",
		Example: cli.Examples(
			"branch extract --system abills --from mysql://reader@db.example/abills --password-file FILE --key-file "+
				"FILE --name North --currency EUR --zone Europe/Riga --out north.zip",
			"branch extract --queries FILE --from TABLES --name Lake --currency PLN --zone Europe/Warsaw --out lake.zip",
			"branch extract --system mikrotik --from FILE --encoding windows-1256 --name Delta --currency EGP --zone Africa/Cairo --out delta.zip"),
	}
	f := cmd.Flags()
	f.StringVar(&o.System, "system", "", "the old system's `name`: "+strings.Join(extract.Systems(), ", "))
	f.StringVar(&queriesFile, "queries", "", "in place of --system: a `file` of SQL queries, such as meridian branch queries prints")
	f.StringVar(&o.Source, "from", "", "the `source`: mysql://USER@HOST:PORT/DATABASE, the same with postgres://, or MikroTik's export file; "+
		"for UISP or --queries, a folder, ZIP file or workbook of tables; for Splynx, https://KEY@HOST")
	f.StringVar(&passwordFile, "password-file", "", "a `file` with the database's password, or the API key's secret")
	f.StringVar(&o.Name, "name", "", "the branch's `name`")
	f.StringVar(&o.Currency, "currency", "", "the currency `code` of its amounts")
	f.StringVar(&o.Zone, "zone", "", "the time `zone` of its local times, such as Europe/Berlin")
	f.StringVar(&o.Encoding, "encoding", "", "the `name` of the encoding of text that is not UTF-8, such as windows-1251")
	f.StringVar(&o.DateOrder, "date-order", "", "UISP: the `order` dmy or mdy, if the files' dates fit both")
	f.StringVar(&o.Decimal, "decimal", "", "UISP: the decimal `mark`, point or comma, if the files' amounts fit both")
	f.StringVar(&keyFile, "key-file", "", "ABillS: a `file` with the secretkey of libexec/config.pl")
	f.BoolVar(&o.SwapSpeeds, "swap-speeds", false, "ABillS: the site's octets_direction is server")
	f.StringVar(&o.HistoryFrom, "history-from", "", "leave out the history before this `date` (default: keep all)")
	f.TimeVar(&o.At, "as-of", time.Time{}, []string{time.RFC3339}, "the `time` at which a copy of the source was made, in RFC 3339 (default: now)")
	f.StringVar(&out, "out", "", "the `file` to write")
	f.BoolVar(&asJSON, "json", false, "print JSON")
	for _, name := range []string{"from", "name", "currency", "zone", "out"} {
		_ = cmd.MarkFlagRequired(name) // it exists
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Currency = strings.ToUpper(o.Currency); o.At.IsZero() {
			o.At = time.Now()
		}
		if err := errors.Join(branchSecret(&o.Key, "key-file", keyFile), branchSecret(&o.Password, "password-file", passwordFile)); err != nil {
			return err
		}
		var err error
		if o.Queries, err = readQueriesFile(queriesFile); err != nil {
			return err
		}
		if err := o.Validate(); err != nil {
			return exitcode.Misuse("%w", err)
		}
		var summary extract.Summary
		err = writeBranchFile(out, func(w io.Writer) (err error) {
			if summary, err = runExtract(cmd.Context(), w, o); errors.Is(err, extract.ErrUnreachable) {
				return exitcode.Missing("%w", err)
			}
			return err
		})
		if err != nil {
			return err
		}
		text := ""
		for _, file := range slices.Sorted(maps.Keys(summary.Rows)) {
			text += fmt.Sprintf("%s\t%d\n", file, summary.Rows[file])
		}
		text += fmt.Sprintf("\nThe balances add up to %s %s.\n", summary.Balance, o.Currency)
		if summary.LeftOut+summary.Changed > 0 {
			text += fmt.Sprintf("Read problems.csv in the package: %d left out, %d changed.\n", summary.LeftOut, summary.Changed)
		}
		for _, note := range summary.Notes {
			text += render.Text(note) + "\n"
		}
		return printBranchResult(cmd, asJSON, summary, text+"Next: meridian branch check "+out+"\n")
	}
	return cmd
}

func branchSecret(secret *string, flag, file string) error {
	if file == "" {
		return nil
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return exitcode.Misuse("--%s: %w", flag, err)
	}
	*secret = strings.TrimRight(strings.TrimPrefix(string(data), "\ufeff"), "\r\n")
	return nil
}
