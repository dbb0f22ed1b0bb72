package ctl

import (
	"github.com/spf13/cobra"

	"meridian/central/office/network/alerts"
	"meridian/cmd/meridian/cli"
	"meridian/internal/setting/alerting"
)

func (c *ctl) alarms() *cobra.Command {
	var name alerts.AlarmReceiverName
	remove := &cobra.Command{Use: "remove-receiver", Short: "Stop sending a region's alarms to a receiver", Args: cobra.NoArgs,
		Example: cli.Examples("ctl alarms remove-receiver --dir .demo --name NAME")}
	c.write(remove, alerts.Path+"/receivers/remove", &name)
	c.receiverName(remove, &name)
	return cli.Group("alarms", "Set the regions' early alarms, and where alarms are sent",
		c.show("list", "List the regions' alarms, thresholds and receivers", "alarms list --dir .demo", 0, alerts.Path),
		c.show("centre", "Show a centre server's alarms, and their delivery", "alarms centre --dir .demo", 0,
			alerts.Path+"/centre"), c.setThresholds(), c.setReceiver(), remove)
}

func (c *ctl) edgeAlarms() *cobra.Command {
	return c.show("alarms", "Show the alarms of all nodes of a region, and their delivery", "edge alarms --dir .demo", 0, "/v1/alarms")
}

func (c *ctl) receiverName(cmd *cobra.Command, name *alerts.AlarmReceiverName) {
	cmd.Flags().StringVar(&name.Name, "name", "", "the receiver's `name`")
	cli.MustMark(cmd, "name")
	c.regionFlag(cmd, &name.Region, "region", "the `region` whose alarms it gets")
}

func (c *ctl) setThresholds() *cobra.Command {
	var in alerts.AlarmThresholdsChange
	cmd := &cobra.Command{Use: "set-thresholds", Short: "Turn on a region's early alarms, or replace their thresholds", Args: cobra.NoArgs,
		Long:    "A flag that is left out gets its default, and 0 turns an alarm off.",
		Example: cli.Examples("ctl alarms set-thresholds --dir .demo --silent-minutes 30")}
	f, d := cmd.Flags(), alerting.DefaultThresholds()
	f.IntVar(&in.SilentMinutes, "silent-minutes", d.SilentMinutes, "`minutes` for which a NAS with open sessions may send nothing")
	f.IntVar(&in.NodeDownMinutes, "node-down-minutes", d.NodeDownMinutes, "`minutes` for which a node may not respond")
	f.IntVar(&in.Refusals, "refusals", d.Refusals, "the fewest rejected `logins` in five minutes that count as a surge")
	f.IntVar(&in.HorizonHours, "horizon-hours", d.HorizonHours, "warn when disk or memory will reach its limit within these `hours`")
	f.IntVar(&in.LatencyMS, "latency-ms", d.LatencyMS, "limit of the mean time to a RADIUS reply, in `milliseconds`")
	c.write(cmd, alerts.Path+"/thresholds", &in)
	c.regionFlag(cmd, &in.Region, "region", "the `region`")
	return cmd
}

func (c *ctl) setReceiver() *cobra.Command {
	var in alerts.AlarmReceiverChange
	cmd := &cobra.Command{Use: "set-receiver", Short: "Send a region's and the centre's alarms by e-mail, Telegram or webhook", Args: cobra.NoArgs,
		Long: "Creates or replaces a receiver. Each node and centre server then sends it a test message. A region without thresholds gets the default ones.",
		Example: cli.Examples("ctl alarms set-receiver --dir .demo --name on-call --channel telegram --to CHAT_ID --secret-stdin",
			"ctl alarms set-receiver --dir .demo --name noc --channel email --server HOST_AND_PORT --from SENDER --to RECIPIENT",
			"ctl alarms set-receiver --dir .demo --name pager --channel webhook --webhook-url ADDRESS --critical-only")}
	f := cmd.Flags()
	f.StringVar(&in.Channel, "channel", "", "the `channel`: email, telegram or webhook")
	f.StringSliceVar(&in.To, "to", nil, "e-mail `addresses`, or one Telegram chat")
	f.StringVar(&in.Server, "server", "", "`address` of the SMTP server, or URL of your own Bot API server")
	f.StringVar(&in.Security, "security", "", "SMTP `encryption`: starttls (the default), tls or none")
	f.StringVar(&in.Username, "username", "", "the SMTP `login`")
	f.StringVar(&in.From, "from", "", "the sender's e-mail `address`")
	f.StringVar(&in.URL, "webhook-url", "", "the webhook's `URL`")
	f.BoolVar(&in.CriticalOnly, "critical-only", false, "send no warnings")
	f.BoolVar(&in.RegionOnly, "region-only", false, "leave out the centre's own alarms")
	hasSecret := f.Bool("secret-stdin", false, "read the SMTP password, bot token or signing key from standard input")
	cli.MustMark(cmd, "channel")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if !*hasSecret {
			return nil
		}
		return secretTo(&in.Secret, "secret")(cmd, args)
	}
	c.write(cmd, alerts.Path+"/receivers", &in)
	c.receiverName(cmd, &in.AlarmReceiverName)
	return cmd
}
