package ctl

import (
	"net/url"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
)

// period asks from which regions usage of an account may still come.
func (c *ctl) period() *cobra.Command {
	var until string
	cmd := &cobra.Command{
		Use: "period ID", Short: "Show which regions may still report usage for a billing period", Args: cobra.ExactArgs(1),
		Long: "A region closes a period once every session that was open at its end has reported again or timed out. Wait for the\n" +
			"regions listed here before you bill the account. Usage that arrives afterwards is marked as an adjustment.",
		Example: "  meridian ctl account period acc000001 --dir .demo --until 2026-12-01",
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.get(cmd, "/v1/accounts/"+url.PathEscape(args[0])+"/period?"+url.Values{"until": {until}}.Encode())
	}
	c.timeFlag(cmd, &until, "until", "the `time` at which the period ends")
	cli.MustMark(cmd, "until")
	return cmd
}
