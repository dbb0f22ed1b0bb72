package ctl

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

// partners reports what is owed to partners for a span of days.
func (c *ctl) partners() *cobra.Command {
	return c.spanReport("partners", "Report the revenue shares owed to partners",
		"Prints one line for each partner and price component. Days are those of the offering's time zone. Usage that a\n"+
			"region has not sent yet is not included.\n\n"+
			"A share is the partner's percentage of everything the component has charged, rounded down once, less the share\n"+
			"before the period. Monthly reports therefore add up to what the general ledger owes the partner.",
		"/v1/partners", "partners", []string{"partner", "currency", "offering", "version", "component", "charged", "percent", "amount"})
}

// spanReport is a command that asks for a list over a span of days, and prints the answer
// or writes it as CSV.
func (c *ctl) spanReport(use, short, long, path, list string, columns []string) *cobra.Command {
	var from, to, month string
	var asCSV bool
	cmd := &cobra.Command{Use: use, Short: short, Long: long, Args: cobra.NoArgs, Example: "  meridian ctl " + use + " --dir .demo --month 2026-11 --csv > november.csv"}
	f := cmd.Flags()
	f.StringVar(&from, "from", "", "first `day` of the period, such as 2026-11-01 (default: no limit)")
	f.StringVar(&to, "to", "", "the `day` after the period (default: no limit)")
	f.StringVar(&month, "month", "", "a `month`, such as 2026-11, instead of --from and --to")
	f.BoolVar(&asCSV, "csv", false, "write CSV")
	cmd.MarkFlagsMutuallyExclusive("month", "from")
	cmd.MarkFlagsMutuallyExclusive("month", "to")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		if month != "" {
			if from, to, err = spanOf(month, time.DateOnly); err != nil {
				return err
			}
		}
		answer, err := client.Raw(cmd.Context(), path+"?"+url.Values{"from": {from}, "to": {to}}.Encode())
		if err != nil || !asCSV {
			return c.print(cmd, answer, err)
		}
		var body map[string][]map[string]any
		d := json.NewDecoder(strings.NewReader(answer))
		d.UseNumber()
		if err := d.Decode(&body); err != nil {
			return exitcode.Check("the response is not a report: %w", err)
		}
		out := csv.NewWriter(cmd.OutOrStdout())
		rows := [][]string{columns}
		for _, line := range body[list] {
			row := make([]string, len(columns))
			for i, name := range columns {
				row[i] = fmt.Sprint(line[name])
			}
			rows = append(rows, row)
		}
		if err := out.WriteAll(rows); err != nil {
			return exitcode.Check("write: %w", err)
		}
		return nil
	}
	return cmd
}

// spanOf gives the beginnings of a month and of the next, written in a layout.
func spanOf(month, layout string) (from, to string, err error) {
	first, err := time.Parse("2006-01", month)
	if err != nil {
		return "", "", exitcode.Misuse("--month %s is not a month: write one such as 2026-11", month)
	}
	return first.Format(layout), first.AddDate(0, 1, 0).Format(layout), nil
}

func (c *ctl) taxes() *cobra.Command {
	set := &cobra.Command{
		Use: "set", Short: "Set the rate of a tax code", Args: cobra.NoArgs,
		Long: "Sets the rate that prices with this tax code include. A code's first rate may apply from the beginning. A later rate\n" +
			"must start on a future day, and earlier charges keep their rate.",
		Example: "  meridian ctl tax set --dir .demo --code STD --percent 20%\n" +
			"  meridian ctl tax set --dir .demo --code STD --percent 21% --from 2035-01-01",
	}
	c.write(set, "/v1/taxes", requestFlags(set, new(api.RateBody)))
	report := c.spanReport("tax report", "Report the invoiced tax by the days of the charges",
		"Prints one line for each tax code, rate and currency. A line of an invoice counts on its first day, and a note or a\n"+
			"hotspot card on its own date. Charges that are not invoiced yet are not included. For the tax by the dates of the\n"+
			"invoices, use the Tax report of the books.",
		"/v1/taxes/report", "taxes", []string{"code", "percent", "currency", "charged", "tax", "net"})
	report.Use = "report"
	return cli.Group("tax", "Set tax rates and report tax", set, c.show("list", "List tax codes with the history of their rates", "tax list --dir .demo", 0, "/v1/taxes"), report)
}
