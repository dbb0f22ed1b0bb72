package main

import "github.com/spf13/cobra"

// aboutRegion is what a request about a region says.
type aboutRegion struct {
	Region string `json:"region"`
	Reason string `json:"reason,omitempty"`
	After  string `json:"after,omitempty"`
	Epoch  uint64 `json:"epoch,omitempty"`
	Heir   string `json:"heir,omitempty"`

	Through uint64 `json:"through,omitempty"`
	Hash    string `json:"hash,omitempty"`

	Contradicted int `json:"contradicted,omitempty"`

	Seq uint64 `json:"seq,omitempty"`
	To  string `json:"to,omitempty"`
}

func (b *aboutRegion) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&b.Region, "region", "", "the region's `name`")
	f.StringVar(&b.Reason, "reason", "", "what happened and what was decided")
}

func (c *ctl) closeRegion() *cobra.Command {
	var b aboutRegion
	cmd := &cobra.Command{
		Use: "close", Short: "Propose the end of a region that is lost for good", Args: cobra.NoArgs,
		Long: "Another admin approves it (meridian ctl proposal). Then nothing is taken of the region any more, its epoch ends with the\n" +
			"last entry accepted, and what its leases had goes to suspense: nobody can know what it still spent.",
		Example: "  meridian ctl region close --region north --reason 'the site burnt down, no disk was saved'",
	}
	b.flags(cmd)
	c.write(cmd, "/v1/regions/close", func() any { return b })
	mustMark(cmd, "region")
	mustMark(cmd, "reason")
	return cmd
}

func (c *ctl) releaseSuspense() *cobra.Command {
	var b aboutRegion
	cmd := &cobra.Command{
		Use: "release-suspense", Short: "Give back what an ended epoch had, as a named loss", Args: cobra.NoArgs,
		Long: "The first call proposes it, and another admin approves it. The next one gives back what the region had, 500 buckets a page,\n" +
			"until nothing is left; --after goes on where one was cut off. Repeated, it gives nothing twice.",
		Example: "  meridian ctl region release-suspense --region north --reason 'no disk of it was found'",
	}
	b.flags(cmd)
	cmd.Flags().StringVar(&b.After, "after", "", "go on after this `bucket`")
	cmd.Flags().Uint64Var(&b.Epoch, "epoch", 0, "the `epoch` that has ended (default: the newest)")
	c.writePages(cmd, "/v1/regions/release-suspense", &b)
	mustMark(cmd, "region")
	mustMark(cmd, "reason")
	return cmd
}

func (c *ctl) reseal() *cobra.Command {
	var b aboutRegion
	cmd := &cobra.Command{
		Use: "reseal", Short: "Seal a region's passwords and NAS secrets anew with its newest key", Args: cobra.NoArgs,
		Long: "It goes on, 500 a page, until no older key is left but those of accounts that are moving. The last answer names the keys that are still needed\n" +
			"(keys_needed): the others may be taken out, first of the centre's file, and of the nodes' once the region has all of its feed (docs/keys.md). Given again, it goes on where it was cut off.\n" +
			"Until the region has what was sealed anew, orders and changes of those subscriptions wait behind it: choose an hour when its line is good.",
		Example: "  meridian ctl region reseal --region north",
	}
	cmd.Flags().StringVar(&b.Region, "region", "", "the region's `name`")
	c.writePages(cmd, "/v1/regions/reseal", &b)
	mustMark(cmd, "region")
	return cmd
}

func (c *ctl) newEpoch() *cobra.Command {
	var b aboutRegion
	cmd := &cobra.Command{
		Use: "new-epoch", Short: "Give a region that was restored, or is set up anew, its next epoch", Args: cobra.NoArgs,
		Long: "The first call proposes it, and another admin approves it: then the present epoch ends with the last entry accepted, and what its\n" +
			"leases had goes to suspense (meridian ctl region release-suspense gives it back). The next call tells the region's feed of its\n" +
			"subscriptions, 500 a page, until the epoch is ready: given again, it goes on where it was cut off. Only the ledger that --heir names may take the epoch: the refusal in the status of\n" +
			"the region's leader says where its ledger ends.",
		Example: "  meridian ctl region new-epoch --region north --heir 1/1200/9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08 --reason 'restored from the backup of Monday'\n" +
			"  meridian ctl region new-epoch --region north --heir new --reason 'the site was built again'",
	}
	b.flags(cmd)
	cmd.Flags().StringVar(&b.Heir, "heir", "", "the `ledger` that takes the epoch, EPOCH/SEQ/HASH, or new")
	c.writePages(cmd, "/v1/regions/new-epoch", &b)
	mustMark(cmd, "region")
	mustMark(cmd, "reason")
	return cmd
}

func (c *ctl) takeRelease() *cobra.Command {
	var b aboutRegion
	cmd := &cobra.Command{
		Use: "take-release", Short: "Give an account a home whose release was refused for review", Args: cobra.NoArgs,
		Long: "An account that moves is served nowhere when the centre cannot take in that its old home has released it: the entry is among the reviews\n" +
			"(meridian ctl region reviews). Another admin approves this; then the account is at home where it was to move, or in the region that --to names.",
		Example: "  meridian ctl region take-release --region north --epoch 1 --seq 1207 --reason 'its closed subscription was entered by hand'",
	}
	b.flags(cmd)
	cmd.Flags().Uint64Var(&b.Epoch, "epoch", 1, "the `epoch` of the entry")
	cmd.Flags().Uint64Var(&b.Seq, "seq", 0, "the `number` of the entry that released the account")
	cmd.Flags().StringVar(&b.To, "to", "", "the `region` that becomes its home (default: where it was to move)")
	c.write(cmd, "/v1/regions/take-release", func() any { return b })
	mustMark(cmd, "region")
	mustMark(cmd, "seq")
	mustMark(cmd, "reason")
	return cmd
}
