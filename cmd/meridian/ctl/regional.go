package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/network/nocaccess"
	"meridian/cmd/meridian/cli"
)

// regionalCredential manages the caller's access to the consoles of the edge nodes.
func (c *ctl) regionalCredential() *cobra.Command {
	list := c.show("list", "List your regional credentials and the addresses of the nodes' consoles", "regional-credential list --dir .demo", 0, nocaccess.Path)
	return cli.Group("regional-credential", "Get, list and revoke credentials for the console of a region's nodes",
		c.createRegionalCredential(), withColumns(list, "region state expires_at consoles"), c.revokeRegionalCredential())
}

func (c *ctl) createRegionalCredential() *cobra.Command {
	cmd := &cobra.Command{
		Use: "create", Short: "Get a credential for the console of a region's nodes", Args: cobra.NoArgs,
		Long: "Prints a new regional credential, once. It replaces your previous one for that region. With your login, it signs\n" +
			"you in at /console/ on any node of the region, also while the centre is unreachable. It also works as the token of\n" +
			"meridian ctl edge, for sessions, logins and the state of the cluster. Get it before you need it.",
		Example: cli.Examples("ctl regional-credential create --dir .demo --region north"),
	}
	return c.write(cmd, nocaccess.Path, requestFlags(cmd, new(nocaccess.CredentialRequest)))
}

func (c *ctl) revokeRegionalCredential() *cobra.Command {
	cmd := &cobra.Command{
		Use: "revoke", Short: "Revoke a regional credential", Args: cobra.NoArgs,
		Long:    "Revokes a regional credential, and ends the console sessions that use it. A region that is offline accepts it until\nits link is back.",
		Example: cli.Examples("ctl regional-credential revoke --dir .demo --region north --login LOGIN"),
	}
	return c.write(cmd, nocaccess.Path+"/revoke", requestFlags(cmd, new(nocaccess.CredentialRevocation)))
}
