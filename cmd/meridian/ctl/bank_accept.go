package ctl

import (
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/central/office/payments/bank"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

// maxAccepted is how many transfers one request can credit.
const maxAccepted = 200

func (c *ctl) bankAccept() *cobra.Command {
	var ids []string
	var items []map[string]string
	cmd := &cobra.Command{
		Use: "accept", Short: "Credit waiting transfers to their suggested accounts", Args: cobra.NoArgs,
		Long:    "Accepts up to 200 of the suggestions that ctl bank suggestions lists. Read that list first.",
		Example: cli.Examples("ctl bank accept --dir .demo --id TRANSACTION_ID --remember"),
	}
	cmd.Flags().StringSliceVar(&ids, "id", nil, "the `ids` of the transactions, separated by commas")
	all := cmd.Flags().Bool("all", false, "accept all suggestions, the oldest first")
	remember := cmd.Flags().Bool("remember", false, "match these payers' later transfers to the same accounts")
	cmd.MarkFlagsOneRequired("id", "all")
	cmd.MarkFlagsMutuallyExclusive("id", "all")
	c.write(cmd, "/v1/bank/suggestions/accept", map[string]any{"items": &items, "remember": remember})
	send := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		matches, err := c.bankSuggestions(cmd)
		if err != nil {
			return err
		}
		for i := 0; *all && i < min(len(matches), maxAccepted); i++ {
			ids = append(ids, matches[i].ID)
		}
		if len(ids) == 0 {
			return exitcode.Check("no transfer has a suggestion: see meridian ctl bank unidentified")
		}
		for _, id := range ids {
			i := slices.IndexFunc(matches, func(m bank.LikelyMatch) bool { return m.ID == id })
			if i < 0 {
				return exitcode.Check("--id: transaction %s has no suggestion: see meridian ctl bank suggestions", id)
			}
			items = append(items, map[string]string{"id": id, "account": matches[i].Account, "invoice": matches[i].Invoice})
		}
		return send(cmd, args)
	}
	return cmd
}

func (c *ctl) bankSuggestions(cmd *cobra.Command) (all []bank.LikelyMatch, _ error) {
	for after := ""; ; {
		var page api.List[bank.LikelyMatch]
		if err := c.fetch(cmd, "/v1/bank/suggestions?after="+url.QueryEscape(after), &page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if after = page.Next; after == "" {
			return all, nil
		}
	}
}
