package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) subscription() *cobra.Command {
	show := c.show("show [ID]", "Show a subscription", "subscription show --dir .demo --login user000001", 1, "/v1/subscriptions/%s")
	return cli.Group("subscription", "Create, list and find subscriptions", c.createSubscription(), c.listSubscriptions(), c.orLogin(show, ownerSubscription),
		c.subscriptionTimeline())
}

func (c *ctl) subscriptionTimeline() *cobra.Command {
	cmd := &cobra.Command{
		Use: "timeline [SUBSCRIPTION_ID]", Short: "Show a service's charged periods, scheduled changes and next bills",
		Example: cli.Examples("ctl subscription timeline --dir .demo --login user000003"),
	}
	query := queryFlags(cmd, map[string]string{"periods": "the `number` of newest periods to show (default: 12)"})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.get(cmd, "/v1/subscriptions/"+url.PathEscape(args[0])+"/timeline?"+query().Encode())
	}
	return c.orLogin(cmd, ownerSubscription)
}

func (c *ctl) createSubscription() *cobra.Command {
	var s api.SubscribeRequest
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Subscribe an account to an offering", Args: cobra.NoArgs,
		Long: "Creates a subscription: a login and password that get the service of an offering, paid from an account.\n" +
			"The password is read from standard input, so that it does not show in the process list.",
		Example: "  echo 'a-good-password' | meridian ctl subscription create --dir .demo --account acc000002 --login user-two --offering prepaid-volume",
		PreRunE: secretTo(&s.Password, "subscriber's password"),
	}
	c.write(cmd, "/v1/subscriptions", requestFlags(cmd, &s))
	c.regionFlag(cmd, &s.Home, "home", "`region` that serves the subscription")
	return cmd
}

func (c *ctl) listSubscriptions() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List subscriptions by login", Args: cobra.NoArgs,
		Example: cli.Examples("ctl subscription list --dir .demo --offering flat-home", "ctl subscription list --dir .demo --login user000001"),
	}
	c.list(cmd, "/v1/subscriptions", queryFlags(cmd, map[string]string{
		"login":    "only the subscription with exactly this `login`",
		"account":  "only those of the account with this `id`",
		"region":   "only those that this `region` serves",
		"offering": "only those of the offering with this `id`",
		"state":    "only those in this `state`: active, unpaid, suspended, paused, barred or terminated",
		"branch":   "only those from the acquired branch with this `id`",
	}))
	return withColumns(cmd, "login customer_name offering home state barred terminated address id")
}

func (c *ctl) live() *cobra.Command {
	cmd := c.show("live [SUBSCRIPTION]", "Show a subscription's sessions and balances as its region has them now",
		"live --dir .demo --login user000001", 1, "/v1/subscriptions/%s/live")
	return c.orLogin(cmd, ownerSubscription)
}

func (c *ctl) password() *cobra.Command {
	var p api.SetPasswordRequest
	cmd := &cobra.Command{
		Use: "password", Short: "Change a subscription's password", Args: cobra.NoArgs,
		Long: "Reads the new password from standard input, so that it does not show in the process list. It applies as soon as\n" +
			"the home region receives it. Open sessions continue.",
		Example: "  echo 'a-new-password' | meridian ctl password --dir .demo --login user000002",
		PreRunE: secretTo(&p.Password, "new password"),
	}
	c.write(cmd, "/v1/subscriptions/password", &p)
	c.ownerFlags(cmd, &p.Subscription, ownerSubscription)
	return cmd
}

func (c *ctl) address() *cobra.Command {
	var a api.SetAddressRequest
	cmd := &cobra.Command{
		Use: "address", Short: "Set or remove a subscription's fixed IP address", Args: cobra.NoArgs,
		Long: "Sets the address that the main service gets from the next login on. It must be unique in the region and outside\n" +
			"the address pools of its NAS.",
		Example: cli.Examples("ctl address --dir .demo --login user000001 --address 192.0.2.17"),
	}
	c.write(cmd, "/v1/subscriptions/address", requestFlags(cmd, &a))
	c.ownerFlags(cmd, &a.Subscription, ownerSubscription)
	return cmd
}

func (c *ctl) birthday() *cobra.Command {
	var b api.SetBirthdayRequest
	cmd := &cobra.Command{
		Use: "birthday", Short: "Set or remove a subscriber's birthday", Args: cobra.NoArgs,
		Long:    "Sets the day that birthday promotions use for fees and usage from now on.",
		Example: cli.Examples("ctl birthday --dir .demo --login user000001 --day 12-31"),
	}
	c.write(cmd, "/v1/subscriptions/birthday", requestFlags(cmd, &b))
	c.ownerFlags(cmd, &b.Subscription, ownerSubscription)
	return cmd
}

func (c *ctl) order() *cobra.Command {
	var o api.PlaceOrderRequest
	cmd := &cobra.Command{
		Use: "order", Short: "Bar, unbar, change, move, debit or terminate a subscription", Args: cobra.NoArgs,
		Long: "Places an order, which takes effect when the subscription's home region executes it. On a terminal, it waits up to\n" +
			"five seconds for the result and fails if the region refuses. Otherwise meridian ctl order show gives the result.\n\n" +
			"A move takes all subscriptions of the account to the new region and removes their fixed addresses;\n" +
			"the response lists those.",
		Example: cli.Examples("ctl order --dir .demo --login user000004 --action bar --reason 'requested by the customer'",
			"ctl order --dir .demo --login user000005 --action change_offering --offering flat-home"),
	}
	c.placeOrder(cmd, requestFlags(cmd, &o))
	c.ownerFlags(cmd, &o.Subscription, ownerSubscription)
	checkAmount(cmd, &o.Amount)
	cmd.AddCommand(c.show("show ID", "Show the status and result of an order", "order show ORDER_ID --dir .demo", 1, "/v1/orders/%s"))
	return cmd
}
