package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) listRegions() *cobra.Command {
	cmd := c.show("list", "List the regions and the state of their links", "region list --dir .demo", 0, "/v1/regions")
	return withColumns(cmd, "name link_connected mode node backlog_entries heard_at epoch revoked held link_reason")
}

func (c *ctl) createRegion() *cobra.Command {
	var b api.CreateRegionRequest
	cmd := &cobra.Command{
		Use: "create NAME", Aliases: []string{"add"}, Short: "Create a region", Args: cobra.ExactArgs(1),
		Long: "Registers a region at the centre. NAME has 1 to 63 of a-z, 0-9 and hyphen. Add its nodes with\n" +
			"meridian ctl region invite and meridian join.",
		Example: cli.Examples("ctl region create south --dir .demo"),
		PreRun:  func(_ *cobra.Command, args []string) { b.Name = args[0] },
	}
	c.write(cmd, "/v1/regions", &b)
	return withoutFields(cmd, "hash seq feed_last revoked")
}

func (c *ctl) release() *cobra.Command {
	cmd := &cobra.Command{
		Use: "release", Short: "Resume a region that the centre has put on hold", Args: cobra.NoArgs,
		Long: "The centre puts a region on hold when a node's signed checkpoint (head) contradicts the region's ledger. Find out\n" +
			"which node is right, remove the other from the region, then run this command.\n\n" +
			"Pending checkpoints are kept, so an entry that contradicts one puts the region on hold again. With --discard-heads\n" +
			"they are dropped and remain only in the audit log.",
		Example: cli.Examples("ctl region release --dir .demo --region north --reason 'north-1 was compromised and has been removed'"),
	}
	return c.write(cmd, "/v1/regions/release", requestFlags(cmd, new(api.ReleaseRegionRequest)))
}
