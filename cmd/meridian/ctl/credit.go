package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/billing/postpaid"
	"meridian/cmd/meridian/cli"
)

// postToAccount makes cmd post a body to a route of the account that its argument or --login names.
func (c *ctl) postToAccount(cmd *cobra.Command, route string, body any) *cobra.Command {
	return c.orLogin(c.write(cmd, "/v1/accounts/%s/"+route, body), ownerAccount)
}

func (c *ctl) credit() *cobra.Command {
	show := c.show("show [ACCOUNT]", "Show an account's balance, credit limit and what is available",
		"credit show acc000001 --dir .demo", 1, "/v1/accounts/%s/credit")
	classes := c.show("classes", "List the credit classes", "credit classes --dir .demo", 0, "/v1/credit-classes")
	endPromise := &cobra.Command{
		Use: "end-promise [ACCOUNT]", Short: "End a promised payment now",
		Example: cli.Examples("ctl credit end-promise ACCOUNT --dir .demo"),
	}
	return cli.Group("credit", "Manage postpaid accounts, credit limits and promised payments",
		c.orLogin(show, ownerAccount), c.creditLimit(), c.prepaid(), c.promise(), c.postToAccount(endPromise, "promised-payment/cancel", struct{}{}),
		withColumns(classes, "id name currency limit promise_amount promise_days promise_interval_days"), c.setCreditClass())
}

func (c *ctl) creditLimit() *cobra.Command {
	cmd := &cobra.Command{Use: "limit [ACCOUNT]", Short: "Set an account's credit limit, and make it postpaid",
		Long: "Sets how far the balance may go below zero. A region that is offline applies the change when it is back.",
		Example: cli.Examples("ctl credit limit acc000003 --dir .demo --amount 100.00",
			"ctl credit limit --dir .demo --login user000003 --class trusted")}
	return c.postToAccount(cmd, "credit-limit", requestFlags(cmd, new(postpaid.LimitRequest)))
}

func (c *ctl) prepaid() *cobra.Command {
	cmd := &cobra.Command{Use: "prepaid [ACCOUNT]", Short: "Make an account prepaid, and withdraw its credit limit",
		Long: "Withdraws the limit. A debt stays, and the next payment clears it first.", Example: cli.Examples("ctl credit prepaid acc000003 --dir .demo")}
	return c.postToAccount(cmd, "prepaid", requestFlags(cmd, new(postpaid.PrepaidRequest)))
}

func (c *ctl) promise() *cobra.Command {
	cmd := &cobra.Command{Use: "promise [ACCOUNT]", Short: "Grant a promised payment",
		Long:    "Gives the account credit for some days. Its credit class limits the amount, the days and the frequency.",
		Example: cli.Examples("ctl credit promise acc000004 --dir .demo --amount 10.00 --days 3")}
	return c.postToAccount(cmd, "promised-payment", requestFlags(cmd, new(postpaid.PromiseRequest)))
}

func (c *ctl) setCreditClass() *cobra.Command {
	cmd := &cobra.Command{Use: "set-class", Short: "Create or replace a credit class", Args: cobra.NoArgs,
		Example: cli.Examples(
			"ctl credit set-class --dir .demo --id students --name Students --limit 20 --promise-amount 10 --promise-days 3 --promise-interval 30")}
	return c.write(cmd, "/v1/credit-classes", requestFlags(cmd, new(postpaid.CreditClass)))
}

func (c *ctl) adjust() *cobra.Command {
	list := c.show("list [ACCOUNT]", "List an account's latest adjustments", "adjust list acc000001 --dir .demo", 1, "/v1/accounts/%s/adjustments")
	return cli.Group("adjust", "Book manual charges, credits and write-offs",
		c.adjustment("charge", "manual_charge", "Charge an account, even without funds", `acc000001 --amount 15.00 --reason "technician's visit"`),
		c.adjustment("credit", "manual_credit", "Credit an account", `acc000001 --amount 15.00 --reason "compensation for an outage"`),
		c.adjustment("write-off", "write_off", "Write off a debt", `ACCOUNT --amount 12.40 --reason "cannot be collected"`),
		withColumns(c.orLogin(list, ownerAccount), "created_at kind amount currency description created_by"))
}

func (c *ctl) adjustment(name, kind, short, example string) *cobra.Command {
	cmd := &cobra.Command{Use: name + " [ACCOUNT]", Short: short, Long: short + ". An amount above your role's limit waits for a second person's approval.",
		Example: cli.Examples("ctl adjust " + name + " " + example + " --dir .demo")}
	flags := []string{"amount", "reason", "description"}
	if kind != "write_off" {
		flags = append(flags, "tax-code")
	}
	return c.postToAccount(cmd, "adjustments", requestFlags(cmd, &postpaid.AdjustmentRequest{Kind: kind}, flags...))
}
