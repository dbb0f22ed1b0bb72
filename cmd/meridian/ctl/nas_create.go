package ctl

import (
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/radius/nasprofile"
)

func (c *ctl) createNAS() *cobra.Command {
	var n api.RegisterNASRequest
	cmd := &cobra.Command{
		Use: "create", Aliases: []string{"add"}, Short: "Register a NAS", Args: cobra.NoArgs,
		Long: "Registers a NAS, so that its region accepts RADIUS packets from its address. The shared secret, at least 8 bytes,\n" +
			"is read from standard input. Without --coa, Meridian cannot disconnect a session or change its speed.",
		Example: "  echo 'a-long-shared-secret' | meridian ctl nas create --dir .demo --id bng-1 --address 192.0.2.1 --vendor mikrotik --coa 192.0.2.1:3799\n" +
			"  meridian ctl nas create --dir .demo --id ims --address 192.0.2.5 --diameter --rating-group 100=voice",
		PreRunE: secretTo(&n.Secret, "shared secret"),
	}
	f := cmd.Flags()
	f.StringVar(&n.Vendor, "vendor", "", vendorUsage())
	c.write(cmd, "/v1/nas", requestFlags(cmd, &n))
	c.regionFlag(cmd, &n.Region, "region", "`region` that serves the NAS")
	orNoRADIUS(cmd, &n.Secret)
	c.orDiameter(cmd, &n.ID, &n.Secret)
	return cmd
}

func vendorUsage() string {
	return "`vendor` whose attributes the NAS understands: " + strings.Join(nasprofile.Vendors(), ", ")
}
