package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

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
	var s struct {
		ID         string `json:"id,omitempty"`
		Account    string `json:"account"`
		Home       string `json:"home"`
		Login      string `json:"login"`
		Password   string `json:"password"`
		Offering   string `json:"offering"`
		Channel    string `json:"channel,omitempty"`
		ReferredBy string `json:"referred_by,omitempty"`
		PromoCode  string `json:"promo_code,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Subscribe an account to an offering", Args: cobra.NoArgs,
		Long: "Creates a subscription: a login and password that get the service of an offering, paid from an account.\n" +
			"The password is read from standard input, so that it does not show in the process list.",
		Example: "  echo 'a-good-password' | meridian ctl subscription create --dir .demo --account acc000002 --login user-two --offering prepaid-volume",
		PreRunE: secretTo(&s.Password, "subscriber's password"),
	}
	f := cmd.Flags()
	f.StringVar(&s.ID, "id", "", "the new subscription's `id` (default: a random one)")
	f.StringVar(&s.Account, "account", "", "`id` of the account that pays")
	f.StringVar(&s.Login, "login", "", "the RADIUS user `name`")
	f.StringVar(&s.Offering, "offering", "", "the offering's `id`")
	f.StringVar(&s.Channel, "channel", "", "sales `channel`, for offerings that are sold through certain channels only")
	f.StringVar(&s.ReferredBy, "referred-by", "", "`account` of the customer who referred this one; the first payment triggers any referral promotion")
	f.StringVar(&s.PromoCode, "promo-code", "", "a promotion's `code` (default: the best promotion that needs none)")
	c.write(cmd, "/v1/subscriptions", func() any { return s })
	c.regionFlag(cmd, &s.Home, "home", "`region` that serves the subscription")
	for _, name := range [...]string{"account", "login", "offering"} {
		cli.MustMark(cmd, name)
	}
	return cmd
}

func (c *ctl) listSubscriptions() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List subscriptions by login", Args: cobra.NoArgs,
		Example: cli.Examples("ctl subscription list --dir .demo --offering flat-home", "ctl subscription list --dir .demo --login user000001"),
	}
	f := cmd.Flags()
	login := f.String("login", "", "only the subscription with exactly this `login`")
	account := f.String("account", "", "only those of the account with this `id`")
	region := f.String("region", "", "only those that this `region` serves")
	offering := f.String("offering", "", "only those of the offering with this `id`")
	state := f.String("state", "", "only those in this `state`: active, unpaid, suspended, paused, barred or terminated")
	branch := f.String("branch", "", "only those from the acquired branch with this `id`")
	c.list(cmd, "/v1/subscriptions", func() url.Values {
		return url.Values{"login": {*login}, "account": {*account}, "region": {*region}, "offering": {*offering},
			"state": {*state}, "branch": {*branch}}
	})
	return withColumns(cmd, "login customer_name offering home state barred terminated address id")
}

func (c *ctl) live() *cobra.Command {
	cmd := c.show("live [SUBSCRIPTION]", "Show a subscription's sessions and balances as its region has them now",
		"live --dir .demo --login user000001", 1, "/v1/subscriptions/%s/live")
	return c.orLogin(cmd, ownerSubscription)
}

func (c *ctl) password() *cobra.Command {
	var p struct {
		Subscription string `json:"subscription"`
		Password     string `json:"password"`
	}
	cmd := &cobra.Command{
		Use: "password", Short: "Change a subscription's password", Args: cobra.NoArgs,
		Long: "Reads the new password from standard input, so that it does not show in the process list. It applies as soon as\n" +
			"the home region receives it. Open sessions continue.",
		Example: "  echo 'a-new-password' | meridian ctl password --dir .demo --login user000002",
		PreRunE: secretTo(&p.Password, "new password"),
	}
	c.write(cmd, "/v1/subscriptions/password", func() any { return p })
	c.ownerFlags(cmd, &p.Subscription, ownerSubscription)
	return cmd
}

func (c *ctl) address() *cobra.Command {
	var a struct {
		Subscription string `json:"subscription"`
		Address      string `json:"address"`
	}
	cmd := &cobra.Command{
		Use: "address", Short: "Set or remove a subscription's fixed IP address", Args: cobra.NoArgs,
		Long: "Sets the address that the main service gets from the next login on. It must be unique in the region and outside\n" +
			"the address pools of its NAS.",
		Example: cli.Examples("ctl address --dir .demo --login user000001 --address 192.0.2.17"),
	}
	cmd.Flags().StringVar(&a.Address, "address", "", "an IPv4 `address` (default: none; the address comes from the profile's pool)")
	c.write(cmd, "/v1/subscriptions/address", func() any { return a })
	c.ownerFlags(cmd, &a.Subscription, ownerSubscription)
	return cmd
}

func (c *ctl) birthday() *cobra.Command {
	var b struct {
		Subscription string `json:"subscription"`
		Birthday     string `json:"birthday"`
	}
	cmd := &cobra.Command{
		Use: "birthday", Short: "Set or remove a subscriber's birthday", Args: cobra.NoArgs,
		Long:    "Sets the day that birthday promotions use for fees and usage from now on.",
		Example: cli.Examples("ctl birthday --dir .demo --login user000001 --day 12-31"),
	}
	cmd.Flags().StringVar(&b.Birthday, "day", "", "`month-day`, without the year (default: none; the birthday is removed)")
	c.write(cmd, "/v1/subscriptions/birthday", func() any { return b })
	c.ownerFlags(cmd, &b.Subscription, ownerSubscription)
	return cmd
}

func (c *ctl) order() *cobra.Command {
	var o struct {
		Subscription string `json:"subscription"`
		Action       string `json:"action"`
		Offering     string `json:"offering,omitempty"`
		Amount       string `json:"amount,omitempty"`
		Reason       string `json:"reason,omitempty"`
		Channel      string `json:"channel,omitempty"`
		To           string `json:"to,omitempty"`
		PromoCode    string `json:"promo_code,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "order", Short: "Bar, unbar, change, move, debit or terminate a subscription", Args: cobra.NoArgs,
		Long: "Places an order, which takes effect when the subscription's home region executes it. On a terminal, it waits up to\n" +
			"five seconds for the result and fails if the region refuses. Otherwise meridian ctl order show gives the result.\n\n" +
			"A move takes all subscriptions of the account to the new region and removes their fixed addresses;\n" +
			"the response lists those.",
		Example: cli.Examples("ctl order --dir .demo --login user000004 --action bar --reason 'requested by the customer'",
			"ctl order --dir .demo --login user000005 --action change_offering --offering flat-home"),
	}
	f := cmd.Flags()
	f.StringVar(&o.Action, "action", "", "the `action`: bar, unbar, change_offering, terminate, move, debit or transfer")
	f.StringVar(&o.Offering, "offering", "", "the new offering's `id`, for change_offering")
	f.StringVar(&o.To, "to", "", "`target`: the new home region for move, or the receiving account for transfer")
	f.StringVar(&o.Amount, "amount", "", "the amount as a `decimal`, for debit and transfer")
	f.StringVar(&o.Reason, "reason", "", "`text` that says why")
	f.StringVar(&o.Channel, "channel", "", "sales `channel`, for change_offering to an offering that is sold through certain channels only")
	f.StringVar(&o.PromoCode, "promo-code", "", "a promotion's `code`, for change_offering (default: the best promotion that needs none)")
	c.placeOrder(cmd, func() any { return o })
	c.ownerFlags(cmd, &o.Subscription, ownerSubscription)
	checkAmount(cmd, &o.Amount)
	cli.MustMark(cmd, "action")
	cmd.AddCommand(c.show("show ID", "Show the status and result of an order", "order show ORDER_ID --dir .demo", 1, "/v1/orders/%s"))
	return cmd
}
