package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/network/pools"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) addressPools() *cobra.Command {
	var in pools.AddressPool
	var removed pools.PoolName
	list := &cobra.Command{
		Use: "list", Short: "List the pools and how full they are", Args: cobra.NoArgs,
		Example: cli.Examples("ctl address-pool list --dir .demo"),
	}
	filters := queryFlags(list, map[string]string{"region": "only the pools of this `region`"})
	list.RunE = func(cmd *cobra.Command, _ []string) error { return c.get(cmd, pools.Path+"?"+filters().Encode()) }
	set := &cobra.Command{
		Use: "set", Short: "Create or replace a pool", Args: cobra.NoArgs,
		Long:    "Replaces the whole pool of that name, so repeat the ranges that it should keep.",
		Example: cli.Examples("ctl address-pool set --dir .demo --name guests --serves guests --ipv4 100.96.0.0/22"),
	}
	remove := &cobra.Command{
		Use: "remove", Short: "Remove a pool; running sessions keep their addresses", Args: cobra.NoArgs,
		Example: cli.Examples("ctl address-pool remove --dir .demo --name NAME"),
	}
	c.write(set, pools.Path, requestFlags(set, &in))
	f := set.Flags()
	f.StringSliceVar(&in.IPv4, "ipv4", nil, "`networks` (100.64.0.0/16) or ranges (100.64.0.10-100.64.0.99)")
	f.StringVar(&in.IPv6, "ipv6", "", "`network` that is cut into /64 prefixes for the links")
	f.StringVar(&in.Delegated, "delegated", "", "`network` that is cut into delegated prefixes")
	f.IntVar(&in.DelegatedLength, "delegated-length", 0, "`length` of a delegated prefix (default 56)")
	f.StringVar(&in.Serves, "serves", "", "pool `name` in the offerings that it serves (default: those that name none)")
	f.StringSliceVar(&in.NAS, "nas", nil, "`ids` of the NAS that it serves (default: all without a pool of their own)")
	f.BoolVar(&in.Static, "static", false, "a service keeps its addresses until it is terminated")
	f.IntVar(&in.AlarmPercent, "alarm-percent", 0, "use in `percent` at which an alarm is raised (default 90)")
	c.regionFlag(set, &in.Region, "region", "the pool's `region`")
	c.write(remove, pools.Path+"/remove", requestFlags(remove, &removed))
	c.regionFlag(remove, &removed.Region, "region", "the pool's `region`")
	return cli.Group("address-pool", "Manage the addresses that regions give out", list, set, remove)
}
