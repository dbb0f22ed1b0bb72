package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/edge"
)

func (c *ctl) edgeCredit() *cobra.Command {
	cmd := &cobra.Command{
		Use: "credit LOGIN", Short: "Give emergency credit while the region is cut off",
		Long: "Lends money to the subscriber's account, within the limits that the centre has set for the account, for you and for\n" +
			"the region. The next payment repays what is used. While the region is connected, grant a promised payment instead.",
		Example: "  meridian ctl edge credit --dir .demo LOGIN --reason 'ticket 17'\n" +
			"  meridian ctl edge credit --dir .demo LOGIN --amount 5.00 --reason 'ticket 17'",
		Args: cobra.ExactArgs(1),
	}
	amount := cmd.Flags().String("amount", "", "the `amount` to lend; the default is as much as the limits allow")
	key := cmd.Flags().String("key", "", "a `key` that makes it safe to run the same command again")
	return c.helping(cmd, "/v1/emergency-credit", func(args []string, reason string) any {
		return edge.CreditRequest{Login: args[0], Amount: *amount, Reason: reason, Key: *key}
	})
}

func (c *ctl) edgeVoucher() *cobra.Command {
	return c.helping(&cobra.Command{
		Use: "voucher LOGIN CODE", Short: "Redeem a voucher that is bound to the region",
		Long:    "Pays a voucher into the subscriber's account, with or without the centre. The code has 20 digits.",
		Example: "  meridian ctl edge voucher --dir .demo LOGIN CODE --reason 'read out on the phone'",
		Args:    cobra.ExactArgs(2),
	}, "/v1/vouchers/redeem", func(args []string, reason string) any {
		return edge.VoucherRequest{Login: args[0], Code: args[1], Reason: reason}
	})
}

// helping makes cmd send a request that needs a reason.
func (c *ctl) helping(cmd *cobra.Command, path string, request func(args []string, reason string) any) *cobra.Command {
	reason := cmd.Flags().String("reason", "", "why, as `text` for the centre's review (required)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *reason == "" {
			return exitcode.Misuse("--reason is missing: say why, for the centre's review")
		}
		if amount := cmd.Flags().Lookup("amount"); amount != nil && amount.Changed && amount.Value.String() == "" {
			return exitcode.Misuse("--amount is empty: give it a value or leave it out")
		}
		return c.send(cmd, path, "", request(args, *reason))
	}
	return cmd
}
