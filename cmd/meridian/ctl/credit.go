package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

// postToAccount makes cmd post a body to a route of the account that its argument or --login names.
func (c *ctl) postToAccount(cmd *cobra.Command, route string, body any) *cobra.Command {
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), "/v1/accounts/"+url.PathEscape(args[0])+"/"+route, newKey(*key), body)
		return c.print(cmd, answer, err)
	}
	return c.orLogin(cmd, ownerAccount)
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

const classUsage = "also give the account the credit class with this `id`"

func (c *ctl) creditLimit() *cobra.Command {
	var b struct {
		Amount string `json:"amount,omitempty"`
		Class  string `json:"class,omitempty"`
		Kind   string `json:"kind,omitempty"`
	}
	cmd := &cobra.Command{Use: "limit [ACCOUNT]", Short: "Set an account's credit limit, and make it postpaid",
		Long: "Sets how far the balance may go below zero. A region that is offline applies the change when it is back.",
		Example: cli.Examples("ctl credit limit acc000003 --dir .demo --amount 100.00",
			"ctl credit limit --dir .demo --login user000003 --class trusted")}
	cmd.Flags().StringVar(&b.Amount, "amount", "", "the limit as a `decimal` (default: that of the credit class)")
	cmd.Flags().StringVar(&b.Class, "class", "", classUsage)
	cmd.Flags().StringVar(&b.Kind, "kind", "", "the `kind` of limit: usage leaves fees out of it, fixed counts them (default: the account's, or usage)")
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flags().Changed("amount") && b.Amount == "" {
			return exitcode.Misuse("--amount is empty: give a decimal, or leave the flag out for the limit of the credit class")
		}
		return nil
	}
	return c.postToAccount(cmd, "credit-limit", &b)
}

func (c *ctl) prepaid() *cobra.Command {
	var b struct {
		Class string `json:"class,omitempty"`
	}
	cmd := &cobra.Command{Use: "prepaid [ACCOUNT]", Short: "Make an account prepaid, and withdraw its credit limit",
		Long: "Withdraws the limit. A debt stays, and the next payment clears it first.", Example: cli.Examples("ctl credit prepaid acc000003 --dir .demo")}
	cmd.Flags().StringVar(&b.Class, "class", "", classUsage)
	return c.postToAccount(cmd, "prepaid", &b)
}

func (c *ctl) promise() *cobra.Command {
	var b struct {
		Amount string `json:"amount"`
		Days   int64  `json:"days,omitempty"`
	}
	cmd := &cobra.Command{Use: "promise [ACCOUNT]", Short: "Grant a promised payment",
		Long:    "Gives the account credit for some days. Its credit class limits the amount, the days and the frequency.",
		Example: cli.Examples("ctl credit promise acc000004 --dir .demo --amount 10.00 --days 3")}
	cmd.Flags().StringVar(&b.Amount, "amount", "", "the amount as a `decimal`")
	cmd.Flags().Int64Var(&b.Days, "days", 0, "how many `days` it lasts (default: the most that the class allows)")
	cli.MustMark(cmd, "amount")
	return c.postToAccount(cmd, "promised-payment", &b)
}

func (c *ctl) setCreditClass() *cobra.Command {
	var b struct {
		ID       string `json:"id"`
		Name     string `json:"name"`
		Currency string `json:"currency,omitempty"`
		Limit    string `json:"limit"`
		Amount   string `json:"promise_amount,omitempty"`
		Days     int64  `json:"promise_days"`
		Interval int64  `json:"promise_interval_days"`
	}
	cmd := &cobra.Command{Use: "set-class", Short: "Create or replace a credit class", Args: cobra.NoArgs,
		Example: cli.Examples(
			"ctl credit set-class --dir .demo --id students --name Students --limit 20 --promise-amount 10 --promise-days 3 --promise-interval 30")}
	f := cmd.Flags()
	f.StringVar(&b.ID, "id", "", "the class's `id`")
	f.StringVar(&b.Name, "name", "", "the class's `name`")
	f.StringVar(&b.Currency, "currency", "", "the currency `code` of the amounts (default: the installation's)")
	f.StringVar(&b.Limit, "limit", "", "the default credit limit as a `decimal`")
	f.StringVar(&b.Amount, "promise-amount", "", "the largest promised payment as a `decimal` (default: none is allowed)")
	f.Int64Var(&b.Days, "promise-days", 0, "the most `days` that a promised payment lasts")
	f.Int64Var(&b.Interval, "promise-interval", 0, "the fewest `days` from one promised payment to the next")
	c.write(cmd, "/v1/credit-classes", func() any { return b })
	cli.MustMark(cmd, "id")
	cli.MustMark(cmd, "name")
	cli.MustMark(cmd, "limit")
	return cmd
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
	b := struct {
		Kind        string `json:"kind"`
		Amount      string `json:"amount"`
		Reason      string `json:"reason"`
		Description string `json:"description,omitempty"`
		TaxCode     string `json:"tax_code,omitempty"`
	}{Kind: kind}
	cmd := &cobra.Command{Use: name + " [ACCOUNT]", Short: short, Long: short + ". An amount above your role's limit waits for a second person's approval.",
		Example: cli.Examples("ctl adjust " + name + " " + example + " --dir .demo")}
	f := cmd.Flags()
	f.StringVar(&b.Amount, "amount", "", "the amount with tax, as a `decimal`")
	f.StringVar(&b.Reason, "reason", "", "`text` that says why")
	f.StringVar(&b.Description, "description", "", "`text` for the customer (default: the reason)")
	if kind != "write_off" {
		f.StringVar(&b.TaxCode, "tax-code", "", "the tax `code` of the invoice line, or none (default: the default tax)")
	}
	cli.MustMark(cmd, "amount")
	cli.MustMark(cmd, "reason")
	return c.postToAccount(cmd, "adjustments", &b)
}
