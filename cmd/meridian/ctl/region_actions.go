package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/platform/regionactions"
	"meridian/cmd/meridian/cli"
)

// regionActions list and review what the regions did without the centre.
func (c *ctl) regionActions() []*cobra.Command {
	list := withColumns(&cobra.Command{
		Use: "actions", Short: "List what the regions did without the centre", Args: cobra.NoArgs,
		Long:    "Lists emergency credit, vouchers and repairs, newest first. Without --show, it lists those that wait for review.",
		Example: cli.Examples("ctl region actions --dir .demo", "ctl region actions --show conflicts --dir .demo"),
	}, "id at kind login target amount user reason conflict reviewed_by")
	c.list(list, regionactions.Route, queryFlags(list, map[string]string{
		"show": "which `actions`: open, conflicts, reviewed or all", "region": "only this `region`",
		"kind": "only this `kind`, such as bar_lifted", "user": "only those of this staff `login`",
	}))
	var in regionactions.ActionReview
	review := &cobra.Command{
		Use: "review ACTION_ID...", Short: "Mark actions of the regions as reviewed", Args: cobra.MinimumNArgs(1),
		Long:    "Takes the ids that \"meridian ctl region actions\" lists. Nobody can review their own actions.",
		Example: cli.Examples("ctl region review ACTION_ID --dir .demo"),
		PreRun:  func(_ *cobra.Command, args []string) { in.IDs = args },
	}
	c.write(review, regionactions.Route+"/review", &in)
	return []*cobra.Command{list, review}
}
