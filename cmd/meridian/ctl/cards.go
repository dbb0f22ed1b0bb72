package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/payments/gateways"
	"meridian/cmd/meridian/cli"
)

func (c *ctl) cards() *cobra.Command {
	link := &cobra.Command{Use: "link", Short: "Create a payment link for an account or one of its invoices", Args: cobra.NoArgs,
		Example: cli.Examples("ctl cards link --dir .demo --account ACCOUNT --invoice NUMBER")}
	c.write(link, "/v1/accounts/%s/payment-links", requestFlags(link, new(gateways.PaymentLinkRequest)))
	return cli.Group("cards", "Take card payments", flagAsArgument(link, "account", "the account's `id`"))
}
