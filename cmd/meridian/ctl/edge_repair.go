package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/edge"
)

const repairRule = "\nThis works while the region is cut off. The centre adopts it when the link returns, unless it has changed the same thing."

// repairCommands change a NAS or a login at a region that is cut off.
func (c *ctl) repairCommands() []*cobra.Command {
	return []*cobra.Command{c.edgeAddNAS(), c.edgeChangeNAS(), c.edgeResetPassword(), c.edgeResetBinding(), c.edgeLiftBar(),
		c.show("repairs", "List the lifted bars and the repairs that wait for the centre", "edge repairs --dir .demo", 0, "/v1/repairs")}
}

// repairing makes cmd send body, which embeds common and has its subject in name.
func (c *ctl) repairing(cmd *cobra.Command, path string, body any, common *edge.RepairRequest, name *string) *cobra.Command {
	cmd.Flags().StringVar(&common.Reason, "reason", "", "why, as `text` for the centre's review")
	cmd.Flags().StringVar(&common.Key, "key", "", "a `key` that makes it safe to run the same command again within a day")
	cli.MustMark(cmd, "reason")
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		*name = args[0]
		return c.send(cmd, path, "", body)
	}
	return cmd
}

func nasRepairFlags(cmd *cobra.Command, in *edge.NASRepair) {
	cmd.Flags().StringVar(&in.Address, "address", "", "source IP `address` of its RADIUS packets, or a prefix for many devices")
	cmd.Flags().StringVar(&in.Vendor, "vendor", "", vendorUsage())
	cmd.Flags().StringVar(&in.CoA, "coa", "", "`address:port` where the NAS accepts CoA and Disconnect requests, or only :port at its own address")
}

func (c *ctl) edgeAddNAS() *cobra.Command {
	var in edge.NASRepair
	cmd := &cobra.Command{
		Use: "add-nas NAS_ID", Short: "Register a NAS without the centre",
		Long: "Registers a NAS. The shared secret, at least 8 bytes, is read from standard input." + repairRule,
		Example: "  echo 'a-long-shared-secret' | meridian ctl edge add-nas NAS_ID --dir .demo --address 192.0.2.9 " +
			"--vendor mikrotik --coa :3799 --reason 'spare router'",
		PreRunE: secretTo(&in.Secret, "shared secret"),
	}
	nasRepairFlags(cmd, &in)
	cli.MustMark(cmd, "address")
	cli.MustMark(cmd, "vendor")
	return c.repairing(cmd, "/v1/nas", &in, &in.RepairRequest, &in.ID)
}

func (c *ctl) edgeChangeNAS() *cobra.Command {
	var in edge.NASRepair
	cmd := &cobra.Command{
		Use: "change-nas NAS_ID", Short: "Change a NAS without the centre",
		Long:    "Changes the values that are given. A CoA address at the NAS's own address follows a new --address." + repairRule,
		Example: "  meridian ctl edge change-nas NAS_ID --dir .demo --address 192.0.2.9 --reason 'router replaced'",
	}
	nasRepairFlags(cmd, &in)
	newSecret := cmd.Flags().Bool("new-secret", false, "read a new shared secret from standard input")
	cmd.MarkFlagsOneRequired("address", "vendor", "coa", "new-secret")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if !*newSecret {
			return nil
		}
		return secretTo(&in.Secret, "shared secret")(cmd, args)
	}
	return c.repairing(cmd, "/v1/nas/change", &in, &in.RepairRequest, &in.ID)
}

func (c *ctl) edgeResetPassword() *cobra.Command {
	var in edge.PasswordRepair
	return c.repairing(&cobra.Command{
		Use: "reset-password LOGIN", Short: "Give a subscriber a new password without the centre",
		Long:    "Sets the password, which is read from standard input. Sessions go on." + repairRule,
		Example: "  echo 'new-password' | meridian ctl edge reset-password LOGIN --dir .demo --reason 'ticket 17'",
		PreRunE: secretTo(&in.Password, "password"),
	}, "/v1/repairs/password", &in, &in.RepairRequest, &in.Login)
}

func (c *ctl) edgeResetBinding() *cobra.Command {
	var in edge.BindingRepair
	cmd := &cobra.Command{
		Use: "reset-binding LOGIN", Short: "Reset a subscriber's MAC and line binding without the centre",
		Long:    "Forgets the device and line that a subscription is bound to." + repairRule,
		Example: "  meridian ctl edge reset-binding LOGIN --dir .demo --reason 'new router'",
	}
	cmd.Flags().StringVar(&in.MAC, "mac", "", "allow only this MAC `address` (default: the next device that logs in)")
	return c.repairing(cmd, "/v1/repairs/binding", &in, &in.RepairRequest, &in.Login)
}

func (c *ctl) edgeLiftBar() *cobra.Command {
	var in edge.BarRepair
	cmd := &cobra.Command{
		Use: "lift-bar LOGIN", Short: "Lift a bar for some hours without the centre",
		Long: "Serves a subscription that is barred or suspended for debt. Usage is charged, fees are not. This works while the\n" +
			"region is cut off. The bar returns when the time is up, or when the centre bars or suspends the subscription again.",
		Example: "  meridian ctl edge lift-bar LOGIN --dir .demo --hours 48 --reason 'showed the receipt'",
	}
	in.Hours = cmd.Flags().Int64("hours", edge.DefaultLiftHours, "the `number` of hours, at most 72")
	return c.repairing(cmd, "/v1/repairs/bar", &in, &in.RepairRequest, &in.Login)
}
