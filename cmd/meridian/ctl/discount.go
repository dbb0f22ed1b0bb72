package ctl

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

// textFields declares a flag for each field of a request, from pairs of name and usage. The function that it returns
// gives the fields whose flags were set.
func textFields(cmd *cobra.Command, pairs ...string) func() map[string]any {
	values := map[string]*string{}
	for pair := range slices.Chunk(pairs, 2) {
		values[pair[0]] = cmd.Flags().String(pair[0], "", pair[1])
	}
	return func() map[string]any {
		fields := map[string]any{}
		for name, value := range values {
			if cmd.Flags().Changed(name) {
				fields[strings.ReplaceAll(name, "-", "_")] = *value
			}
		}
		return fields
	}
}

// act is a command that posts its flags to a path, which its argument fills. flags are as in textFields.
func (c *ctl) act(use, short, example, path string, flags ...string) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Example: cli.Examples("ctl " + example), Args: cobra.ExactArgs(1)}
	fields, key := textFields(cmd, flags...), cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), fmt.Sprintf(path, url.PathEscape(args[0])), newKey(*key), fields())
		return c.print(cmd, answer, err)
	}
	return cmd
}

func (c *ctl) discount() *cobra.Command {
	const path = "/v1/subscriptions/%s/discounts"
	return cli.Group("discount", "Give one service a personal discount",
		c.act("give SUBSCRIPTION", "Reduce the recurring fees until a day",
			`discount give SUBSCRIPTION --dir .demo --percent 10 --until 2027-06-30 --reason "loyal customer"`, path,
			"percent", "`number` of percent off each fee",
			"amount", "`amount` off each period of the plan's highest fee",
			"from", "first `day` on which a reduced fee may begin; the default is now",
			"until", "last `day` on which a reduced fee may begin",
			"reason", "`text` for colleagues and the audit log"),
		c.act("end SUBSCRIPTION", "End the discount now", "discount end SUBSCRIPTION --dir .demo", path+"/end"),
		withColumns(c.show("list SUBSCRIPTION", "List a service's discounts", "discount list sub000001 --dir .demo", 1, path),
			"offering percent amount currency from until live reason by"))
}
