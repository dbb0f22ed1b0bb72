package ctl

import (
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/radius/nasprofile"
)

func (c *ctl) createNAS() *cobra.Command {
	var n struct {
		ID      string `json:"id"`
		Region  string `json:"region"`
		Address string `json:"address"`
		Vendor  string `json:"vendor"`
		Secret  string `json:"secret"`
		CoA     string `json:"coa,omitempty"`
		Service string `json:"service,omitempty"`
		Calls   string `json:"calls,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Register a NAS", Args: cobra.NoArgs,
		Long: "Registers a NAS, so that its region accepts RADIUS packets from its address. The shared secret, at least 8 bytes,\n" +
			"is read from standard input. Without --coa, Meridian cannot disconnect a session or change its speed.",
		Example: "  echo 'a-long-shared-secret' | meridian ctl nas create --dir .demo --id bng-1 --address 192.0.2.1 --vendor mikrotik --coa 192.0.2.1:3799\n" +
			"  meridian ctl nas create --dir .demo --id ims --address 192.0.2.5 --diameter --rating-group 100=voice",
		PreRunE: secretTo(&n.Secret, "shared secret"),
	}
	f := cmd.Flags()
	f.StringVar(&n.ID, "id", "", "an `id` of your choice for the NAS")
	f.StringVar(&n.Address, "address", "", "source IP `address` of its RADIUS packets, or a prefix for many devices")
	f.StringVar(&n.Vendor, "vendor", "", vendorUsage())
	f.StringVar(&n.CoA, "coa", "", coaUsage)
	f.StringVar(&n.Service, "service", "", serviceUsage)
	f.StringVar(&n.Calls, "calls", "", callsUsage)
	c.write(cmd, "/v1/nas", func() any { return n })
	c.regionFlag(cmd, &n.Region, "region", "`region` that serves the NAS")
	orNoRADIUS(cmd, &n.Secret)
	c.orDiameter(cmd, &n.ID, &n.Secret)
	for _, name := range [...]string{"id", "address"} {
		cli.MustMark(cmd, name)
	}
	return cmd
}

// Descriptions of the flags that several nas commands have.
const (
	coaUsage     = "`address:port` where the NAS accepts CoA and Disconnect requests, or only :port at its own address"
	serviceUsage = "the `service` of its sessions, as offerings name it (default: each subscription's main service)"
	callsUsage   = "the `service` of sessions whose Called-Station-Id is a telephone number"
)

func vendorUsage() string {
	return "`vendor` whose attributes the NAS understands: " + strings.Join(nasprofile.Vendors(), ", ")
}
