package ctl

import (
	"fmt"
	"net/url"

	"github.com/spf13/cobra"
)

func (c *ctl) why() *cobra.Command {
	var lang string
	cmd := &cobra.Command{
		Use: "why ENTRY", Short: "Explain how a charge or payment was calculated", Args: cobra.ExactArgs(1),
		Long: "ENTRY is a source from account statement --sources (entry/north/1/17, payment/ID, claim/ID/0,\n" +
			"correction/north/1/17/2) or a ledger position (north/1/17).\n\n" +
			"The explanation gives the rule, offering version, quantity, price, discounts, rounding\n" +
			"and the balance that paid. It also says whether calculating the amount again gives the same result.",
		Example: "  meridian ctl why entry/north/1/3 --dir .demo\n" +
			"  meridian ctl why entry/north/1/3 --dir .demo --lang ru",
	}
	cmd.Flags().StringVar(&lang, "lang", "en", "`language` of the sentences: en, ru or ar")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.get(cmd, fmt.Sprintf("/v1/entries/%s/why?lang=%s", url.PathEscape(args[0]), url.QueryEscape(lang)))
	}
	return cmd
}
