package main

import (
	"net/url"

	"github.com/spf13/cobra"
)

func (c *ctl) recovery() *cobra.Command {
	var kind, account, reason string
	const kindUsage = "only findings of this `kind`, such as excess, account, order or staff"

	list := &cobra.Command{Use: "list", Short: "List what regions hold and the restored centre could not explain", Args: cobra.NoArgs,
		Example: examples("ctl recovery list --dir .demo --kind excess")}
	list.Flags().StringVar(&kind, "kind", "", kindUsage)
	c.list(list, "/v1/recovery/findings", func() url.Values { return given(url.Values{"kind": {kind}}) })

	review := &cobra.Command{Use: "review", Short: "Mark the findings as reviewed", Args: cobra.NoArgs,
		Long:    "An excess stays open until payments explain it or it is written off. The alarm ends when no finding is open.",
		Example: examples("ctl recovery review --dir .demo")}
	review.Flags().StringVar(&kind, "kind", "", kindUsage)
	c.write(review, "/v1/recovery/review", func() any { return map[string]string{"kind": kind} })

	writeOff := &cobra.Command{Use: "write-off", Short: "Book an account's unexplained excess as a loss", Args: cobra.NoArgs,
		Long:    "The subscriber keeps the money, and later payments are credited in full again.",
		Example: examples(`ctl recovery write-off --dir .demo --account acc000001 --reason "not on any bank statement"`)}
	writeOff.Flags().StringVar(&account, "account", "", "the account's `id`")
	writeOff.Flags().StringVar(&reason, "reason", "", "`text` for the account's statement and the audit log")
	c.write(writeOff, "/v1/recovery/write-off", func() any { return map[string]string{"account": account, "reason": reason} })

	return group("recovery", "Finish the recovery after a restore of the centre",
		withColumns(list, "region kind subject remaining currency detail"), review, writeOff)
}
