package ctl

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/central/core/rerating"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/pure/money"
)

func (c *ctl) rerate() *cobra.Command {
	ask := api.RerateBody{Undercharge: rerating.Waive}
	var dry bool
	var key string
	cmd := &cobra.Command{
		Use: "rerate", Short: "Re-rate usage with a corrected offering version, or charge late usage", Args: cobra.NoArgs,
		Long: "Corrects charges after a pricing mistake:\n\n" +
			"  1. Publish a version of the offering with the right prices.\n" +
			"  2. See the effect with --dry-run.\n" +
			"  3. Make a proposal with --propose, and have another admin approve it.\n" +
			"  4. Apply it with --run and the proposal's id.\n\n" +
			"An overcharge is refunded to the buckets that paid. An undercharge is waived or becomes a debt (--undercharge).\n" +
			"Each version corrects a record once, so an interrupted run can be repeated.\n\n" +
			"Each page of accounts is printed, and the totals go to standard error. \"skipped\" counts the records that cannot be\n" +
			"corrected. \"estimated\" lists the accounts for which the ledger lacks the detail for an exact result.",
		Example: "  meridian ctl rerate --dir .demo --dry-run --offering prepaid-volume --version 1 --corrected 2 --to 2026-12-01\n" +
			"  meridian ctl rerate --dir .demo --run PROPOSAL_ID",
	}
	requestFlags(cmd, &ask)
	f := cmd.Flags()
	f.BoolVar(&dry, "dry-run", false, "show the effect and change nothing")
	f.StringVar(&key, "key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		switch {
		case ask.Run != "" && (dry || ask.Propose || ask.Offering != "" || ask.Account != "" || ask.From != "" || ask.To != ""):
			return exitcode.Misuse("--run applies the approved proposal as it is: give none of the others")
		case ask.Run == "" && dry == ask.Propose:
			return exitcode.Misuse("give one of --dry-run (show the effect), --propose (ask for approval) or --run (apply it)")
		}
		if ask.Run != "" {
			ask.Undercharge, ask.Reason = "", ""
		}
		return c.rerateAll(cmd, ask, newKey(key))
	}
	c.timeFlag(cmd, &ask.From, "from", "only records at or after this `time`")
	c.timeFlag(cmd, &ask.To, "to", "only records before this `time`")
	return cmd
}

// rerateAll asks page by page and prints each answer, and at the end what all come to.
func (c *ctl) rerateAll(cmd *cobra.Command, ask api.RerateBody, key string) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	total := rerateTotal{skipped: map[string]int{}, estimated: map[string]int{}}
	for page := 1; ; page++ {
		answer, err := client.Send(cmd.Context(), "/v1/rerate", fmt.Sprintf("%s-%d", key, page), ask)
		if err := c.print(cmd, answer, err); err != nil {
			return err
		}
		if ask.Propose {
			return nil
		}
		if ask.After, err = total.add(answer); err != nil {
			return exitcode.Check("the response is not a re-rating report: %w", err)
		}
		if ask.After == "" {
			cmd.PrintErr(total.String())
			return nil
		}
	}
}

// rerateTotal is the sum of a run's pages.
type rerateTotal struct {
	accounts, records, before        int
	refunded, owed, absorbed, waived money.Amount
	skipped, estimated               map[string]int // records and accounts, by reason
}

// add takes the answer for a page, and tells after which account the next begins; "" = none does.
func (t *rerateTotal) add(answer string) (after string, err error) {
	var page struct {
		rerating.Report
		Refunded, Owed, Absorbed, Waived string
	}
	if err := json.Unmarshal([]byte(answer), &page); err != nil {
		return "", err
	}
	for sum, text := range map[*money.Amount]string{&t.refunded: page.Refunded, &t.owed: page.Owed, &t.absorbed: page.Absorbed, &t.waived: page.Waived} {
		n, err := money.Parse(text)
		if err != nil {
			return "", err
		}
		if *sum, err = money.Add(*sum, n); err != nil {
			return "", err
		}
	}
	t.accounts, t.records, t.before = t.accounts+page.Accounts, t.records+page.Records, t.before+page.Before
	for why, n := range page.Skipped {
		t.skipped[why] += n
	}
	for _, why := range page.Estimated {
		t.estimated[why]++
	}
	return page.NextAfter, nil
}

func (t *rerateTotal) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "in all: accounts %d, records priced again %d, by earlier runs %d\n", t.accounts, t.records, t.before)
	fmt.Fprintf(&b, "  refunded %s, owed %s, absorbed %s, waived %s\n", t.refunded, t.owed, t.absorbed, t.waived)
	for _, why := range slices.Sorted(maps.Keys(t.skipped)) {
		fmt.Fprintf(&b, "  records skipped %d: %s\n", t.skipped[why], why)
	}
	for _, why := range slices.Sorted(maps.Keys(t.estimated)) {
		fmt.Fprintf(&b, "  accounts estimated %d: %s\n", t.estimated[why], why)
	}
	return b.String()
}
