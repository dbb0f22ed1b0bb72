package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/merging"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

func (c *ctl) duplicateCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "duplicates [ID]", Short: "List pairs of customers who may be one person", Args: cobra.MaximumNArgs(1),
		Long: "Lists customers who share a document, a tax number, a contact and a word of the name, or a name " +
			"and an address.\nWith ID, it lists that customer's pairs.",
		Example: cli.Examples("ctl customer duplicates --dir .demo"),
	}
	c.list(cmd, "/v1/duplicate-customers", func() url.Values { return url.Values{"customer": cmd.Flags().Args()} })
	return withColumns(cmd, "customer name other other_name matched_by")
}

func (c *ctl) differentCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "different ID OTHER", Short: "Record that two possible duplicates are different people", Args: cobra.ExactArgs(2),
		Example: cli.Examples("ctl customer different cus000001 cus000002 --dir .demo"),
	}
	pair := map[string]string{}
	cmd.PreRun = func(_ *cobra.Command, args []string) { pair["customer"], pair["other"] = args[0], args[1] }
	return c.write(cmd, "/v1/duplicate-customers/different", pair)
}

func (c *ctl) mergeCustomer() *cobra.Command {
	var in merging.MergeRequest
	cmd := &cobra.Command{
		Use: "merge DUPLICATE", Short: "Merge a duplicate into another customer; without --yes, show the preview", Args: cobra.ExactArgs(1),
		Long: "Gives the duplicate's accounts, contacts, documents and history to the other customer, and closes its record. No\n" +
			"money moves. A merge cannot be undone.",
		Example: cli.Examples("ctl customer create --dir .demo --id dale --name 'Cy Dale'", "ctl customer create --dir .demo --id twin --name 'Dale, Cy'",
			"ctl customer merge twin --into dale --dir .demo", "ctl customer merge twin --into dale --dir .demo --reason 'Confirmed by phone' --yes"),
	}
	requestFlags(cmd, &in)
	f := cmd.Flags()
	yes := f.Bool("yes", false, "merge them, which cannot be undone")
	key := f.String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := "/v1/customers/" + url.PathEscape(args[0])
		if !*yes {
			err := c.get(cmd, path+"/merge-preview?into="+url.QueryEscape(in.Into))
			if err == nil {
				cmd.PrintErrln("Nothing has changed. To merge them, add --reason and --yes.")
			}
			return err
		}
		if in.Reason == "" {
			return exitcode.Misuse("a merge needs a reason: add --reason")
		}
		return c.send(cmd, path+"/merge", newKey(*key), in)
	}
	return cmd
}
