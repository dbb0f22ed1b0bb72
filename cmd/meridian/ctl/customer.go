package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/office/customers/records"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) customer() *cobra.Command {
	return cli.Group("customer", "Create, find and change customers", c.createCustomer(), c.listCustomers(),
		c.show("show ID", "Show a customer with their accounts, balances and subscriptions", "customer show cus000001 --dir .demo", 1, "/v1/customers/%s"),
		c.changeCustomer(), c.searchCustomers(), c.eraseCustomer(),
		c.duplicateCustomers(), c.differentCustomers(), c.mergeCustomer(),
		c.show("reveal ID", "Show a customer's contacts and documents unmasked; this is audited",
			"customer reveal cus000001 --dir .demo", 1, "/v1/customers/%s/personal"),
		c.show("export ID", "Print all data about a customer; this is audited", "customer export cus000001 --dir .demo --json", 1, "/v1/customers/%s/export"))
}

func (c *ctl) createCustomer() *cobra.Command {
	b := records.NewCustomer{Kind: "individual"}
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Create a customer", Args: cobra.NoArgs,
		Long: "Creates a person or a company. To get online, they also need an account (meridian ctl account create) and a\n" +
			"subscription (meridian ctl subscription create).",
		Example: cli.Examples("ctl customer create --dir .demo --id lee --name 'Ann Lee' --phone '+44 7700 900123' --email ann@example.com"),
	}
	fields := detailFlags(cmd.Flags())
	cmd.PreRun = func(*cobra.Command, []string) { b.Fields = fields() }
	return c.write(cmd, "/v1/customers", requestFlags(cmd, &b))
}

func (c *ctl) listCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List customers by id, or search them by name", Args: cobra.NoArgs,
		Example: cli.Examples("ctl customer list --dir .demo", "ctl customer list --dir .demo --search lee"),
	}
	query := customerFilters(cmd)
	c.list(cmd, "/v1/customers", func() url.Values { return query(nil) })
	return withColumns(cmd, customerColumns)
}

func (c *ctl) changeCustomer() *cobra.Command {
	var b records.Change
	cmd := &cobra.Command{
		Use: "change", Short: "Change a customer's name, segment or details", Args: cobra.NoArgs,
		Long:    "Changes what the flags name. --phone, --email, --tag and the postal address replace the whole list; '' empties it.",
		Example: cli.Examples("ctl customer change --dir .demo --customer cus000001 --name 'Maria Weber'"),
	}
	fields := detailFlags(cmd.Flags())
	cmd.PreRun = func(*cobra.Command, []string) { b.Fields = fields() }
	c.write(cmd, "/v1/customers/change", requestFlags(cmd, &b))
	cmd.MarkFlagsOneRequired("name", "segment", "phone", "email", "tag", "street", "city", "postcode", "country", "document", "tax-number",
		"language", "credit-class", "parent", "unit", "consent")
	return cmd
}
