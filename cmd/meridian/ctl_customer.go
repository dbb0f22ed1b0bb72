package main

import (
	"net/url"

	"github.com/spf13/cobra"
)

func (c *ctl) customer() *cobra.Command {
	return group("customer", "Create, find and change customers", c.createCustomer(), c.listCustomers(),
		c.show("show ID", "Show a customer with their accounts, balances and subscriptions", "customer show cus000001 --dir .demo", 1, "/v1/customers/%s"),
		c.changeCustomer())
}

func (c *ctl) createCustomer() *cobra.Command {
	var b struct {
		ID      string `json:"id"`
		Kind    string `json:"kind"`
		Name    string `json:"name"`
		Segment string `json:"segment,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Create a customer", Args: cobra.NoArgs,
		Long: "Creates a person or a company. To get online, they also need an account (meridian ctl account create) and a\n" +
			"subscription (meridian ctl subscription create).",
		Example: examples("ctl customer create --dir .demo --id lee --name 'Ann Lee'"),
	}
	f := cmd.Flags()
	f.StringVar(&b.ID, "id", "", "the new customer's `id` (default: a random one)")
	f.StringVar(&b.Name, "name", "", "the customer's `name`")
	f.StringVar(&b.Kind, "kind", "individual", "`kind` of customer: individual or company")
	f.StringVar(&b.Segment, "segment", "", "market `segment`, for offerings that are sold to one segment only")
	c.write(cmd, "/v1/customers", func() any { return b })
	mustMark(cmd, "name")
	return cmd
}

func (c *ctl) listCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List customers by id, or search them by name", Args: cobra.NoArgs,
		Example: examples("ctl customer list --dir .demo", "ctl customer list --dir .demo --search lee"),
	}
	search := cmd.Flags().String("search", "", "only customers whose name contains this `text`, in any letter case")
	c.list(cmd, "/v1/customers", func() url.Values { return url.Values{"search": {*search}} })
	return cmd
}

func (c *ctl) changeCustomer() *cobra.Command {
	cmd := &cobra.Command{
		Use: "change", Short: "Change a customer's name or segment", Args: cobra.NoArgs,
		Example: examples("ctl customer change --dir .demo --customer cus000001 --name 'Maria Weber'"),
	}
	f := cmd.Flags()
	f.String("customer", "", "the customer's `id`")
	f.String("name", "", "the new `name`")
	f.String("segment", "", "the new market `segment`; '' removes it")
	c.write(cmd, "/v1/customers/change", func() any {
		given := map[string]string{}
		for _, name := range []string{"customer", "name", "segment"} {
			if f.Changed(name) {
				given[name] = f.Lookup(name).Value.String()
			}
		}
		return given
	})
	mustMark(cmd, "customer")
	cmd.MarkFlagsOneRequired("name", "segment")
	return cmd
}
