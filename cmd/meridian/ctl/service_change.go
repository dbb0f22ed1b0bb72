package ctl

import (
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/termination"
	"meridian/cmd/meridian/cli"
)

const serviceChanges = "/v1/service-changes"

func (c *ctl) serviceChange() *cobra.Command {
	return cli.Group("service-change", "Connect, change, hand over or terminate a service, as the console does",
		c.connectService(), c.changePlan(), c.handOverService(), c.terminateService(), c.correctService(),
		c.show("list CUSTOMER", "List a customer's scheduled orders and minimum terms",
			"service-change list CUSTOMER --dir .demo", 1, "/v1/customers/%s/service-changes"),
		c.act("cancel ORDER_ID", "Withdraw a scheduled order",
			"service-change cancel ORDER_ID --dir .demo", serviceChanges+"/%s/cancel", &struct{}{}))
}

func (c *ctl) connectService() *cobra.Command {
	in := changes.ChangeRequest{Process: changes.NewConnection}
	cmd := &cobra.Command{
		Use: "connect CUSTOMER", Short: "Sell a customer a new service", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl service-change connect CUSTOMER --dir .demo --offering home --region north --login anna --preview"),
	}
	f := cmd.Flags()
	f.StringVar(&in.Region, "region", "", "the service's home `region`")
	f.StringVar(&in.Login, "login", "", "the new service's `login`")
	f.StringVar(&in.Date, "date", "", "the first `day` of service, as 2027-07-01, up to 90 days back (default: at once)")
	offerFlags(cmd, &in)
	c.sendChange(cmd, &in, &in.Customer)
	holderFlags(cmd, &in)
	return cmd
}

func (c *ctl) changePlan() *cobra.Command {
	in := changes.ChangeRequest{Process: changes.PlanChange}
	cmd := &cobra.Command{
		Use: "change-plan [SUBSCRIPTION_ID]", Short: "Change a service's plan, now or on a date",
		Long: "Without --date, the change starts at once. A plan that costs no more per day waits for the end of a paid period\n" +
			"that is not refunded.",
		Example: cli.Examples("ctl service-change change-plan SUBSCRIPTION_ID --dir .demo --offering home --date period_end"),
	}
	cmd.Flags().StringVar(&in.Date, "date", "", "the first `day` on the new plan, as 2027-07-01, period_end or now")
	offerFlags(cmd, &in)
	c.sendChange(cmd, &in, &in.Subscription)
	return c.orLogin(cmd, ownerSubscription)
}

func (c *ctl) handOverService() *cobra.Command {
	in := changes.ChangeRequest{Process: "handover"}
	cmd := &cobra.Command{
		Use: "hand-over [SUBSCRIPTION_ID]", Short: "Give a service to another customer",
		Example: cli.Examples("ctl service-change hand-over SUBSCRIPTION_ID --dir .demo --customer CUSTOMER --preview"),
	}
	f := cmd.Flags()
	f.StringVar(&in.Customer, "customer", "", "the new holder's customer `id`")
	f.BoolVar(&in.TakeOverTerm, "take-over-term", false, "the new holder takes the minimum term, so no exit fee is due")
	f.StringVar(&in.KeepIdentifiers, "keep-identifiers", "",
		"the `types` of personal identifiers that pass on too, as mac,imsi,msisdn,alias")
	c.sendChange(cmd, &in, &in.Subscription)
	holderFlags(cmd, &in)
	return c.orLogin(cmd, ownerSubscription)
}

func (c *ctl) terminateService() *cobra.Command {
	in := changes.ChangeRequest{Process: changes.Termination}
	cmd := &cobra.Command{
		Use: "terminate [SUBSCRIPTION_ID]", Short: "Terminate a service, with its final settlement",
		Example: cli.Examples("ctl service-change terminate SUBSCRIPTION_ID --dir .demo --reason moving --date period_end"),
	}
	f := cmd.Flags()
	f.StringVar(&in.Date, "date", "",
		"the last `day` of service, as 2027-06-30 or period_end, up to 90 days back (default: at once)")
	f.StringVar(&in.Reason, "reason", "", "the reason's `code`: "+strings.Join(termination.Reasons(), ", "))
	f.StringVar(&in.Note, "note", "", "a `text` for colleagues")
	c.sendChange(cmd, &in, &in.Subscription)
	return c.orLogin(cmd, ownerSubscription)
}

func (c *ctl) correctService() *cobra.Command {
	cmd := &cobra.Command{
		Use: "correct [SUBSCRIPTION_ID]", Short: "Correct a service's last sale, plan change, pause or termination",
		Long: "Say what should have been done: another plan, another day, or nothing. The customer ends up as if that had been\n" +
			"ordered. A correction needs a reason, and its preview does not.",
		Example: cli.Examples("ctl service-change correct SUBSCRIPTION_ID --dir .demo --mistake sale --offering home --preview",
			"ctl service-change correct SUBSCRIPTION_ID --dir .demo --mistake termination --undo --reason 'wrong customer'"),
	}
	in := requestFlags(cmd, new(changes.CorrectionRequest))
	preview := cmd.Flags().Bool("preview", false, "show the credits and charges, and change nothing")
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := fillPath("/v1/subscriptions/%s/correction", args)
		if *preview {
			path += "/preview"
		}
		return c.send(cmd, path, newKey(*key), in)
	}
	return c.orLogin(cmd, ownerSubscription)
}

// offerFlags declares the flags that say what is sold.
func offerFlags(cmd *cobra.Command, in *changes.ChangeRequest) {
	f := cmd.Flags()
	f.StringVar(&in.Offering, "offering", "", "the plan's `id`")
	f.StringVar(&in.PromoCode, "promo-code", "", "a promotion's `code` (default: the best promotion that needs none)")
	f.StringVar(&in.Promotion, "promotion", "", "refuse the change unless it gets the promotion with this `id`")
	f.BoolVar(&in.AllSteps, "all-steps", false, "start an order with every step that is switched on, such as the contract")
}

// holderFlags asks for the account and the password of a service's new holder.
func holderFlags(cmd *cobra.Command, in *changes.ChangeRequest) {
	cmd.Flags().StringVar(&in.Account, "account", "", "the `id` of the customer's account (default: open an account)")
	cmd.Long = cmd.Short + ". The password is read from standard input, so that it does not show in the\n" +
		"process list. A preview needs none."
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if cmd.Flag("preview").Value.String() == "true" {
			return nil
		}
		return secretTo(&in.Password, "subscriber's password")(cmd, args)
	}
}

// sendChange makes cmd post a change, or preview it. The command's argument fills the field subject.
func (c *ctl) sendChange(cmd *cobra.Command, in *changes.ChangeRequest, subject *string) {
	preview := cmd.Flags().Bool("preview", false, "show the charges and refunds, and change nothing")
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		*subject = args[0]
		path := serviceChanges
		if *preview {
			path += "/preview"
		}
		return c.send(cmd, path, newKey(*key), in)
	}
}
