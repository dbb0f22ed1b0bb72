package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/network/loginrules"
	"meridian/cmd/meridian/cli"
	"meridian/internal/pure/region/loginrule"
)

func (c *ctl) loginRules() *cobra.Command {
	var in loginrules.LoginRules
	set := &cobra.Command{
		Use: "set", Short: "Replace the login rules of a region or NAS", Args: cobra.NoArgs,
		Long: "A rule that the flags leave out is switched off. The rules of a NAS replace its region's as a whole.",
		Example: cli.Examples("ctl login-rules set --dir .demo --region north --ignore-case --trim --realm isp.example",
			"ctl login-rules set --dir .demo --region north --nas nas-1 --identify-by circuit,mac --no-password"),
	}
	f := set.Flags()
	f.BoolVar(&in.IgnoreCase, "ignore-case", false, "match logins in any letter case")
	f.BoolVar(&in.Trim, "trim", false, "ignore spaces around a login")
	f.StringSliceVar(&in.Realms, "realm", nil, "`realms` to strip from logins")
	f.StringSliceVar(&in.IdentifyBy, "identify-by", nil, "`types` of identifiers to look up: circuit, remote, port, imsi, msisdn, mac")
	f.BoolVar(&in.NoPassword, "no-password", false, "a request that matches an identifier needs no password")
	f.BoolVar(&in.BindMAC, "bind-mac", false, "bind a subscription to the MAC address of its first login")
	f.BoolVar(&in.BindLine, "bind-line", false, "bind a subscription to the line of its first login")
	f.BoolVar(&in.AuthorizeOnly, "authorize-only", false, "accept Service-Type Authorize-Only without a password")
	c.write(set, loginrules.Path, &in)

	remove := &cobra.Command{
		Use: "remove", Short: "Remove the login rules of a region or NAS", Args: cobra.NoArgs,
		Example: cli.Examples("ctl login-rules remove --dir .demo --region north --nas nas-1"),
	}
	c.write(remove, loginrules.Path+"/remove", &in.RulesScope)
	for _, cmd := range []*cobra.Command{set, remove} {
		cmd.Flags().StringVar(&in.Region, "region", "", "the region's `name`")
		cmd.Flags().StringVar(&in.NAS, "nas", "", "the `id` of one NAS (default: the whole region)")
		cli.MustMark(cmd, "region")
	}
	list := c.show("list", "List the login rules", "login-rules list --dir .demo", 0, loginrules.Path)
	withColumns(list, "region nas ignore_case trim realms identify_by no_password bind_mac bind_line authorize_only")
	return cli.Group("login-rules", "Set how RADIUS requests are matched to subscriptions", set, list, remove)
}

func (c *ctl) identifier() *cobra.Command {
	const path = "/v1/subscriptions/%s/identifiers"
	change := func(verb, short, route string) *cobra.Command {
		var id loginrule.Identifier
		cmd := &cobra.Command{Use: verb + " [SUBSCRIPTION_ID]", Short: short,
			Example: cli.Examples("ctl identifier " + verb + " --dir .demo --login user000001 --type mac --value 02:00:5e:10:00:01")}
		cmd.Flags().StringVar(&id.Type, "type", "", "its `type`: mac, circuit, remote, port, imsi, msisdn or alias")
		cmd.Flags().StringVar(&id.Value, "value", "", "the `identifier`; write a binary one as 0x and hexadecimal digits")
		cmd.Flags().StringVar(&id.Within, "within", "", "the `id` of a port's NAS, or optionally a circuit's remote id")
		cli.MustMark(cmd, "type")
		cli.MustMark(cmd, "value")
		c.write(cmd, route, &id)
		return c.orLogin(cmd, ownerSubscription)
	}
	list := c.show("list [SUBSCRIPTION_ID]", "List a subscription's identifiers", "identifier list --dir .demo --login user000001", 1, path)
	return cli.Group("identifier", "Identify a subscription by MAC address, line, SIM or alias", change("add", "Give a subscription an identifier", path),
		c.orLogin(list, ownerSubscription), change("remove", "Remove an identifier", path+"/remove"))
}

func (c *ctl) binding() *cobra.Command {
	const path = "/v1/subscriptions/%s/binding"
	reset := &cobra.Command{Use: "reset [SUBSCRIPTION_ID]", Short: "Forget the device and line to which a subscription is bound",
		Example: cli.Examples("ctl binding reset --dir .demo --login user000001")}
	c.write(reset, path, requestFlags(reset, new(loginrules.BindingChange)))
	show := c.show("show [SUBSCRIPTION_ID]", "Show a subscription's binding", "binding show --dir .demo --login user000001", 1, path)
	return cli.Group("binding", "Show and reset a subscription's binding to a device or line",
		c.orLogin(show, ownerSubscription), c.orLogin(reset, ownerSubscription))
}

// nasSecurity returns subcommands of ctl nas.
func (c *ctl) nasSecurity() []*cobra.Command {
	var policy loginrules.AuthenticatorPolicy
	security := c.show("security", "Show a NAS's overlap of secrets; show or set its Message-Authenticator policy",
		"nas security --dir .demo --nas nas-1 --message-authenticator auto", 0, "/v1/nas/%s/security")
	security.Flags().StringVar(&policy.MessageAuthenticator, "message-authenticator", "",
		"the `policy`: require, optional, or auto (required once the NAS has sent one)")
	show := security.RunE
	c.write(security, "/v1/nas/%s/security", &policy)
	set := security.RunE
	security.RunE = func(cmd *cobra.Command, args []string) error {
		if policy.MessageAuthenticator == "" {
			return show(cmd, args)
		}
		return set(cmd, args)
	}

	var in loginrules.SecretRotation
	rotate := &cobra.Command{
		Use: "rotate-secret", Short: "Change a NAS's shared secret without an outage", PreRunE: secretTo(&in.Secret, "new shared secret"),
		Long:    "Reads the new secret from standard input. The region accepts both secrets until the overlap ends.",
		Example: "  echo 'the-next-shared-secret' | meridian ctl nas rotate-secret --dir .demo --nas nas-1 --overlap-hours 48",
	}
	c.write(rotate, "/v1/nas/%s/rotate-secret", requestFlags(rotate, &in))

	end := &cobra.Command{Use: "end-overlap", Short: "Stop accepting a NAS's old secret", Example: cli.Examples("ctl nas end-overlap --dir .demo --nas nas-1")}
	c.write(end, "/v1/nas/%s/end-overlap", struct{}{})

	all := []*cobra.Command{security, rotate, end}
	for _, cmd := range all {
		flagAsArgument(cmd, "nas", "the NAS's `id`")
	}
	return all
}
