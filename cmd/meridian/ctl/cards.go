package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) cards() *cobra.Command {
	var account, key string
	var in struct {
		Gateway  string `json:"gateway,omitempty"`
		Invoice  string `json:"invoice,omitempty"`
		Amount   string `json:"amount,omitempty"`
		SaveCard bool   `json:"save_card,omitempty"`
	}
	link := &cobra.Command{Use: "link", Short: "Create a payment link for an account or one of its invoices", Args: cobra.NoArgs,
		Example: cli.Examples("ctl cards link --dir .demo --account ACCOUNT --invoice NUMBER")}
	f := link.Flags()
	f.StringVar(&account, "account", "", "the account's `id`")
	f.StringVar(&in.Invoice, "invoice", "", "the `number` of an unpaid invoice")
	f.StringVar(&in.Amount, "amount", "", "the `amount`; default: what is unpaid of the invoice")
	f.StringVar(&in.Gateway, "gateway", "", "the gateway's `id`; default: the first that takes the account's currency")
	f.BoolVar(&in.SaveCard, "save-card", false, "offer the payer to save the card for automatic payments")
	f.StringVar(&key, "key", "", keyUsage)
	cli.MustMark(link, "account")
	link.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), "/v1/accounts/"+url.PathEscape(account)+"/payment-links", newKey(key), in)
		return c.print(cmd, answer, err)
	}
	return cli.Group("cards", "Take card payments", link)
}
