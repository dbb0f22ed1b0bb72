package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/client/apiclient"
)

// ctl is what all its subcommands share.
type ctl struct {
	dir, url, token, tokenFile string // flags
	output                     outputFormat
	json                       bool

	onEdge   bool                    // the command calls an edge node, not the centre
	resolved target                  // set by client
	defaults *apiclient.Installation // set by installation
}

const ctlHelp = `Manages a running installation through the APIs of its centre and edge nodes.

--dir names the directory of meridian up, init, join or demo, which supplies the address, the CA and the admin token.
Set MERIDIAN_DIR to leave the flag out. From another machine, use --url and --token-file, or MERIDIAN_URL and
MERIDIAN_TOKEN_FILE; SSL_CERT_FILE then names a private CA. Flags take precedence over variables.

Output is a table on a terminal and JSON in a pipe; --output forces either. A time is given as 2026-12-01 or
'2026-12-01 18:30' in the installation's time zone, or in RFC 3339. A change that is repeated with the same --key
takes effect once.

The examples use the demo: start it with "meridian demo --no-story --dir .demo". A word in capitals stands for an
id that another command has printed.`

func Command() *cobra.Command {
	c := &ctl{}
	cmd := &cobra.Command{
		Use: "ctl", Short: "Manage customers, tariffs, NAS and regions of a running installation", Long: ctlHelp,
		Example: cli.Examples("ctl customer list --dir .demo", "ctl deposit --dir .demo --login user000001 --amount 5.00", "ctl edge status --dir .demo"),
		Args:    cli.SubcommandOnly,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.flags(cmd.PersistentFlags())
	c.outputFlags(cmd)
	cmd.MarkFlagsMutuallyExclusive("token", "token-file")
	cmd.MarkFlagsMutuallyExclusive("output", "json")
	region := cli.Group("region", "Create and list regions; recover a lost one", c.createRegion(), c.listRegions(), c.invite(), c.regionNodes(), c.revokeCertificate())
	region.AddCommand(c.show("reviews", "List the ledger entries that need an admin's review", "region reviews --dir .demo", 0, "/v1/reviews"),
		c.release(), c.rebuild(), c.closeRegion(), c.releaseSuspense(), c.reseal(), c.newEpoch(), c.takeRelease(), c.late())
	region.AddCommand(c.regionActions()...)
	region.AddCommand(c.versions(), c.sites(), c.raiseLevel())
	node := cli.Group("edge", "Inspect and manage the edge nodes of a region",
		c.show("status", "Show the status of a node and its region", "edge status --dir .demo", 0, "/status"),
		c.edgeAccount())
	c.edgeFlags(node)
	node.AddCommand(c.testLogin("ctl edge"))
	node.AddCommand(c.edgeCDR(), c.edgeAlarms())
	node.AddCommand(c.memberCommands()...)
	node.AddCommand(c.repairCommands()...)
	node.AddCommand(c.nocCommands()...)
	node.AddCommand(c.edgeCredit(), c.edgeVoucher())
	cmd.AddCommand(region, node, c.nas(), c.operator(), c.catalog(), c.proposals(), c.audit())
	cmd.AddCommand(c.customer(), c.account(), c.deposit(), c.chargeback(), c.overdue(), c.imports())
	cmd.AddCommand(c.credit(), c.adjust(), c.burst())
	cmd.AddCommand(c.subscription(), c.live(), c.order(), c.password(), c.address(), c.birthday())
	cmd.AddCommand(c.pause(), c.ipLookup(), c.natRules(), c.jobs(), c.recovery(), c.discount(), c.massChange())
	cmd.AddCommand(c.serviceChange())
	cmd.AddCommand(c.bank(), c.branch())
	cmd.AddCommand(c.assurance(), c.churn())
	cmd.AddCommand(c.loginRules(), c.identifier(), c.binding())
	cmd.AddCommand(c.reply(), c.testLogin("ctl"), c.addressPools())
	cmd.AddCommand(c.terminals())
	cmd.AddCommand(c.cards())
	cmd.AddCommand(c.cdrSources(), c.trafficClasses(), c.alarms())
	cmd.AddCommand(c.rerate(), c.usage(), c.why(), c.partners(), c.taxes())
	cmd.AddCommand(cli.Group("invoice", "Work with invoices and notes", append(c.invoiceCommands(), c.invoiceForms()...)...))
	cmd.AddCommand(c.books(), c.series(), c.reports())
	cmd.AddCommand(c.regionalCredential())
	cmd.AddCommand(c.billing(), c.clock(), c.outbox(), c.api())
	c.addThinCommands(cmd)
	return cmd
}

// show is a command that asks for a path; its argument fills the path.
func (c *ctl) show(use, short, example string, args int, path string) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: "  meridian ctl " + example, Args: cobra.ExactArgs(args),
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.get(cmd, fillPath(path, args))
		},
	}
}
