package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/cmd/meridian/cli"
)

// nas says which services a NAS gives; its subcommands change the rest and take it out.
func (c *ctl) nas() *cobra.Command {
	cmd := &cobra.Command{
		Use: "nas", Short: "Register, list, change and remove NAS", Args: cli.SubcommandOnly,
		Long: "Manages the NAS that may send RADIUS packets to a region.\n\n" +
			"Without a subcommand, it sets the services of one NAS, for sessions that start from then on. By default a session\n" +
			"belongs to the subscription's main service. For a gateway that carries both internet and calls, use --calls.",
		Example: "  meridian ctl nas list --dir .demo\n" +
			"  meridian ctl nas --dir .demo --nas nas-1 --service internet --calls voice",
	}
	c.write(cmd, "/v1/nas/services", requestFlags(cmd, new(api.SetNASServicesRequest)))
	cmd.AddCommand(c.createNAS(), c.listNAS(), c.changeNAS(), c.removeNAS())
	cmd.AddCommand(c.nasSecurity()...)
	cmd.AddCommand(c.nasDiameter())
	cmd.AddCommand(c.nasFlows())
	return cmd
}

func (c *ctl) listNAS() *cobra.Command {
	var region, after string
	cmd := &cobra.Command{
		Use: "list", Short: "List the NAS by id, up to 500 at a time", Args: cobra.NoArgs,
		Example: "  meridian ctl nas list --dir .demo\n" +
			"  meridian ctl nas list --dir .demo --region north --after nas-1",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.get(cmd, "/v1/nas?"+url.Values{"region": {region}, "after": {after}, "limit": {"500"}}.Encode())
		},
	}
	cmd.Flags().StringVar(&region, "region", "", "only the NAS of this `region`")
	cmd.Flags().StringVar(&after, "after", "", "start after this `id`")
	return cmd
}

func (c *ctl) removeNAS() *cobra.Command {
	cmd := &cobra.Command{
		Use: "remove", Short: "Remove a NAS", Args: cobra.NoArgs,
		Long: "Removes a NAS. Its region then refuses its packets, and charges and closes its sessions. The NAS itself is not\n" +
			"notified, so move its subscribers elsewhere first. Another NAS may then use its address.",
		Example: "  meridian ctl nas remove --dir .demo --nas nas-2",
	}
	return c.write(cmd, "/v1/nas/remove", requestFlags(cmd, new(api.RemoveNASRequest)))
}

func (c *ctl) changeNAS() *cobra.Command {
	var n api.ChangeNASRequest
	cmd := &cobra.Command{
		Use: "change", Short: "Change a NAS's address, vendor, CoA address or shared secret", Args: cobra.NoArgs,
		Long: "Changes only what the flags name. The change applies as soon as the region receives it. A new secret replaces the\n" +
			"old one at once; rotate-secret keeps both for a time.",
		Example: "  meridian ctl nas change --dir .demo --nas nas-2 --coa 127.0.2.2:3799\n" +
			"  echo 'another-shared-secret' | meridian ctl nas change --dir .demo --nas nas-2 --new-secret",
	}
	f := cmd.Flags()
	f.StringVar(&n.Vendor, "vendor", "", vendorUsage())
	secret := f.Bool("new-secret", false, "read a new shared secret from standard input")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if !*secret {
			return nil
		}
		return secretTo(&n.Secret, "new shared secret")(cmd, args)
	}
	return c.write(cmd, "/v1/nas/change", requestFlags(cmd, &n))
}
