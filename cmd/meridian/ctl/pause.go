package ctl

import (
	"fmt"

	"github.com/spf13/cobra"

	"meridian/central/office/customers/pauses"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) pause() *cobra.Command {
	add := &cobra.Command{
		Use: "add [SUBSCRIPTION_ID]", Short: "Pause a subscription's service and fees",
		Long: fmt.Sprintf("The region starts and ends the pause by itself, also while it is offline. Only active days are charged.\n"+
			"Dates are in the time zone of the subscription's plan. A holiday pause lasts at most %d days.", pauses.MaxDays),
		Example: cli.Examples("ctl pause add --dir .demo --login user000003 --from FIRST_DAY --until RETURN_DAY",
			"ctl pause add SUBSCRIPTION_ID --dir .demo --cause debt --reason 'invoice overdue'"),
	}
	c.write(add, "/v1/subscriptions/%s/pauses", requestFlags(add, new(pauses.Request)))

	list := c.show("list [SUBSCRIPTION_ID]", "List a subscription's pauses, newest first",
		"pause list --dir .demo --login user000003", 1, "/v1/subscriptions/%s/pauses")
	withColumns(list, "id cause from until state ending reason result")

	return cli.Group("pause", "Pause a service for a holiday or for debt", c.orLogin(add, ownerSubscription),
		c.orLogin(list, ownerSubscription))
}
