package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/network/cgnat"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) natRules() *cobra.Command {
	const path = "/v1/nat-rules"
	var in cgnat.NATRule
	var ended cgnat.NATRuleEnd
	const named = " --dir .demo --region north --name cgn-1"
	add := &cobra.Command{Use: "add", Short: "Add a fixed NAT rule", Args: cobra.NoArgs,
		Long: "Each private address, from the very first of the network on, has the next ports of the public addresses.\n" +
			"The rule does not configure the NAT device. To change a rule, end it and add another.",
		Example: cli.Examples("ctl nat-rule add" + named + " --private 100.64.0.0/25 --public 203.0.113.5 --ports 504 --from 2026-01-01")}
	end := &cobra.Command{
		Use: "end", Short: "End a rule, and keep it for lookups of earlier times", Args: cobra.NoArgs,
		Example: cli.Examples("ctl nat-rule end" + named),
	}
	remove := &cobra.Command{Use: "remove", Short: "Remove a rule that was wrong", Args: cobra.NoArgs, Example: cli.Examples("ctl nat-rule remove" + named)}
	c.write(add, path, requestFlags(add, &in))
	c.write(end, path+"/end", requestFlags(end, &ended))
	c.write(remove, path+"/remove", requestFlags(remove, new(cgnat.NATRuleName)))
	c.instantFlag(add, &in.From, "from", "the `time` since which the device has translated so (default: now)")
	c.instantFlag(add, &in.Until, "until", "the `time` at which a past rule went out of use")
	c.instantFlag(end, &ended.Until, "until", "the `time` at which the rule went out of use (default: now)")
	return cli.Group("nat-rule", "Describe a NAT with fixed ports, for ip-lookup", add, end, remove)
}
