package ctl

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/kit/hold"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/platform/restored"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

func (c *ctl) recovery() *cobra.Command {

	list := &cobra.Command{Use: "list", Short: "List what regions hold and the restored centre could not explain", Args: cobra.NoArgs,
		Example: cli.Examples("ctl recovery list --dir .demo --kind excess")}
	c.list(list, "/v1/recovery/findings", queryFlags(list, map[string]string{
		"kind": "only findings of this `kind`, such as excess, account, order or staff",
	}))

	review := &cobra.Command{Use: "review", Short: "Mark the findings as reviewed", Args: cobra.NoArgs,
		Long:    "An excess stays open until payments explain it or it is written off. The alarm ends when no finding is open.",
		Example: cli.Examples("ctl recovery review --dir .demo")}
	c.write(review, "/v1/recovery/review", requestFlags(review, new(restored.ReviewRequest)))

	writeOff := &cobra.Command{Use: "write-off", Short: "Book an account's unexplained excess as a loss", Args: cobra.NoArgs,
		Long:    "The subscriber keeps the money, and later payments are credited in full again.",
		Example: cli.Examples(`ctl recovery write-off --dir .demo --account acc000001 --reason "not on any bank statement"`)}
	c.write(writeOff, "/v1/recovery/write-off", requestFlags(writeOff, new(restored.WriteOffRequest)))

	return cli.Group("recovery", "Release what a restore has put on hold, and finish the recovery of the centre",
		withColumns(list, "region kind subject missing remaining currency detail"), review, writeOff,
		withColumns(c.show("holds", "List what is on hold after a restore", "recovery holds --dir .demo", 0, restored.HoldsPath),
			"kind state waiting released_by released_at"),
		c.finishRecovery(), c.releaseHold(), c.checkCards(), c.blockVouchers())
}

func (c *ctl) releaseHold() *cobra.Command {
	cmd := &cobra.Command{Use: "release", Short: "Release one kind of what is on hold after a restore", Args: cobra.NoArgs,
		Example: cli.Examples("ctl recovery release --dir .demo --kind messages")}
	return c.write(cmd, restored.HoldsPath+"/release", requestFlags(cmd, new(restored.HoldRelease)))
}

func (c *ctl) checkCards() *cobra.Command {
	cmd := &cobra.Command{Use: "check-cards", Short: "Book what the gateways have charged and refunded since the backup", Args: cobra.NoArgs,
		Long: "Starts the check and waits for it. Running it again books nothing twice.", Example: cli.Examples("ctl recovery check-cards --dir .demo")}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		check, err := c.runCardCheck(cmd)
		if err != nil {
			return err
		}
		return c.printValue(cmd, check)
	}
	return cmd
}

const cardCheckPath = "/v1/recovery/card-check"

// runCardCheck starts the check of the gateways and waits for it.
func (c *ctl) runCardCheck(cmd *cobra.Command) (check gateways.CardCheck, _ error) {
	client, err := c.client()
	if err != nil {
		return check, err
	}
	if answer, err := client.Send(cmd.Context(), cardCheckPath, newKey(""), struct{}{}); err != nil {
		return check, c.print(cmd, answer, err)
	}
	for {
		switch err := c.fetch(cmd, cardCheckPath, &check); {
		case err != nil:
			return check, err
		case check.State == "failed":
			return check, exitcode.Check("the check failed: %s: correct that, and run it again", check.Error)
		case check.State != "running":
			return check, nil
		}
		select {
		case <-cmd.Context().Done():
			return check, exitcode.Check("job %s continues at the centre: see meridian ctl job", check.Job)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func (c *ctl) finishRecovery() *cobra.Command {
	cmd := &cobra.Command{Use: "finish", Short: "Confirm the number series, release all holds and review the findings", Args: cobra.NoArgs,
		Long: "Enter the lost payments first. The command checks the card gateways if that is still needed, and then does all of\n" +
			"the rest or none of it.",
		Example: cli.Examples("ctl recovery finish --dir .demo --last default/invoice=101 --no-other-documents")}
	f := cmd.Flags()
	last := f.StringToInt64("last", nil, "the last number that a series issued before the restore, as `ENTITY/KIND=NUMBER`, or ENTITY/KIND/YEAR=NUMBER")
	var in restored.FinishRequest
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		for _, name := range slices.Sorted(maps.Keys(*last)) {
			entity, kind, ok := strings.Cut(name, "/")
			kind, yearText, _ := strings.Cut(kind, "/")
			year, err := strconv.Atoi(cmp.Or(yearText, "0"))
			if !ok || err != nil {
				return exitcode.Misuse("--last names %q: write the legal entity and the kind, as in default/invoice=101", name)
			}
			in.Series = append(in.Series, hold.LastNumber{Entity: entity, Kind: kind, Last: (*last)[name], Year: year})
		}
		var check gateways.CardCheck
		if err := c.fetch(cmd, cardCheckPath, &check); err != nil || in.Force || check.State == "not_needed" || check.State == "done" {
			return err
		}
		_, err := c.runCardCheck(cmd)
		return err
	}
	return c.write(cmd, "/v1/recovery/finish", requestFlags(cmd, &in))
}

func (c *ctl) blockVouchers() *cobra.Command {
	in := vouchers.VoucherBlocks{Reason: "Used or blocked before a restore"}
	cmd := &cobra.Command{Use: "block-vouchers", Short: "Block the vouchers that were used or blocked after the backup", Args: cobra.NoArgs,
		Example: cli.Examples("ctl recovery block-vouchers --dir .demo --serials 12-0034,12-0035")}
	return c.write(cmd, "/v1/vouchers/block", requestFlags(cmd, &in))
}
