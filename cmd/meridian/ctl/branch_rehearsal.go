package ctl

import (
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/branches"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/branchclient"
)

func (c *ctl) branchRehearse() *cobra.Command {
	var in branches.RehearsalRequest
	cmd := c.onBranch("rehearse BRANCH", "In a sandbox, move all accounts and advance a month; count who is charged, dunned or cut off", "--months 2",
		func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			var r branches.Rehearsal
			err := b.Get(cmd.Context(), "/rehearsal", &r)
			running := func() bool { return r.State == branches.Moving || r.State == branches.Advancing }
			if err == nil && !running() {
				err = b.Post(cmd.Context(), "/rehearsal", in, &r)
			}
			for told := ""; err == nil && running(); err = b.Get(cmd.Context(), "/rehearsal", &r) {
				if r.State != told {
					told = r.State
					cmd.PrintErrln(map[string]string{
						branches.Moving:    "Moving the accounts.",
						branches.Advancing: "Advancing the clock. meridian ctl clock show says how far it is.",
					}[told])
				}
				time.Sleep(250 * time.Millisecond)
			}
			if err != nil {
				return err
			}
			return c.printRehearsal(cmd, b, r)
		})
	cmd.Long = "Run it in a sandbox that was restored from a backup of production, after the map and the check. It cannot be undone\n" +
		"there, and sends nothing to customers or routers. A second run advances further. See docs/admin/migration-rehearsal.md."
	cmd.Flags().IntVar(&in.Months, "months", 1, "the `number` of months to advance")
	return withoutFields(cmd, "sandbox billing_off collections_off")
}

func (c *ctl) printRehearsal(cmd *cobra.Command, b branchclient.Client, r branches.Rehearsal) error {
	if r.State == branches.Failed {
		return exitcode.Check("the rehearsal has failed: %s: see meridian ctl branch problems %s --wave %d", r.Error, b.Branch, r.Wave)
	}
	if err := c.printValue(cmd, r); err != nil {
		return err
	}
	if r.HeldBack > 0 {
		cmd.PrintErrf("Accounts that could not move are left out: meridian ctl branch problems %s --wave %d\n", b.Branch, r.Wave)
	}
	if r.BillingOff {
		cmd.PrintErrln("Scheduled billing is off, so no new invoice fell due.")
	}
	if r.CollectionsOff {
		cmd.PrintErrln("No collections policy is active, so nobody was dunned.")
	}
	cmd.PrintErrf("List the accounts: meridian ctl branch outcomes %s --outcome cut_off\n", b.Branch)
	return nil
}

func (c *ctl) branchOutcomes() *cobra.Command {
	cmd := c.onBranch("outcomes BRANCH", "List who was charged, dunned or cut off in the rehearsal",
		"--outcome cut_off", func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			return c.printBranchList(cmd, b, "/rehearsal/accounts", []string{"outcome"})
		})
	f := cmd.Flags()
	f.String("outcome", "", "only accounts with this `outcome`: charged, dunned, cut_off or untouched")
	f.String("after", "", "start after this `cursor`, the \"next\" value of the previous page")
	f.Bool("all", false, "show every row, not just one page")
	return withColumns(cmd, "source name opening charged charged_on balance dunned_at step cut_off_at cause")
}
