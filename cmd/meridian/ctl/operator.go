package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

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
	var o struct {
		Login string `json:"login"`
		Role  string `json:"role"`
		Token string `json:"token"`

		Regions []string `json:"regions,omitempty"`
		Reuse   bool     `json:"reuse_login"`
	}
	o.Reuse = true
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Create a staff user with an API token", Args: cobra.NoArgs,
		Long: "Creates a staff user. Their token is generated (--new-token-file) or read from standard input, where it must be at\n" +
			"least 20 random characters. The centre stores only its SHA-256. To give a user a new token or role, use the console,\n" +
			"or revoke the login and create it again.\n\n" +
			"Creating a second admin ends the single-admin waiver for good: from then on, a proposal needs two admins.",
		Example: "  meridian ctl operator create --dir .demo --login ann --role operator --new-token-file ann.token",
	}
	cmd.Flags().StringVar(&o.Login, "login", "", "the user's `name`, as the audit log will show it")
	cmd.Flags().StringVar(&o.Role, "role", "", "`role`: admin, agent, cashier, finance, marketer, noc, analyst, security, operator, auditor, or one of your own")
	cmd.Flags().StringSliceVar(&o.Regions, "regions", nil, "the only `regions` that the user may see, separated by commas (default: all)")
	c.write(cmd, "/v1/users", func() any { return o })
	newTokenFlag(cmd, &o.Token)
	cli.MustMark(cmd, "login")
	cli.MustMark(cmd, "role")
	return cmd
}

func (c *ctl) revokeOperator() *cobra.Command {
	cmd := &cobra.Command{
		Use: "revoke", Short: "Revoke a staff user's token", Args: cobra.NoArgs,
		Long: "Revokes a token. The centre refuses it at once. A region that is offline accepts it until its link is back.\n" +
			"The last admin cannot be revoked.",
		Example: "  meridian ctl operator revoke --dir .demo --login LOGIN",
	}
	login := cmd.Flags().String("login", "", "the user's `name`")
	c.writeTo(cmd, func() string { return "/v1/users/" + url.PathEscape(*login) + "/disable" }, func() any { return struct{}{} })
	cli.MustMark(cmd, "login")
	return cmd
}
