package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

func (c *ctl) burst() *cobra.Command {
	cmd := &cobra.Command{Use: "burst [SUBSCRIPTION]", Short: "Show a burstable line's 95th percentile and its charge",
		Long:    "Shows the running month of a line whose plan has a burst component, or an earlier one. Rates are in bits per second.",
		Example: cli.Examples("ctl burst SUBSCRIPTION --dir .demo", "ctl burst SUBSCRIPTION --dir .demo --at 2026-11-15T00:00:00Z --samples --json")}
	at := cmd.Flags().String("at", "", "a `time` in the period, in RFC 3339 (default: now)")
	samples := cmd.Flags().Bool("samples", false, "also list the five-minute samples")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		query := url.Values{}
		if *at != "" {
			query.Set("at", *at)
		}
		if *samples {
			query.Set("samples", "true")
		}
		return c.get(cmd, "/v1/subscriptions/"+url.PathEscape(args[0])+"/burst?"+query.Encode())
	}
	return c.orLogin(cmd, ownerSubscription)
}
