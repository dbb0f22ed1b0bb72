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
	var b struct {
		ID      string `json:"id"`
		Kind    string `json:"kind"`
		Name    string `json:"name"`
		Segment string `json:"segment,omitempty"`
		records.Fields
	}
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Create a customer", Args: cobra.NoArgs,
		Long: "Creates a person or a company. To get online, they also need an account (meridian ctl account create) and a\n" +
			"subscription (meridian ctl subscription create).",
		Example: cli.Examples("ctl customer create --dir .demo --id lee --name 'Ann Lee' --phone '+44 7700 900123' --email ann@example.com"),
	}
	f := cmd.Flags()
	f.StringVar(&b.ID, "id", "", "the new customer's `id` (default: a random one)")
	f.StringVar(&b.Name, "name", "", "the customer's `name`")
	f.StringVar(&b.Kind, "kind", "individual", "`kind` of customer: individual or company")
	f.StringVar(&b.Segment, "segment", "", "market `segment`, for offerings that are sold to one segment only")
	fields := detailFlags(f)
	c.write(cmd, "/v1/customers", func() any {
		b.Fields = fields()
		return b
	})
	cli.MustMark(cmd, "name")
	return cmd
}

func (c *ctl) listCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List customers by id, or search them by name", Args: cobra.NoArgs,
		Example: cli.Examples("ctl customer list --dir .demo", "ctl customer list --dir .demo --search lee"),
	}
	query := customerFilters(cmd.Flags())
	c.list(cmd, "/v1/customers", func() url.Values { return query(nil) })
	return withColumns(cmd, customerColumns)
}

func (c *ctl) changeCustomer() *cobra.Command {
	cmd := &cobra.Command{
		Use: "change", Short: "Change a customer's name, segment or details", Args: cobra.NoArgs,
		Long:    "Changes what the flags name. --phone, --email, --tag and the postal address replace the whole list; '' empties it.",
		Example: cli.Examples("ctl customer change --dir .demo --customer cus000001 --name 'Maria Weber'"),
	}
	f := cmd.Flags()
	id := f.String("customer", "", "the customer's `id`")
	name := f.String("name", "", "the new `name`")
	segment := f.String("segment", "", "the new market `segment`; '' removes it")
	fields := detailFlags(f)
	c.write(cmd, "/v1/customers/change", func() any {
		return records.Change{Customer: *id, Name: ifGiven(f, name, "name"), Segment: ifGiven(f, segment, "segment"), Fields: fields()}
	})
	cli.MustMark(cmd, "customer")
	cmd.MarkFlagsOneRequired("name", "segment", "phone", "email", "tag", "street", "city", "postcode", "country", "document", "tax-number",
		"language", "credit-class", "parent", "unit", "consent")
	return cmd
}
