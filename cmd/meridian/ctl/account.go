package ctl

import (
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/central/office/payments/intake"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
)

func (c *ctl) account() *cobra.Command {
	show := c.show("show [ID]", "Show an account with its balance, buckets and subscriptions", "account show acc000001 --dir .demo", 1, "/v1/accounts/%s")
	return cli.Group("account", "Create and list accounts; show balances and statements",
		c.createAccount(), c.listAccounts(), c.orLogin(show, ownerAccount), c.statement(), c.period())
}

func (c *ctl) createAccount() *cobra.Command {
	var b api.OpenAccountRequest
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Create an account for a customer", Args: cobra.NoArgs,
		Long:    "Creates an account, which holds a customer's money in one currency and pays for its subscriptions.",
		Example: cli.Examples("ctl account create --dir .demo --id second-home --customer cus000001"),
	}
	c.write(cmd, "/v1/accounts", requestFlags(cmd, &b))
	c.currencyFlag(cmd, &b.Currency)
	return cmd
}

func (c *ctl) listAccounts() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List accounts with their balances", Args: cobra.NoArgs,
		Long: "Lists accounts by id. A balance is the account's money less its debt, counting the usage that has reached the\n" +
			"centre. For the amount that a region has at this moment, use meridian ctl live.",
		Example: cli.Examples("ctl account list --dir .demo", "ctl account list --dir .demo --customer cus000001"),
	}
	customer := cmd.Flags().String("customer", "", "only the accounts of the customer with this `id`")
	quick := cmd.Flags().Bool("no-balances", false, "leave out the balances")
	c.list(cmd, "/v1/accounts", func() url.Values {
		return url.Values{"customer": {*customer}, "balances": {strconv.FormatBool(!*quick)}}
	})
	return withColumns(cmd, "id number customer customer_name balance credit_limit available currency overdue_since")
}

func (c *ctl) statement() *cobra.Command {
	var from, to string
	var sources bool
	cmd := &cobra.Command{
		Use: "statement [ID]", Short: "Show an account's payments and charges",
		Long: "Shows each payment and charge, and the opening and closing balance, in a form for the customer. To see how a line\n" +
			"was calculated, add --sources and pass its source to meridian ctl why. JSON has every ledger line and the leases.",
		Example: cli.Examples("ctl account statement acc000001 --dir .demo", "ctl account statement --dir .demo --login user000001 --month 2026-12"),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			answer, err := client.Raw(cmd.Context(), "/v1/accounts/"+url.PathEscape(args[0])+"/statement?"+url.Values{"from": {from}, "to": {to}}.Encode())
			if err != nil || !c.tables(cmd) {
				return c.print(cmd, answer, err)
			}
			if err := render.Statement(cmd.OutOrStdout(), answer, c.displayZone(cmd), sources); err != nil {
				return exitcode.Check("cannot print the statement: %w", err)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&sources, "sources", false, "add each line's source, for meridian ctl why and chargeback")
	c.periodFlags(cmd, &from, &to, "lines")
	return c.orLogin(cmd, ownerAccount)
}

func (c *ctl) deposit() *cobra.Command {
	d := intake.DepositRequest{Method: "desk"}
	cmd := &cobra.Command{
		Use: "deposit", Short: "Record a payment to an account", Args: cobra.NoArgs,
		Long: "Credits a payment to an account. Use the receipt number as --key: the command can then be repeated safely,\n" +
			"and credits the payment once.",
		Example: cli.Examples("ctl deposit --dir .demo --login user000001 --amount 5.00 --key receipt-1001",
			"ctl deposit --dir .demo --account acc000002 --amount 20.00 --method bank --reference 'invoice 17'"),
	}
	c.write(cmd, "/v1/deposits", requestFlags(cmd, &d))
	c.currencyFlag(cmd, &d.Currency)
	c.ownerFlags(cmd, &d.Account, ownerAccount)
	checkAmount(cmd, &d.Amount)
	return cmd
}

func (c *ctl) chargeback() *cobra.Command {
	var b api.ChargebackRequest
	cmd := &cobra.Command{
		Use: "chargeback", Short: "Reverse a payment that the bank or card issuer took back", Args: cobra.NoArgs,
		Long: "Debits the account at once. Money that the centre holds pays first. The rest becomes a debt, which is collected\n" +
			"from money that regions return and from later payments. account statement --sources shows the id as payment/ID.",
		Example: cli.Examples("ctl chargeback --dir .demo --payment PAYMENT_ID --reason 'card issuer, case 4711'"),
	}
	c.write(cmd, "/v1/chargebacks", requestFlags(cmd, &b))
	checkAmount(cmd, &b.Amount)
	return cmd
}

func (c *ctl) overdue() *cobra.Command {
	var o api.SetOverdueRequest
	cmd := &cobra.Command{
		Use: "overdue", Short: "Mark an account as overdue, or as paid up", Args: cobra.NoArgs,
		Long: "Records when an account's oldest unpaid invoice was due. An offering with an \"overdue\" condition can then slow,\n" +
			"redirect or bar the service after a number of days. Without --since, the account is marked as paid up.",
		Example: cli.Examples("ctl overdue --dir .demo --account acc000001 --since 2026-12-01", "ctl overdue --dir .demo --account acc000001"),
	}
	c.write(cmd, "/v1/accounts/overdue", &o)
	c.timeFlag(cmd, &o.Since, "since", "due `time` of the oldest unpaid invoice")
	c.ownerFlags(cmd, &o.Account, ownerAccount)
	return cmd
}
