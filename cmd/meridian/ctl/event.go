package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/edge"
)

func (c *ctl) event() *cobra.Command {
	var e edge.EventBody
	var at string
	cmd := &cobra.Command{
		Use: "event", Short: "Charge a one-off event to a subscription", Args: cobra.NoArgs,
		Long: "Charges an event such as a message, a ticket or a meter reading. It is charged in full, or refused with a reason.\n" +
			"If no response arrives, repeat the command with the same --id and --at on any node: it is charged only once.",
		Example: "  meridian ctl edge event --dir .demo --id order-4711 --subscription SUBSCRIPTION --usage COMPONENT --quantity 2 --at \"$(date -u +%FT%TZ)\"",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := e.At.UnmarshalText([]byte(at)); err != nil {
				return exitcode.Misuse("--at %q is not an RFC 3339 time: write it like 2026-12-01T18:30:00Z", at)
			}
			return c.send(cmd, "/v1/events", "", e)
		},
	}
	requestFlags(cmd, &e)
	cmd.Flags().StringVar(&at, "at", "", "RFC 3339 `time` of the event, within the last hour")
	checkAmount(cmd, &e.Amount)
	cli.MustMark(cmd, "at")
	return cmd
}
