package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/staff/roles"
	"meridian/cmd/meridian/cli"
)

// operator says who may call the centre's and the regions' APIs.
func (c *ctl) operator() *cobra.Command {
	cmd := &cobra.Command{
		Use: "operator", Short: "Create, list and revoke staff users of the APIs", Args: cli.SubcommandOnly,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		Example: "  meridian ctl operator list --dir .demo",
	}
	list := c.show("list", "List the staff users, including revoked ones", "operator list --dir .demo", 0, "")
	c.list(list, "/v1/users", queryFlags(list, nil))
	cmd.AddCommand(withColumns(list, "login role disabled regions"), c.addOperator(), c.revokeOperator(),
		c.signInLink(), c.setStaffPassword(), c.resetSignIn())
	return cmd
}

func (c *ctl) addOperator() *cobra.Command {
	o := roles.NewUser{ReuseLogin: true}
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Create a staff user with an API token", Args: cobra.NoArgs,
		Long: "Creates a staff user. Their token is generated (--new-token-file) or read from standard input, where it must be at\n" +
			"least 20 random characters. The centre stores only its SHA-256. To give a user a new token or role, use the console,\n" +
			"or revoke the login and create it again.\n\n" +
			"Creating a second admin ends the single-admin waiver for good: from then on, a proposal needs two admins.",
		Example: "  meridian ctl operator create --dir .demo --login ann --role operator --new-token-file ann.token",
	}
	c.write(cmd, "/v1/users", requestFlags(cmd, &o))
	newTokenFlag(cmd, &o.Token)
	return cmd
}

func (c *ctl) revokeOperator() *cobra.Command {
	cmd := &cobra.Command{
		Use: "revoke", Short: "Revoke a staff user's token", Args: cobra.NoArgs,
		Long: "Revokes a token. The centre refuses it at once. A region that is offline accepts it until its link is back.\n" +
			"The last admin cannot be revoked.",
		Example: "  meridian ctl operator revoke --dir .demo --login LOGIN",
	}
	return flagAsArgument(c.write(cmd, "/v1/users/%s/disable", struct{}{}), "login", "the user's `name`")
}
