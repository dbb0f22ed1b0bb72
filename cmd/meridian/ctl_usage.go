package main

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/usage"
	"meridian/cmd/meridian/exitcode"
)

func (c *ctl) usage() *cobra.Command {
	return group("usage", "Recorded usage", c.usageExport())
}

func (c *ctl) usageExport() *cobra.Command {
	var region, from, to, month, unpriced string
	var byReport bool
	cmd := &cobra.Command{
		Use: "export", Short: "Write a region's usage as a file that rate and simulate read", Args: cobra.NoArgs,
		Long: "Writes CSV with the columns of deploy/catalog/README.md to standard output, a line for each usage record, or for\n" +
			"each report where the price hangs on them, as the centre has them. A session that began before --from is rated as if\n" +
			"it had begun with the first line: export from before its beginning where tiers and steps matter.",
		Example: "  meridian ctl usage export --region north --month 2026-11 > november.csv\n" +
			"  meridian catalog simulate --tariff draft.yaml --usage november.csv",
	}
	f := cmd.Flags()
	f.StringVar(&region, "region", "", "the region's `name`")
	f.StringVar(&from, "from", "", "records from this `instant` of region time on, RFC 3339 (default: the first)")
	f.StringVar(&to, "to", "", "records before this `instant` (default: the last)")
	f.StringVar(&month, "month", "", "records of this `month` of region time, UTC, such as 2026-11, instead of --from and --to")
	f.BoolVar(&byReport, "by-report", false, "a line for each report of any record: for drafts with windows or days that the tariff in force has not")
	f.StringVar(&unpriced, "unpriced", "", "also usage of flat rates, in this `unit`: bytes or seconds, as the draft meters it")
	cmd.MarkFlagsMutuallyExclusive("month", "from")
	cmd.MarkFlagsMutuallyExclusive("month", "to")
	mustMark(cmd, "region")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		if month != "" {
			if from, to, err = spanOf(month, time.RFC3339); err != nil {
				return err
			}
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
				return exitcode.Check("the answer is no usage: %w", err)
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
	return cmd
}
