package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) natRules() *cobra.Command {
	const path = "/v1/nat-rules"
	var in struct {
		Region    string `json:"region"`
		Name      string `json:"name"`
		NAS       string `json:"nas,omitempty"`
		Private   string `json:"private,omitempty"`
		Public    string `json:"public,omitempty"`
		FirstPort int    `json:"first_port,omitempty"`
		Ports     int    `json:"ports,omitempty"`
		SharedBy  int    `json:"shared_by,omitempty"`
		From      string `json:"from,omitempty"`
		Until     string `json:"until,omitempty"`
	}
	const named = " --dir .demo --region north --name cgn-1"
	add := &cobra.Command{Use: "add", Short: "Add a fixed NAT rule", Args: cobra.NoArgs,
		Long: "Each private address, from the very first of the network on, has the next ports of the public addresses.\n" +
			"The rule does not configure the NAT device. To change a rule, end it and add another.",
		Example: cli.Examples("ctl nat-rule add" + named + " --private 100.64.0.0/25 --public 203.0.113.5 --ports 504 --from 2026-01-01")}
	f := add.Flags()
	f.StringVar(&in.Private, "private", "", "the private `addresses`: a network or a range")
	f.StringVar(&in.Public, "public", "", "the public `addresses`: an address, a network or a range")
	f.IntVar(&in.Ports, "ports", 0, "`number` of ports for each private address")
	f.IntVar(&in.FirstPort, "first-port", 0, "the first `port` that is given out (default: 1024)")
	f.IntVar(&in.SharedBy, "shared-by", 0, "`number` of private addresses for each public one (default: as many as fit)")
	f.StringVar(&in.NAS, "nas", "", "the `id` of the NAS that gives out the private addresses (default: any of the region)")
	for _, flag := range []string{"private", "public", "ports"} {
		cli.MustMark(add, flag)
	}
	end := &cobra.Command{
		Use: "end", Short: "End a rule, and keep it for lookups of earlier times", Args: cobra.NoArgs,
		Example: cli.Examples("ctl nat-rule end" + named),
	}
	remove := &cobra.Command{Use: "remove", Short: "Remove a rule that was wrong", Args: cobra.NoArgs, Example: cli.Examples("ctl nat-rule remove" + named)}
	for cmd, route := range map[*cobra.Command]string{add: path, end: path + "/end", remove: path + "/remove"} {
		cmd.Flags().StringVar(&in.Region, "region", "", "the region's `name`")
		cmd.Flags().StringVar(&in.Name, "name", "", "the rule's `name`")
		cli.MustMark(cmd, "region")
		cli.MustMark(cmd, "name")
		c.write(cmd, route, func() any { return in })
	}
	c.timeFlag(add, &in.From, "from", "the `time` since which the device has translated so (default: now)")
	c.timeFlag(add, &in.Until, "until", "the `time` at which a past rule went out of use")
	c.timeFlag(end, &in.Until, "until", "the `time` at which the rule went out of use (default: now)")
	return cli.Group("nat-rule", "Describe a NAT with fixed ports, for ip-lookup", add, end, remove)
}
