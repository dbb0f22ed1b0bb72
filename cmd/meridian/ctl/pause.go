package ctl

import (
	"fmt"
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/office/customers/pauses"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) pause() *cobra.Command {
	var in pauses.Request
	add := &cobra.Command{
		Use: "add [SUBSCRIPTION_ID]", Short: "Pause a subscription's service and fees",
		Long: fmt.Sprintf("The region starts and ends the pause by itself, also while it is offline. Only active days are charged.\n"+
			"Dates are in the time zone of the subscription's plan. A holiday pause lasts at most %d days.", pauses.MaxDays),
		Example: cli.Examples("ctl pause add --dir .demo --login user000003 --from FIRST_DAY --until RETURN_DAY",
			"ctl pause add SUBSCRIPTION_ID --dir .demo --cause debt --reason 'invoice overdue'"),
	}
	add.Flags().StringVar(&in.From, "from", "", "the first `day` without service, as 2027-07-01 (default: at once)")
	add.Flags().StringVar(&in.Until, "until", "", "the `day` on which service resumes; only a suspension for debt may omit it")
	add.Flags().StringVar(&in.Cause, "cause", "holiday", "the `cause`: holiday or debt")
	add.Flags().StringVar(&in.Reason, "reason", "", "a `text` for colleagues")
	c.postByArgument(add, "/v1/subscriptions/%s/pauses", &in)

	list := c.show("list [SUBSCRIPTION_ID]", "List a subscription's pauses, newest first",
		"pause list --dir .demo --login user000003", 1, "/v1/subscriptions/%s/pauses")
	withColumns(list, "id cause from until state ending reason result")

	return cli.Group("pause", "Pause a service for a holiday or for debt", c.orLogin(add, ownerSubscription),
		c.orLogin(list, ownerSubscription))
}

// postByArgument is write for a path that the command's argument fills.
func (c *ctl) postByArgument(cmd *cobra.Command, path string, body any) {
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), fmt.Sprintf(path, url.PathEscape(args[0])), newKey(*key), body)
		return c.print(cmd, answer, err)
	}
}
