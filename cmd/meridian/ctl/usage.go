package ctl

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/core/statements/usage"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

func (c *ctl) usage() *cobra.Command {
	return cli.Group("usage", "Export recorded usage", c.usageExport())
}

func (c *ctl) usageExport() *cobra.Command {
	var region, from, to, unpriced string
	var byReport bool
	cmd := &cobra.Command{
		Use: "export", Short: "Export a region's usage as CSV for rate and catalog simulate", Args: cobra.NoArgs,
		Long: "Writes the usage that has reached the centre to standard output. There is one line for each usage record, or for\n" +
			"each accounting request where the price depends on their timing.\n\n" +
			"A session that began before --from is rated as if it began with its first exported line. Where tiers or steps\n" +
			"matter, export from before its start.",
		Example: "  meridian ctl usage export --dir .demo --month 2026-11 > november.csv",
	}
	f := cmd.Flags()
	f.BoolVar(&byReport, "by-report", false, "write one line for each accounting request, to try a tariff with other time windows or days")
	f.StringVar(&unpriced, "unpriced", "", "include the usage of flat rates, in this `unit`: bytes or seconds")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		buffered := bufio.NewWriter(cmd.OutOrStdout())
		out := csv.NewWriter(buffered)
		if err := out.Write([]string{"subscription", "offering", "usage", "session", "start", "end", "quantity", "destination", "zone", "weight", "charged"}); err != nil {
			return exitcode.Check("write: %w", err)
		}
		skipped := 0
		for after, more := "", true; more; {
			q := url.Values{"region": {region}, "from": {from}, "to": {to}, "after": {after}, "by_report": {fmt.Sprint(byReport)}, "unpriced": {unpriced}}
			answer, err := client.Raw(cmd.Context(), "/v1/usage?"+q.Encode())
			if err != nil {
				return c.print(cmd, answer, err)
			}
			var page struct {
				Usage   []usage.Event `json:"usage"`
				Skipped int           `json:"skipped"`
				Next    string        `json:"next"`
			}
			if err := json.Unmarshal([]byte(answer), &page); err != nil {
				return exitcode.Check("the response is not a usage list: %w", err)
			}
			for _, e := range page.Usage {
				if err := out.Write([]string{e.Subscription, e.Offering, e.Usage, e.Session, e.Start, e.End, e.Quantity, e.Destination, e.Zone, e.Weight, e.Charged}); err != nil {
					return exitcode.Check("write: %w", err)
				}
			}
			skipped += page.Skipped
			after, more = page.Next, page.Next != ""
		}
		out.Flush()
		if err := out.Error(); err != nil {
			return exitcode.Check("write: %w", err)
		}
		if skipped > 0 {
			fmt.Fprintf(cmd.ErrOrStderr(), "%d records were left out: the catalog lacks the version that rated them\n", skipped)
		}
		return buffered.Flush()
	}
	c.periodFlags(cmd, &from, &to, "records")
	c.regionFlag(cmd, &region, "region", "the `region` that recorded the usage")
	return cmd
}
