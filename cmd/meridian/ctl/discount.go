package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/customers/discounts"
	"meridian/cmd/meridian/cli"
)

// act is a command that posts its flags to a path, which its argument fills.
func (c *ctl) act(use, short, example, path string, request any) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Example: cli.Examples("ctl " + example), Args: cobra.ExactArgs(1)}
	return c.write(cmd, path, requestFlags(cmd, request))
}

func (c *ctl) discount() *cobra.Command {
	const path = "/v1/subscriptions/%s/discounts"
	return cli.Group("discount", "Give one service a personal discount",
		c.act("give SUBSCRIPTION", "Reduce the recurring fees until a day",
			`discount give SUBSCRIPTION --dir .demo --percent 10 --until 2027-06-30 --reason "loyal customer"`, path,
			new(discounts.DiscountRequest)),
		c.act("end SUBSCRIPTION", "End the discount now", "discount end SUBSCRIPTION --dir .demo", path+"/end", &struct{}{}),
		withColumns(c.show("list SUBSCRIPTION", "List a service's discounts", "discount list sub000001 --dir .demo", 1, path),
			"offering percent amount currency from until live reason by"))
}
