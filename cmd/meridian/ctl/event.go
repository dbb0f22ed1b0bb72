package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) event() *cobra.Command {
	var e struct {
		ID           string `json:"id"`
		Subscription string `json:"subscription"`
		Usage        string `json:"usage"`
		At           string `json:"at"`
		Quantity     int64  `json:"quantity,omitempty"`
		Amount       string `json:"amount,omitempty"`
		Destination  string `json:"destination,omitempty"`
		Weight       *int64 `json:"weight,omitempty"`
	}
	var weight int64
	cmd := &cobra.Command{
		Use: "event", Short: "Charge a one-off event to a subscription", Args: cobra.NoArgs,
		Long: "Charges an event such as a message, a ticket or a meter reading. It is charged in full, or refused with a reason.\n" +
			"If no response arrives, repeat the command with the same --id and --at on any node: it is charged only once.",
		Example: "  meridian ctl edge event --dir .demo --id order-4711 --subscription SUBSCRIPTION --usage COMPONENT --quantity 2 --at \"$(date -u +%FT%TZ)\"",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("weight") {
				e.Weight = &weight
			}
			client, err := c.client()
			if err != nil {
				return err
			}
			answer, err := client.Send(cmd.Context(), "/v1/events", "", e)
			return c.print(cmd, answer, err)
		},
	}
	f := cmd.Flags()
	f.StringVar(&e.ID, "id", "", "a unique `id` for the event; keep it when you retry")
	f.StringVar(&e.Subscription, "subscription", "", "the subscription's `id`")
	f.StringVar(&e.Usage, "usage", "", "`name` of a usage component of the subscription's offering")
	f.StringVar(&e.At, "at", "", "RFC 3339 `time` of the event, within the last hour")
	f.Int64Var(&e.Quantity, "quantity", 0, "number of units (default 1); a negative number returns weighted units")
	f.StringVar(&e.Amount, "amount", "", "a `decimal` instead of --quantity, for a component that counts money (24.00) or its own unit (12.5 for kWh)")
	f.StringVar(&e.Destination, "destination", "", "the called `number`, for a component with destinations")
	f.Int64Var(&weight, "weight", 0, "share of the period for which weighted units count, in `parts` of weight_scale (default: the rest of the period)")
	checkAmount(cmd, &e.Amount)
	for _, name := range []string{"id", "subscription", "usage", "at"} {
		cli.MustMark(cmd, name)
	}
	return cmd
}
