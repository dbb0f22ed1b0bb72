package tools

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/deploy/catalog"
	"meridian/internal/pure/money"
)

func catalogExampleCommand() *cobra.Command {
	var usage, life, balances, table bool
	var currency string
	cmd := &cobra.Command{
		Use: "example [NAME]", Short: "List the example offerings, or print one", Args: cobra.MaximumNArgs(1),
		Long: "Without NAME, lists the example offerings built into this program. With NAME, prints the offering as YAML\n" +
			"that you can edit, check and publish. The flags print its sample files instead.",
		Example: "  meridian catalog example\n" +
			"  meridian catalog example starter > starter.yaml\n" +
			"  meridian catalog example starter --usage > usage.csv\n" +
			"  meridian catalog example voice-destinations --table > world.csv",
	}
	f := cmd.Flags()
	f.BoolVar(&usage, "usage", false, "print sample usage (CSV) for meridian rate")
	f.BoolVar(&life, "life", false, "print sample subscription events (CSV) that show fees and promotions")
	f.BoolVar(&balances, "balances", false, "print starting balances (CSV) for the sample usage")
	f.BoolVar(&table, "table", false, "print the prefix table (CSV)")
	f.StringVar(&currency, "currency", "", "print the offering with this currency `code`; the prices are not converted")
	cmd.MarkFlagsMutuallyExclusive("usage", "life", "balances", "table", "currency")
	for _, e := range catalog.Examples() {
		cmd.ValidArgs = append(cmd.ValidArgs, e.Name)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		file, text := "", func(e catalog.Example) string { return e.Offering }
		switch {
		case currency != "":
			currency = strings.ToUpper(currency)
			if err := money.Currency(currency).Validate(); err != nil {
				return exitcode.Misuse("--currency: %w", err)
			}
			text = func(e catalog.Example) string { return e.InCurrency(currency) }
		case usage:
			file, text = "sample usage", func(e catalog.Example) string { return e.Usage }
		case life:
			file, text = "sample events", func(e catalog.Example) string { return e.Life }
		case balances:
			file, text = "starting balances", func(e catalog.Example) string { return e.Balances }
		case table:
			file, text = "prefix table", func(e catalog.Example) string { return e.Table }
		}
		all := catalog.Examples()
		if len(args) == 0 {
			return listExamples(cmd.OutOrStdout(), slices.DeleteFunc(all, func(e catalog.Example) bool { return text(e) == "" }))
		}
		i := slices.IndexFunc(all, func(e catalog.Example) bool { return e.Name == args[0] })
		if i < 0 {
			return exitcode.Misuse("there is no example %q: run `meridian catalog example` to list them", args[0])
		}
		if text(all[i]) == "" {
			return exitcode.Misuse("example %s has no %s: leave out the name to list the examples that do", args[0], file)
		}
		_, err := io.WriteString(cmd.OutOrStdout(), text(all[i]))
		return err
	}
	return cmd
}

func listExamples(out io.Writer, list []catalog.Example) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, e := range list {
		if _, err := fmt.Fprintf(w, "%s\t%s\n", e.Name, e.Summary); err != nil {
			return err
		}
	}
	return w.Flush()
}
