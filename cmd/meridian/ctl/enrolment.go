package ctl

import (
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/install"

	"meridian/central/office/network/live"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) invite() *cobra.Command {
	var replaces string
	cmd := &cobra.Command{
		Use: "invite REGION", Short: "Print an invitation for one new node of a region", Args: cobra.ExactArgs(1),
		Long: "Creates the region if it is new, and prints one line to give to meridian join on the new machine. The invitation\n" +
			"works once, for one hour. Whoever holds it can obtain the region's keys, so treat it like a password.",
		Example: "  meridian ctl region invite north --dir billing\n  meridian ctl region invite north --dir billing --replace north-2",
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			token, invited, err := install.Invite(cmd.Context(), client, args[0], replaces)
			if err != nil {
				return c.explain(err)
			}
			if invited.Created {
				cmd.PrintErrf("Created region %s.\n", invited.Region)
			}
			if host, _, _ := net.SplitHostPort(invited.Address); net.ParseIP(host).IsLoopback() {
				cmd.PrintErrln("The centre listens on loopback, so only this machine can join. For other machines, restart meridian up with --host IP.")
			}
			cmd.PrintErrf("Give this line to `meridian join --dir DIR` on the new node. It works once, until %s.\n", invited.ExpiresAt.Format(time.RFC3339))
			_, err = fmt.Fprintln(cmd.OutOrStdout(), token)
			return err
		},
	}
	cmd.Flags().StringVar(&replaces, "replace", "", "dead `node` that is removed from the region when the new one joins; \"all\" founds a lost region again")
	return cmd
}

func (c *ctl) regionNodes() *cobra.Command {
	return c.show("nodes REGION", "List the nodes that joined a region by invitation", "region nodes north --dir billing", 1, "/v1/regions/%s/nodes")
}

func (c *ctl) revokeCertificate() *cobra.Command {
	cmd := &cobra.Command{
		Use: "revoke-certificate", Short: "Revoke the certificate of a node, or of all nodes of a region", Args: cobra.NoArgs,
		Long: "Revokes every certificate that the node has been given so far. The centre ends its link and renews nothing, and the\n" +
			"region's other nodes treat it as down. With --node all, the region works offline. This cannot be undone: replace the\n" +
			"node (meridian ctl region invite --replace), or give it a new certificate (meridian certify).",
		Example: cli.Examples("ctl region revoke-certificate --dir centre --region north --node north-2 --reason 'the server was stolen'"),
	}
	return c.write(cmd, live.RevokePath, requestFlags(cmd, new(live.CertificateRevocation)))
}
