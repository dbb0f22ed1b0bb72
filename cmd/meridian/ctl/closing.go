package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/api"
)

func (c *ctl) closeRegion() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "close", Short: "Close a region that is permanently lost", Args: cobra.NoArgs,
		Long: "Proposes to close a region; another admin must approve (meridian ctl proposal). The centre then accepts nothing more\n" +
			"from the region, and its epoch ends at the last accepted ledger entry. The money leased to the region goes to\n" +
			"suspense, because nobody knows how much of it was spent.",
		Example: "  meridian ctl region close --dir .demo --region north --reason 'the site burnt down and no disk was saved'",
	}
	requestFlags(cmd, &b, "region", "reason")
	return c.write(cmd, "/v1/regions/close", &b)
}

func (c *ctl) releaseSuspense() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "release-suspense", Short: "Return an ended epoch's suspended money to customers", Args: cobra.NoArgs,
		Long: "Returns the money in suspense to its accounts. Whatever the region spent without reporting it is the provider's loss.\n\n" +
			"The first call makes a proposal, which another admin approves. The second call returns the money, 500 buckets at a\n" +
			"time. Repeating it returns nothing twice; --after resumes an interrupted run.",
		Example: "  meridian ctl region release-suspense --dir .demo --region north --reason 'no disk was found'",
	}
	requestFlags(cmd, &b, "region", "reason", "after", "epoch")
	c.writePages(cmd, "/v1/regions/release-suspense", &b, &b.After)
	return cmd
}

func (c *ctl) reseal() *cobra.Command {
	cmd := &cobra.Command{
		Use: "reseal", Short: "Re-encrypt a region's passwords and NAS secrets with its newest key", Args: cobra.NoArgs,
		Long: "Re-encrypts credentials, 500 at a time, except those of accounts that are moving to another region. Run it again to\n" +
			"resume after an interruption. Orders and other changes for these subscriptions queue behind the new credentials, so\n" +
			"choose a time when the region's link is good.\n\n" +
			"The last response lists the keys still in use (keys_needed). Remove the others from the centre's key file first, and\n" +
			"from the nodes' once the region has received all changes.",
		Example: "  meridian ctl region reseal --dir .demo --region north",
	}
	c.writePages(cmd, "/v1/regions/reseal", requestFlags(cmd, new(api.ResealRequest)), new(string))
	return cmd
}

func (c *ctl) newEpoch() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "new-epoch", Short: "Start a new epoch for a region that was restored or rebuilt", Args: cobra.NoArgs,
		Long: "The first call makes a proposal, which another admin approves. The current epoch then ends at the last accepted\n" +
			"ledger entry, and the money leased to the region goes to suspense (see meridian ctl region release-suspense).\n\n" +
			"The second call queues the region's subscriptions for it, 500 at a time, until the new epoch is ready. Run it again\n" +
			"to resume after an interruption.\n\n" +
			"--heir names the successor ledger, the only one that may start the epoch. The status of the region's leader shows\n" +
			"it in the centre's refusal. For a region rebuilt from scratch, write \"new\".",
		Example: "  meridian ctl region new-epoch --dir .demo --region north --heir EPOCH/SEQ/HASH --reason 'restored from backup'\n" +
			"  meridian ctl region new-epoch --dir .demo --region north --heir new --reason 'the site was rebuilt'",
	}
	requestFlags(cmd, &b, "region", "reason", "heir")
	c.writePages(cmd, "/v1/regions/new-epoch", &b, &b.After)
	return cmd
}

func (c *ctl) takeRelease() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "take-release", Short: "Complete an account move that is held for review", Args: cobra.NoArgs,
		Long: "When the centre cannot accept the ledger entry by which a region released a moving account, no region serves that\n" +
			"account. meridian ctl region reviews lists the entry. This command proposes to accept it. Once another admin\n" +
			"approves, the account's home is the region it was moving to, or the one that --to names.",
		Example: "  meridian ctl region take-release --dir .demo --region north --epoch 1 --seq 1207 --reason 'checked against the order'",
	}
	requestFlags(cmd, &b, "region", "reason", "seq", "to")
	cmd.Flags().Uint64Var(&b.Epoch, "epoch", 1, "the entry's `epoch`")
	return c.write(cmd, "/v1/regions/take-release", &b)
}
